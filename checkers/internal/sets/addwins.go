package sets

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// An UnseenAdd is an acknowledged add that no remove can have seen.
type UnseenAdd struct {
	Op int
	// Node acknowledged the add. It is negative if it is unknown.
	Node int
	// Rival is the last acknowledged remove of the element by a different process, or -1. Without one, the add had no
	// conflict to win.
	Rival int
}

// UnseenAdds returns the acknowledged adds for which each remove of their element has failed, had returned before the add
// was called, or was separated from it by a verified partition.
func UnseenAdds(in verdict.Input) (all []UnseenAdd) {
	h := in.History
	var elements []*element
	for _, k := range view.ByKey(h.Ops) {
		elements = append(elements, setOf(h, k).elements...)
	}
	cuts := slices.DeleteFunc(cutsOf(in), func(c cut) bool { return slices.ContainsFunc(elements, c.crossedBy) })

	for _, e := range elements {
		for _, add := range e.updates[present] {
			if rival, unseen := e.unseen(e.op(add.op), cuts); unseen {
				all = append(all, UnseenAdd{Op: add.op, Node: nodeOf(e.op(add.op)), Rival: rival})
			}
		}
	}
	return all
}

// unseen reports whether an add is an [UnseenAdd], and returns its rival.
func (e *element) unseen(add *history.Op, cuts []cut) (rival int, unseen bool) {
	if add.Outcome != history.OK {
		return none, false
	}

	rival = none
	for _, u := range slices.Backward(e.updates[absent]) {
		remove := e.op(u.op)
		separates := func(c cut) bool { return c.separates(add, remove) }
		if remove.End() >= add.Call && !slices.ContainsFunc(cuts, separates) {
			return none, false
		}
		if rival == none && remove.Process != add.Process {
			rival = u.op
		}
	}
	return rival, true
}

// A cut is a partition into sides that exchanged no message between two times.
type cut struct {
	h           *history.History
	from, until int64
	side        map[int]int // by node
	// moved marks the processes that were served on several sides. They may have carried a context across.
	moved map[int32]bool
}

// cutsOf returns the partitions that included all nodes, and were verified at their beginning and at their end.
func cutsOf(in verdict.Input) (cuts []cut) {
	h := in.History
	for i := range h.Faults {
		f := &h.Faults[i]
		sides := f.Partition.Sides()
		if sides == nil || !f.Effect.OK || !f.InForce.OK {
			continue
		}
		if in.Account != nil && len(f.Partition.Among) < max(in.Account.Nodes, len(in.Account.Members)) {
			continue // One of the other nodes may relay updates.
		}

		c := cut{h: h, from: f.Effect.At, until: f.InForce.At, side: make(map[int]int)}
		for side, nodes := range sides {
			for _, node := range nodes {
				c.side[node] = side
			}
		}
		c.moved = c.movedProcesses()
		cuts = append(cuts, c)
	}
	return cuts
}

func (c cut) movedProcesses() map[int32]bool {
	moved := make(map[int32]bool)
	last := make(map[int32]*history.Op)
	for i := range c.h.Ops {
		o := &c.h.Ops[i]
		during := c.h.RecordedTime(o.Call) < c.until && c.h.RecordedTime(o.Return) > c.from
		if o.Outcome != history.OK || !during {
			continue
		}
		if before := last[o.Process]; before != nil && c.apart(before, o) {
			moved[o.Process] = true
		}
		last[o.Process] = o
	}
	return moved
}

// apart reports whether two operations were served on different sides.
func (c cut) apart(a, b *history.Op) bool {
	first, known := c.side[nodeOf(a)]
	second, alsoKnown := c.side[nodeOf(b)]
	return known && alsoKnown && first != second
}

// separates reports whether the cut kept an add from a different operation.
func (c cut) separates(add, o *history.Op) bool {
	if o.Outcome != history.OK || c.moved[o.Process] || !c.apart(add, o) {
		return false
	}
	return c.h.RecordedTime(add.Call) > c.from && c.h.RecordedTime(o.Return) < c.until
}

// crossedBy reports whether a read listed an element although the cut should have kept all its adds away. The store
// then has a different route, such as a client that follows a redirect without recording it.
func (c cut) crossedBy(e *element) bool {
	return slices.ContainsFunc(e.listed, func(read int) bool {
		adds := e.sources(read, present)
		reachable := func(add update) bool { return !c.separates(e.op(add.op), e.op(read)) }
		return len(adds) > 0 && !slices.ContainsFunc(adds, reachable)
	})
}
