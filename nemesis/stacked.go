package nemesis

import (
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// A network fault can be stacked on the delay between zones, and a partition on a link fault. This file has
// what scheduling and verification need for that.

// zoneDelay returns the longest one-way delay between the world's zones, or 0.
func zoneDelay(w harness.World) time.Duration {
	if zoned, ok := w.(harness.ZoneWorld); ok {
		return zoned.WideArea().LongestDelay()
	}
	return 0
}

// underliesPartitions reports whether partitions may overlap the entry's faults if a list fits in no other way.
// That holds for a link fault that names its nodes.
func (s Spec) underliesPartitions() bool {
	if builtin(s.Kind) != linkKind.Name || s.StrikesClients() {
		return false
	}
	d := s.draw()
	_, pair := linkPair.In(d)
	return pair || d.wholeGroup() || d.listedNodes() != nil
}

// mayStack reports whether the episode upper is a partition that may overlap the episode lower.
func (l *plan) mayStack(upper, lower *planned) bool {
	return l.stacks && builtin(upper.kind.Name) == partitionKind.Name && l.specs[lower.spec].underliesPartitions()
}

// mayCut reports whether the episode cuts a link in either direction, for some choice of leader.
func (p *planned) mayCut(k harness.Link) bool {
	return slices.ContainsFunc(p.episode().Candidates(), func(f harness.Fault) bool {
		cut, ok := f.(*Partition)
		back := harness.Link{From: k.To, To: k.From}
		return ok && (slices.Contains(cut.Links, k) || slices.Contains(cut.Links, back))
	})
}

// silenceExplained reports whether an open link that has delivered nothing is merely slow or impaired. If
// messages may be on their way to another zone, it waits until they are due.
func (p *Partition) silenceExplained(
	ctx context.Context, w harness.World, l harness.Link, delivered uint64, due int64,
) bool {
	if l.To != harness.Clients {
		c, err := w.Carried(ctx, l)
		if err == nil && (c.Impairment != harness.Impairment{} || c.Since > p.applied) {
			return true
		}
	}
	if zoneDelay(w) == 0 || w.Sleep(ctx, time.Duration(max(0, due-w.Now()))) != nil {
		return false
	}
	now, err := w.Traffic(ctx, []harness.Link{l})
	return err == nil && now[0].Delivered > delivered
}
