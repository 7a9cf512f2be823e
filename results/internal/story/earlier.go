package story

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/diagnose/violation"
	"github.com/assay-chaos/assay/results/rundir"
)

// scene is where and when a violation showed.
type scene struct {
	nodes []int // nil: any node
	at    int64
	// written is when the key that replicas lack was last written; Never if that is not the point.
	written int64
	// since is the time before which only faults that damaged files are relevant.
	since int64
	// damage has the harm that each fault did to files, if the scene may be a late effect of that.
	damage map[int]harm
}

// sceneOf returns the scene of a broken result: its moment or, if it shows only in the final state,
// the replicas that lack a write.
func sceneOf(run *rundir.Run, r *checkers.Result) scene {
	h, s := run.History, scene{at: history.Never, written: history.Never}
	claim, _ := checkers.Define(r.Claim)
	ops := violation.Ops(h, r)
	// One write cannot contradict itself, so the final state completes such a counterexample.
	alone := len(ops) == 1 && r.Claim == checkers.Linearizable && h.Ops[ops[0]].F == history.Write
	lost := r.Lost > 0 || alone || claim.Replicas && claim.Ending
	if lost || r.Claim == checkers.Converges || r.Claim == checkers.ConvergesWhenRead {
		s.nodes, s.written = lagging(run, r)
		s.damage = damagingFaults(run.Account)
		if lost && len(ops) > 0 { // The lost write need not be the newest.
			s.written = min(s.written, h.Ops[ops[0]].Call)
		}
		return s
	}
	m := violation.Locate(h, run.Account, r)
	if m.Evidence != violation.None {
		s.nodes, s.at = m.Nodes, m.At
	}
	if i := slices.IndexFunc(h.Phases, func(p history.Phase) bool { return p.Name == r.Phase }); i >= 0 {
		s.at = h.Phases[i].End - 1 // The first fault may begin as the phase ends.
	}
	if m.Evidence == violation.Crash {
		s.since = m.At - int64(10*time.Second)
	}
	if m.Evidence == violation.Watched || m.Evidence == violation.Crash || r.Claim == checkers.Recovers {
		s.damage = damagingFaults(run.Account)
	}
	return s
}

// harm is what a fault did to files. The zero value is none.
type harm int

const (
	lostUnsynced harm = iota + 1
	failedCalls
	lostDurable
)

// damagingFaults returns the harm of the faults by their IDs. A node often notices it only after a later restart.
// The account may be nil.
func damagingFaults(a *harness.Account) map[int]harm {
	if a == nil {
		return nil
	}
	failed := func(h harness.DiskHit) bool {
		return h.Effect == harness.WriteFailed || h.Effect == harness.SyncFailed || h.Effect == harness.AllocationFailed
	}
	harms := map[int]harm{}
	for _, p := range a.Planned {
		switch {
		case p.ID == nil:
		case p.Traits.Any(harness.Corrupts | harness.Truncates | harness.RollsBack | harness.IgnoresSyncs):
			harms[*p.ID] = lostDurable
		case p.Hits != nil && slices.ContainsFunc(p.Hits.Hits, failed):
			harms[*p.ID] = failedCalls
		case p.Lost != nil:
			harms[*p.ID] = lostUnsynced
		}
	}
	return harms
}

// lagging returns the replicas that lack the newest value of a result's key, and when that value
// was written. If the history cannot order the values, they are the replicas outside the one
// largest group that agrees. It returns nil if that singles out no node.
func lagging(run *rundir.Run, r *checkers.Result) (nodes []int, written int64) {
	held := replicasOf(run, r)
	all := slices.Sorted(maps.Keys(held))
	outside := func(x harness.Replica) []int {
		return slices.DeleteFunc(slices.Clone(all), func(n int) bool { y := held[n]; return x.Agrees(&y) })
	}
	written = history.Never
	for i := len(run.History.Ops) - 1; i >= 0; i-- {
		o := &run.History.Ops[i]
		if o.Key != r.Key || o.Outcome == history.Fail || o.F.ReadOnly() {
			continue
		}
		if written == history.Never {
			written = o.Call
		}
		value, plain := resultOf(o)
		if nodes = outside(value); plain && len(nodes) < len(all) {
			return nonEmpty(nodes), o.Call
		}
	}
	nodes, tied := all, false
	for _, n := range all {
		if others := outside(held[n]); len(others) < len(nodes) {
			nodes, tied = others, false
		} else if len(others) == len(nodes) && !slices.Equal(others, nodes) {
			tied = true
		}
	}
	if tied {
		return all, written
	}
	return nonEmpty(nodes), written
}

func nonEmpty(nodes []int) []int { return append([]int(nil), nodes...) }

// replicasOf returns, by node, what the replicas that could be read held of a result's key.
func replicasOf(run *rundir.Run, r *checkers.Result) map[int]harness.Replica {
	if run.Replicas == nil || r.Key < 0 {
		return nil
	}
	states := run.Replicas.States
	if r.Claim == checkers.ConvergesWhenRead && run.Replicas.ReadBack != nil {
		states = run.Replicas.ReadBack
	}
	held := map[int]harness.Replica{}
	for node, row := range states {
		if int(r.Key) < len(row) && !row[r.Key].Elsewhere {
			held[node] = row[r.Key]
		}
	}
	return held
}

// resultOf returns what a replica holds after an operation, if the operation alone decides that.
func resultOf(o *history.Op) (_ harness.Replica, plain bool) {
	switch o.F {
	case history.Write:
		return harness.Replica{Present: true, Value: o.Arg}, true
	case history.CAS:
		return harness.Replica{Present: true, Value: o.Arg2}, true
	}
	return harness.Replica{Value: history.Nil}, o.F == history.Delete
}

// touches reports whether a fault acted on a node, or on a link that ends there. Any node will do for -1.
func touches(f *history.Fault, node int) bool {
	ends := func(l history.Link) bool { return l.From == node || l.To == node }
	return node < 0 || slices.Contains(f.Nodes, node) || slices.ContainsFunc(f.Impaired, ends) ||
		f.Partition != nil && slices.ContainsFunc(f.Partition.Links, ends)
}

// suspects returns the faults that precede a scene on one node: the last one, the last one that
// was not on links, which touch most nodes, the first one that the missing write can have met, and
// for each kind of harm the first one since that write, or else the last one.
func (s scene) suspects(h *history.History, node int) []*history.Fault {
	var last, lastOwn, atWrite *history.Fault
	var harmful [lostDurable + 1]*history.Fault
	for i := range h.Faults {
		f := &h.Faults[i]
		if longAgo := f.End < s.since && s.damage[f.ID] == 0; longAgo || f.Start > s.at || !touches(f, node) {
			continue
		}
		if last == nil || f.End >= last.End {
			last = f
		}
		if f.Partition == nil && f.Impaired == nil && (lastOwn == nil || f.End >= lastOwn.End) {
			lastOwn = f
		}
		if h := s.damage[f.ID]; h != 0 && (harmful[h] == nil || harmful[h].End < s.written || s.written == history.Never) {
			harmful[h] = f
		}
		if atWrite == nil && s.written != history.Never && f.End >= s.written {
			atWrite = f
		}
	}
	return slices.DeleteFunc(append(harmful[:], last, lastOwn, atWrite), func(f *history.Fault) bool { return f == nil })
}

// addEarlier describes the faults that precede a violation on the nodes involved, in order of time and
// without those that are shown already. If these nodes had none, it takes the last ones of the run.
// Faults that began after the last step, and before the violation showed, go to Later.
func (t *Telling) addEarlier(run *rundir.Run, s scene, lastStep int64, decimals int) {
	involved := map[*history.Fault][]int{}
	for _, n := range s.nodes {
		for _, f := range s.suspects(run.History, n) {
			involved[f] = slices.Compact(append(involved[f], n))
		}
	}
	if len(involved) == 0 {
		if s.nodes != nil {
			s.damage = nil // it is on other nodes
		}
		for _, f := range s.suspects(run.History, -1) {
			involved[f] = nil
		}
	}
	byTime := func(a, b *history.Fault) int { return cmp.Or(cmp.Compare(a.Start, b.Start), cmp.Compare(a.ID, b.ID)) }
	for _, f := range slices.SortedFunc(maps.Keys(involved), byTime) {
		if slices.Contains(t.faults, f) {
			continue
		}
		t.faults = append(t.faults, f)
		where := ""
		if nodes := involved[f]; nodes != nil {
			where = ", on " + namedNodesText(run.History, nodes)
		} else if s.nodes != nil && (len(f.Nodes) > 0 || f.Partition != nil || len(f.Impaired) > 0) {
			where = ", not on " + namedNodesText(run.History, s.nodes)
		}
		if line := t.faultLine(run, f, where, decimals); f.Start > lastStep {
			t.Later = append(t.Later, line)
		} else {
			t.Earlier = append(t.Earlier, line)
		}
	}
}

// aboutData reports whether the violation is lost or wrong data, and not a node that fails.
func (t *Telling) aboutData() bool {
	claim, _ := checkers.Define(t.Result.Claim)
	stalled := t.Result.Claim == checkers.Recovers || t.Result.Claim == checkers.Progresses
	return !claim.Told && !stalled
}

// faultLine is a fault with its time and its effects.
func (t *Telling) faultLine(run *rundir.Run, f *history.Fault, where string, decimals int) string {
	span := Between(f.Start, f.End, faultDecimals(decimals))
	return textfmt.Printable(FaultName(f)) + ", " + span + where + t.effectsOf(run, f)
}

// effectsOf returns the clauses on whether a fault hit the leader, and on the files that it took data from. It omits
// those beside a lost or wrong value, because only a replay shows which file had that value.
func (t *Telling) effectsOf(run *rundir.Run, f *history.Fault) string {
	line := when(hitsLeader(run.Account, f), "; it hit the leader, so an election may have followed")
	if lost := LostFiles(run, f.ID, mostStoryFiles); lost != "" && !t.aboutData() {
		line += "; lost: " + lost
	}
	if hit := DiskHits(run, f.ID, mostStoryFiles); hit != "" {
		line += "; hit: " + hit
	}
	return line
}

// hitsLeader reports whether a fault stopped or isolated the node that was known to lead.
func hitsLeader(a *harness.Account, f *history.Fault) bool {
	return a != nil && slices.ContainsFunc(a.Planned, func(p harness.PlannedFault) bool {
		known := p.ID != nil && *p.ID == f.ID && p.Leader != nil && p.State == ""
		return known && slices.Contains(f.Nodes, *p.Leader) && p.Traits.Any(harness.Kills|harness.Pauses|harness.Partitions)
	})
}

func hitsSite(a *harness.Account, f *history.Fault) bool {
	return a != nil && a.Traits(f).Any(harness.AtSite)
}
