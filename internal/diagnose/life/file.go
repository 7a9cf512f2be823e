package life

import (
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/filelog"
	"github.com/assay-chaos/assay/results/rundir"
)

// followFile returns the life of the damaged file that the node's latest process used last. Without damage it
// follows the last file of a failed start. It returns nil if there is neither.
func (n *node) followFile() *rundir.Life {
	n.steps = map[int]*rundir.LifeStep{}
	start := n.last(0, len(n.events), starts)
	restarted := n.last(0, start, stops) >= 0
	if culprit := n.culprit(start, len(n.events)); culprit >= 0 {
		file := n.pickDamages(n.events[culprit], len(n.events))
		if restarted && n.first(0, start, func(e *event) bool { return damages(e) && sameFile(e, file) }) >= 0 {
			n.pickRecovery(start, file)
		} else {
			n.pick(n.first(culprit, len(n.events), is(filelog.Exit)))
		}
		return n.life(rundir.Damaged, file.Path)
	}
	if !restarted || !n.neverReady() || n.startsAmidFaults(start) {
		return nil
	}
	changes := []filelog.Kind{filelog.Write, filelog.Truncate, filelog.Create, filelog.Rename, filelog.Remove}
	changed := map[string]int{}
	for i, e := range n.events[:start] {
		if is(changes...)(e) {
			changed[e.Path] = i
		}
	}
	used := n.last(start, len(n.events), func(e *event) bool { return uses(e) && changed[e.Path] > 0 })
	if used < 0 {
		return nil
	}
	file := n.events[used]
	n.pickChange(changed[file.Path])
	n.pickRecovery(start, file)
	return n.life(rundir.Undamaged, file.Path)
}

// startsAmidFaults reports whether a fault on other nodes was active at a start. A node may fail for lack of them, so
// its healthy files are then no evidence.
func (n *node) startsAmidFaults(start int) bool {
	at := n.events[start].At
	return slices.ContainsFunc(n.run.History.Faults, func(f history.Fault) bool {
		onOthers := f.Partition != nil || !slices.Contains(f.Nodes, n.id)
		return onOthers && f.Start <= at && at < f.End
	})
}

var uses = is(filelog.Read, filelog.Open, filelog.Miss)

// culprit returns the damage in the file that a process used last, or else the latest damage, or -1. A process uses
// a file when it reads it or looks for it, and when a call on it fails.
func (n *node) culprit(start, end int) int {
	byFile, byPath := map[uint64]int{}, map[string]int{}
	for i := max(0, start); i < end; i++ {
		if e := n.events[i]; uses(e) || e.Failed {
			byFile[e.File], byPath[e.Path] = i, i
		}
	}
	delete(byFile, 0)
	best, latest := -1, 0
	for i, e := range n.events[:end] {
		if used := max(byFile[e.File], byPath[e.Path]); damages(e) && used >= latest {
			best, latest = i, used
		}
	}
	if best >= 0 && latest == 0 && n.events[best].Kind == filelog.Lose {
		return -1 // nothing read the file, so the loss had no effect
	}
	return best
}

// maxFaults bounds the faults that are shown for one file.
const maxFaults = 3

// pickDamages picks what the latest faults before an event did to a file. It returns the first effect of the
// latest one, or nil.
func (n *node) pickDamages(file *event, end int) (latest *event) {
	var damaging []int
	for i, e := range n.events[:end] {
		if damages(e) && (sameFile(e, file) || e.Kind == filelog.Wipe) {
			damaging = append(damaging, i)
		}
	}

	// A group is one kind of damage by one fault.
	groups := xslices.GroupBy(damaging, func(i int) string {
		e := n.events[i]
		return n.fault(e) + string(e.Kind) + string(e.Undone)
	})
	// A power loss takes only what the node cannot rely on, so it is the first to be omitted.
	for len(groups) > maxFaults {
		i := slices.IndexFunc(groups[:len(groups)-1], func(g []int) bool { return n.events[g[0]].Kind == filelog.Lose })
		groups = slices.Delete(groups, max(0, i), max(0, i)+1)
	}
	for _, g := range groups {
		n.pickDamage(g, end)
		if e := n.events[g[0]]; latest == nil || sameFile(e, file) {
			latest = e
		}
	}
	return latest
}

// pickDamage picks one step for the events of a group, the call whose data they hit, and the node's next
// truncation and write of the file.
func (n *node) pickDamage(group []int, end int) {
	i, e := group[0], n.events[group[0]]
	s := n.pick(i)
	switch {
	case e.Kind == filelog.Lose:
		from, to := e.Offset, e.Offset+e.Length
		for _, j := range group {
			from, to = min(from, n.events[j].Offset), max(to, n.events[j].Offset+n.events[j].Length)
		}
		s.Offset, s.Length = from, to-from
		fallthrough
	case e.Kind == filelog.Corrupt:
		writes := on(e, filelog.Write)
		n.pickChange(n.last(0, i, func(w *event) bool { return writes(w) && overlaps(w, e.Offset, 1) }))
	case e.Kind == filelog.Undo:
		for _, j := range group {
			undo := n.events[j]
			n.pick(j)
			n.pick(n.last(0, j, func(c *event) bool {
				return c.Kind == undo.Undone && c.File == undo.File && c.Path == undo.Path
			}))
			if len(group) > maxFaults {
				break
			}
		}
		return
	}
	if e.Kind != filelog.Lose {
		s.More = len(group) - 1
	}
	if e.Kind == filelog.Lose || e.Kind == filelog.Write {
		succeeded := func(w *event) bool { return on(e, filelog.Write)(w) && !w.Failed }
		next := n.first(i, end, succeeded)
		if n.pick(next); next >= 0 {
			n.pick(n.first(i, next, on(e, filelog.Truncate)))
		}
	}
}
