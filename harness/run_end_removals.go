package harness

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// A RemovalProbe is how a node answered the removal of a value that it served after the run had settled.
type RemovalProbe struct {
	Node int `json:"node"`
	// Acknowledged is false if the node rejected every attempt as absent, and still served the value after [Test.Settle].
	Acknowledged bool `json:"acknowledged"`
}

// removalProber finds out whether nodes can still remove values. A history cannot show that, because a stale replica
// and a node that has stopped removing both reject the removal of a value that is read afterwards. Only the former
// catches up.
//
// The probes change keys, so they must follow every read of the final state.
type removalProber struct {
	*env
	reader *finalReader

	results []RemovalProbe
}

// probeAll probes each member whose last removal was rejected as absent.
func (rp *removalProber) probeAll(ctx context.Context) error {
	h := rp.rec.History()
	rejected := endingRejections(h, rp.reader.roster.serving())
	if len(rejected) == 0 {
		return nil
	}

	reads := probesOf(h, &rp.test.Workload)
	value := highestValue(h)
	return rp.world.Await(ctx, func(ctx context.Context) error {
		for _, removal := range rejected {
			i := slices.IndexFunc(reads, func(p *keyProbe) bool { return p.key == removal.Key })
			if i < 0 {
				continue
			}

			value++
			acknowledged, conclusive := rp.probe(ctx, removal, reads[i], value)
			if !conclusive {
				continue
			}

			rp.results = append(rp.results, RemovalProbe{Node: int(removal.Node), Acknowledged: acknowledged})
			if !acknowledged {
				break // One such node decides the verdict, and each would take as long.
			}
		}
		return errors.Join(ctx.Err(), rp.lost())
	})
}

// endingRejections returns the last answered removal of each member, if it was rejected as absent.
func endingRejections(h *history.History, members []int) (rejected []*history.Op) {
	last := map[int]*history.Op{}
	for i := range h.Ops {
		if o := &h.Ops[i]; o.Outcome == history.OK && (o.F == history.Delete || o.F == history.Remove) {
			last[int(o.Node)] = o
		}
	}

	for _, node := range members {
		if o := last[node]; o != nil && o.FoundAbsent() {
			rejected = append(rejected, o)
		}
	}
	return rejected
}

// highestValue returns the highest value that was written or added, or 0.
func highestValue(h *history.History) (highest history.Value) {
	for i := range h.Ops {
		if o := &h.Ops[i]; o.F == history.Write || o.F == history.Add {
			highest = max(highest, o.Arg)
		}
	}
	return highest
}

// probe stores a new value where a removal was rejected, and then removes it at the same node. The outcome is not
// conclusive if requests fail, or if the node does not keep serving the value. Other claims cover those failures.
func (rp *removalProber) probe(
	ctx context.Context, rejected *history.Op, read *keyProbe, value history.Value,
) (acknowledged, conclusive bool) {
	client := rp.reader.newProber(int(rejected.Node))
	defer client.close()

	insertion := history.Op{F: history.Write, Key: rejected.Key, Arg: value}
	removal := history.Op{F: rejected.F, Key: rejected.Key, Arg: rejected.Arg}
	if rejected.F == history.Remove {
		insertion.F = history.Add
		removal.Arg = value
	}

	if _, err := client.change(ctx, insertion); err != nil {
		return false, false
	}

	end := rp.now() + int64(rp.test.Settle)
	pause := time.Millisecond
	wasRejected := false
	for {
		late := rp.now() >= end
		seen, err := client.perform(ctx, read)
		if err != nil {
			return false, false
		}

		served := seen.Present && (removal.F == history.Delete || slices.Contains(seen.Values, value))
		if !served && (wasRejected || late) {
			return false, false
		}

		if served {
			answer, err := client.change(ctx, removal)
			switch {
			case err != nil:
				return false, false
			case !answer.FoundAbsent():
				return true, true
			case late && wasRejected: // The read above shows that the earlier attempts had no effect.
				return false, true
			}
			wasRejected = true
		}

		if rp.world.Sleep(ctx, pause) != nil {
			return false, false
		}
		pause = min(2*pause, max(rp.test.Settle/20, time.Millisecond))
		rp.reader.progress.reportIfDue()
	}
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
