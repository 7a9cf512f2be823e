package nemesis

import (
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// MostFaulty returns the largest set of nodes that were faulty at once during a run, in ascending
// order.
//
// A fault that took effect counts from its injection until it was healed, and a restarted node
// counts until it was ready. The faulty nodes are a fault's targets, plus the smallest set of nodes
// that covers every cut or impaired link, such as a partition's minority. A node that may have lost
// acknowledged data, or that exited because of damaged files, counts for the rest of the run.
// A disk fault that was applied only in part counts for the nodes whose files it reached.
func MostFaulty(episodes []harness.Episode, run *harness.Result) []int {
	if run.Account == nil {
		return nil
	}
	planned := slices.DeleteFunc(slices.Clone(run.Account.Planned), func(p harness.PlannedFault) bool {
		return p.AfterOutage
	})
	if len(planned) > len(episodes) {
		return nil
	}
	var spans []span
	for i, p := range planned {
		at := slices.IndexFunc(run.History.Faults, func(f history.Fault) bool { return p.ID != nil && f.ID == *p.ID })
		if at < 0 {
			continue
		}
		s := span{run.History.Faults[at].Start, run.History.Faults[at].End, episodes[i].Fault}
		if aim := episodes[i].Aim; aim != nil && p.Leader != nil && *p.Leader >= 0 && *p.Leader < len(aim.Faults) {
			s.fault = aim.Faults[*p.Leader]
		}
		if isSiteCrash(s.fault) {
			s.fault = &Kill{Targets: run.History.Faults[at].Nodes}
		}
		if !run.History.Faults[at].Effect.OK && p.Hits != nil {
			spans = append(spans, s.confinedTo(p.Hits.Hits))
		}
		if s.fault = tookEffect(s.fault, &run.History.Faults[at]); s.fault != nil {
			spans = append(spans, s)
		}
	}
	for _, j := range run.Account.Rejoins {
		spans = append(spans, span{j.From, j.To, &Kill{Targets: []int{j.Node}}})
	}
	for _, c := range run.Account.Crashes {
		if c.Damaged {
			spans = append(spans, span{c.At, history.Never, &Kill{Targets: []int{c.Node}}})
		}
	}
	return peak(spans)
}

// tookEffect returns the part of a fault that was verified, or nil. A fault that stops nodes but missed its
// further effect, such as a torn write, counts as a kill if the restart was verified.
func tookEffect(f harness.Fault, record *history.Fault) harness.Fault {
	if p, ok := f.(harness.Procedure); ok && p.MayRestart() == nil { // such as a compaction
		return nil
	}
	if record.Effect.OK {
		return f
	}
	if record.Recovery.OK && definitionOf(f).Traits.Any(harness.Kills|harness.Upgrades) {
		return &Kill{Targets: f.Nodes()}
	}
	return nil
}

// span is a fault that is in force in [from, to).
type span struct {
	from, to int64
	fault    harness.Fault
}

// confinedTo returns the part of a disk fault that acted on files, although the whole was not verified.
func (s span) confinedTo(hits []harness.DiskHit) span {
	nodes := xslices.Map(hits, func(h harness.DiskHit) int { return h.Node })
	if lasts(s.fault) {
		s.to = history.Never
	}
	return span{s.from, s.to, &Kill{Targets: slices.Compact(nodes)}}
}

// peak returns the largest set of nodes that are faulty at one time.
func peak(spans []span) (most []int) {
	for _, last := range spans {
		var inForce []harness.Fault
		for _, s := range spans {
			if s.from <= last.from && (last.from < s.to || lasts(s.fault)) {
				inForce = append(inForce, s.fault)
			}
		}
		if nodes := faulty(inForce...); len(nodes) > len(most) {
			most = nodes
		}
	}
	return most
}

// faulty returns the nodes that are faulty while the faults are in force, ascending.
func faulty(faults ...harness.Fault) (nodes []int) {
	var links []harness.Link
	for _, f := range faults {
		switch f := f.(type) {
		case harness.Partitioning:
			links = append(links, f.Partition().Links...)
		case harness.Impairing:
			links = append(links, f.Impaired()...)
		case harness.Reconfiguration:
			if c := f.Change(); c.Lost {
				nodes = append(nodes, c.Remove...)
			}
		default:
			nodes = append(nodes, f.Nodes()...)
		}
	}
	for _, l := range links {
		if min(l.From, l.To) < 0 { // a client never counts as faulty
			nodes = append(nodes, max(l.From, l.To))
		}
	}
	return slices.Compact(sorted(cover(links, nodes)))
}

// cover extends taken to a minimum vertex cover of the links. A cover contains either the node with the most
// links or all of its peers. Branching on that choice is fast for the stars and dense graphs that faults
// produce.
func cover(links []harness.Link, taken []int) []int {
	var open []harness.Link
	peers, hub := map[int][]int{}, 0
	for _, l := range links {
		if slices.Contains(taken, l.From) || slices.Contains(taken, l.To) || slices.Contains(peers[l.From], l.To) {
			continue
		}
		open = append(open, l)
		peers[l.From], peers[l.To] = append(peers[l.From], l.To), append(peers[l.To], l.From)
		for _, n := range []int{l.From, l.To} {
			if len(peers[n]) > len(peers[hub]) {
				hub = n
			}
		}
	}
	if open == nil {
		return taken
	}
	best := cover(open, slices.Concat(taken, []int{hub}))
	if len(taken)+len(peers[hub]) < len(best) && len(peers[hub]) > 1 {
		if other := cover(open, slices.Concat(taken, peers[hub])); len(other) < len(best) {
			return other
		}
	}
	return best
}
