package harness

import (
	"context"
	"errors"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// A RemovalProbe is how a node answered the removals of values that it served after the run had settled.
type RemovalProbe struct {
	Node int `json:"node"`
	// Acknowledged is false if the node kept serving a value, and rejected its removal as absent for all of [Test.Settle].
	Acknowledged bool `json:"acknowledged"`
	// Key is the key of that value, or "".
	Key string `json:"key,omitempty"`
}

// leastRejections is how often a node must serve a value and then reject its removal, however short Test.Settle is.
// A gateway may send each request to another replica.
const leastRejections = 8

// removalProber finds out whether nodes can remove values. A history cannot show that, because a stale replica and a
// node that cannot remove both reject the removal of a value that is read afterwards. Only the former catches up.
//
// The probes change keys, so they must follow every read of the final state.
type removalProber struct {
	*env
	reader *finalReader

	results []RemovalProbe
}

// probeAll probes each member that has rejected a removal as absent.
func (rp *removalProber) probeAll(ctx context.Context, final *Result) error {
	plans := planRemovals(rp.rec.History(), &rp.test.Workload, rp.reader.roster.serving(), final)
	if len(plans) == 0 {
		return nil
	}

	return rp.world.Await(ctx, func(ctx context.Context) error {
		for _, plan := range plans {
			probe := rp.probe(ctx, plan)
			if probe == nil {
				continue
			}

			rp.results = append(rp.results, *probe)
			if !probe.Acknowledged {
				break // One such node decides the verdict, and each would take as long.
			}
		}
		return errors.Join(ctx.Err(), rp.lost())
	})
}

// probe executes the plan of one node. It returns nil if no removal had a conclusive answer.
func (rp *removalProber) probe(ctx context.Context, plan removalPlan) (probe *RemovalProbe) {
	client := rp.reader.newProber(plan.node)
	defer client.close()

	for _, target := range plan.targets {
		switch rp.remove(ctx, client, target) {
		case removalAcknowledged:
			probe = &RemovalProbe{Node: plan.node, Acknowledged: true}
		case removalRejected:
			return &RemovalProbe{Node: plan.node, Key: rp.keys()[target.removal.Key]}
		case removalFailed:
			return probe // Other claims cover a node that does not answer.
		}
	}
	return probe
}

// A removalOutcome is the result of the attempts to remove one value.
type removalOutcome int

const (
	removalFailed removalOutcome = iota
	removalAcknowledged
	removalRejected
	removalNeedless // the node does not serve the value, or no longer
)

// remove repeats a removal for as long as the node serves the value and rejects the request, up to Test.Settle.
func (rp *removalProber) remove(ctx context.Context, client *prober, target removalTarget) removalOutcome {
	if target.insertion != nil && rp.insert(ctx, *target.insertion) != nil {
		return removalFailed
	}

	end := rp.now() + int64(rp.test.Settle)
	pause := time.Millisecond
	for rejections := 0; ; {
		late := rp.now() >= end
		seen, err := client.perform(ctx, target.read)
		if err != nil {
			return removalFailed
		}

		served := target.isIn(&seen)
		mayArrive := target.insertion != nil && rejections == 0 && !late
		if !served && !mayArrive {
			return removalNeedless
		}

		if served {
			answer, err := client.change(ctx, target.removal)
			if err != nil {
				return removalFailed
			}
			if !answer.FoundAbsent() {
				return removalAcknowledged
			}

			rejections++
			if late && rejections >= leastRejections {
				return removalRejected
			}
		}

		if rp.world.Sleep(ctx, pause) != nil {
			return removalFailed
		}
		pause = min(2*pause, max(rp.test.Settle/20, time.Millisecond))
		rp.reader.progress.reportIfDue()
	}
}

// insert performs an operation through a client of its node.
func (rp *removalProber) insert(ctx context.Context, op history.Op) error {
	client := rp.reader.newProber(int(op.Node))
	defer client.close()

	_, err := client.change(ctx, op)
	return err
}

// change performs an operation that the history omits, and returns it with the client's answer.
func (b *prober) change(ctx context.Context, op history.Op) (history.Op, error) {
	s := &b.slots[0]
	op.Process = s.process
	op.Node = int16(s.node)
	op.Out = history.Nil

	err := b.conns.afterHistory(ctx, s, true, func(ctx context.Context) error {
		return s.client.Invoke(ctx, b.conns.keys()[op.Key], &op)
	})
	return op, err
}
