package system

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// stopsNode selects the faults under which a node neither sends nor receives.
const stopsNode = harness.Kills | harness.Pauses

// maskOf returns how other faults left a fault no chance to break a claim, or "". A crash cannot be masked, because the
// restart tests it, and a disk fault is verified by the calls that it affected.
func maskOf(in verdict.Input, f *history.Fault) string {
	if in.Account == nil {
		return ""
	}

	if in.Account.Traits(f).Any(harness.SkewsClock|harness.SkewsTimers) && blocksWrites(in, f) {
		return "other faults kept its nodes from acknowledging any write"
	}

	links := f.Impaired
	if f.Partition != nil {
		links = f.Partition.Links
	}
	usable := func(l history.Link) bool { return !unusable(in, f, l) }
	if len(links) > 0 && !slices.ContainsFunc(links, usable) {
		return "other faults had disabled all of its links"
	}
	return ""
}

// blocksWrites reports whether other faults explain why the nodes of a fault acknowledged no write during it.
func blocksWrites(in verdict.Input, f *history.Fault) bool {
	disruptive := func(other *history.Fault) bool {
		return in.Account.Traits(other).Any(stopsNode | harness.Partitions | harness.ImpairsLinks | harness.FailsDisk | harness.HangsDisk)
	}
	// The rest of the time may go to an election, or to the clients' timeouts.
	if coveredShare(in, f, disruptive) < 0.5 {
		return false
	}

	acceptsWrites, othersWrote := false, false
	for i := range in.History.Ops {
		o := &in.History.Ops[i]
		if o.Outcome != history.OK || o.F.ReadOnly() {
			continue
		}

		during := o.Call >= f.Start && o.Return <= f.End
		affected := slices.Contains(f.Nodes, int(o.Node)) || slices.Contains(f.Nodes, serverOf(o))
		if during && affected {
			return false
		}
		acceptsWrites = acceptsWrites || affected
		othersWrote = othersWrote || during
	}

	// A node that clients never write to, such as a storage node behind a proxy, takes part in the writes of the others.
	return acceptsWrites || !othersWrote
}

// unusable reports whether a link could have carried no message during a fault anyway. Partitions do not mask one
// another, because the link is then cut as requested.
func unusable(in verdict.Input, f *history.Fault, l history.Link) bool {
	return coveredShare(in, f, func(other *history.Fault) bool {
		if other.Partition != nil {
			return f.Partition == nil && slices.Contains(other.Partition.Links, l)
		}
		atEnd := slices.Contains(other.Nodes, l.From) || slices.Contains(other.Nodes, l.To)
		return atEnd && in.Account.Traits(other).Any(stopsNode)
	}) > 0.95
}

// coveredShare returns the share of a fault's time in which one of some other faults was in force, or its nodes were
// still restarting.
func coveredShare(in verdict.Input, f *history.Fault, selected func(*history.Fault) bool) float64 {
	var others activity
	for i := range in.History.Faults {
		other := &in.History.Faults[i]
		if other == f || other.Start >= f.End || !selected(other) {
			continue
		}

		end := other.End
		for _, j := range in.Account.Rejoins {
			if j.Fault == other.ID {
				end = max(end, j.To)
			}
		}
		if end > f.Start {
			others = others.union(activity{{other.Start, end}})
		}
	}
	return float64(others.overlap(f.Start, f.End)) / float64(max(1, f.End-f.Start))
}
