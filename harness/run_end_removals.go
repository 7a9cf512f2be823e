package harness

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// A RemovalProbe is how a node answered the removals of values that it served after the run had settled.
type RemovalProbe struct {
	Node int `json:"node"`
	// Acknowledged is true if the values were removed. It is false if the node kept serving one for all of
	// [Test.Settle], and answered only by rejecting its removal as absent.
	Acknowledged bool `json:"acknowledged"`
	// Key is the key of that value, or "".
	Key string `json:"key,omitempty"`
	// Inconclusive is why the probe has no result, or "". If it is set, Acknowledged has no meaning.
	Inconclusive string `json:"inconclusive,omitempty"`
}

// enoughAnswers is how often a node must give an answer before a probe relies on it, however short Test.Settle is.
// A gateway may send each request to another replica.
const enoughAnswers = 8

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
	members := answeringMembers(rp.reader.roster.serving(), final)
	plans := planRemovals(rp.rec.History(), &rp.test.Workload, members, final)
	if len(plans) == 0 {
		return nil
	}

	return rp.world.Await(ctx, func(ctx context.Context) error {
		for _, plan := range plans {
			probe := rp.probe(ctx, plan)
			rp.results = append(rp.results, probe)

			if probe.Inconclusive != "" && ctx.Err() == nil {
				rp.warn("node %d could not be probed with a removal after the run: %s", plan.node, probe.Inconclusive)
			}
			if probe.Inconclusive == "" && !probe.Acknowledged {
				break // One such node decides the verdict, and each would take as long.
			}
		}
		return errors.Join(ctx.Err(), rp.lost())
	})
}

// probe executes the plan of one node.
func (rp *removalProber) probe(ctx context.Context, plan removalPlan) RemovalProbe {
	client := rp.reader.newProber(plan.node)
	defer client.close()

	probe := RemovalProbe{Node: plan.node}
	for _, target := range plan.targets {
		if target.lastResort && probe.Acknowledged {
			break
		}

		key := rp.keys()[target.removal.Key]
		answer, err := rp.remove(ctx, client, target)
		switch answer {
		case removalAcknowledged:
			probe.Acknowledged = true
		case removalRejected:
			return RemovalProbe{Node: plan.node, Key: key}
		case removalFailed: // Earlier removals prove nothing about the values that remain.
			return RemovalProbe{Node: plan.node, Inconclusive: fmt.Sprintf("key %q: %s", key, rp.errorText(err))}
		}
	}

	if !probe.Acknowledged {
		probe.Inconclusive = "it served none of the values, not even one that was written through it"
	}
	return probe
}

// A removalAnswer is the result of one attempt to remove a value, or of all.
type removalAnswer int

const (
	removalFailed removalAnswer = iota
	removalAcknowledged
	removalRejected
	removalNeedless // the node does not serve the value, or no longer
)

// remove attempts a removal until the answers are conclusive. Rejections and errors are repeated for Test.Settle.
// The error is that of the last attempt.
func (rp *removalProber) remove(ctx context.Context, client *prober, target removalTarget) (removalAnswer, error) {
	end := rp.now() + int64(rp.test.Settle)
	pause := time.Millisecond
	isNew := target.insertion != nil

	var tally removalTally
	for {
		late := rp.now() >= end
		answer, err := rp.attempt(ctx, client, &target)
		if answer == removalAcknowledged {
			return answer, nil
		}
		tally.add(answer)

		// A value seems to be gone. That is confirmed at once, unless it is new and may still be on its way.
		mayArrive := isNew && tally.rejections == 0 && !late
		if answer == removalNeedless && !mayArrive {
			if tally.misses >= enoughAnswers {
				return tally.conclusion(), nil
			}
			continue
		}

		if late && tally.suffices() {
			return tally.conclusion(), err
		}

		if err := rp.world.Sleep(ctx, pause); err != nil {
			return removalFailed, err
		}
		pause = min(2*pause, max(rp.test.Settle/20, time.Millisecond))
		rp.reader.progress.reportIfDue()
	}
}

// attempt asks for a removal if the node serves the value. It clears the target's insertion once that is acknowledged.
func (rp *removalProber) attempt(ctx context.Context, client *prober, target *removalTarget) (removalAnswer, error) {
	if target.insertion != nil {
		if err := rp.insert(ctx, *target.insertion); err != nil {
			return removalFailed, fmt.Errorf("writing a value through node %d: %w", target.insertion.Node, err)
		}
		target.insertion = nil
	}

	seen, err := client.perform(ctx, target.read)
	if err != nil {
		client.close()
		return removalFailed, err
	}
	if !target.isIn(&seen) {
		return removalNeedless, nil
	}

	answer, err := client.change(ctx, target.removal)
	if err != nil {
		client.close()
		return removalFailed, err
	}
	if answer.FoundAbsent() {
		return removalRejected, nil
	}
	return removalAcknowledged, nil
}

// A removalTally counts the answers to the attempts to remove one value.
type removalTally struct {
	rejections int
	misses     int // reads without the value, since the last rejection
	failures   int // since the last other answer
}

func (t *removalTally) add(answer removalAnswer) {
	switch answer {
	case removalRejected:
		t.rejections++
		t.misses = 0
		t.failures = 0
	case removalNeedless:
		t.misses++
		t.failures = 0
	case removalFailed:
		t.failures++
	}
}

// suffices reports whether the attempts may end when their time is over.
func (t *removalTally) suffices() bool {
	stillRejects := t.rejections >= enoughAnswers && t.misses == 0
	return stillRejects || t.failures >= enoughAnswers
}

// conclusion returns the result of attempts of which none was acknowledged.
func (t *removalTally) conclusion() removalAnswer {
	gone := t.misses >= enoughAnswers
	switch {
	case gone && t.rejections > 0: // A rejected removal may still take effect.
		return removalAcknowledged
	case gone:
		return removalNeedless
	case t.rejections > 0 && t.misses == 0: // Errors do not excuse the rejections among them.
		return removalRejected
	}
	return removalFailed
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
