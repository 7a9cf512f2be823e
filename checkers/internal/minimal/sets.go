package minimal

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// setGrounds finds what the reads of sets with removes rest on. Each element is a register of two values, so a read
// needs the adds that can explain what it lists, and the removes that can explain what it lacks. It needs the removes
// only in a part that adds their element.
type setGrounds struct {
	h *history.History
	// updates has the adds and removes that did not fail, by call.
	updates map[view.ValueAt][]int32
	// added has the elements that part adds. All reads of one part are examined in turn.
	part  opSet
	added []view.ValueAt
}

func newSetGrounds(h *history.History, ops []int32) *setGrounds {
	g := &setGrounds{h: h, updates: make(map[view.ValueAt][]int32)}
	for _, i := range ops {
		if o := &h.Ops[i]; !o.F.ReadOnly() && o.Outcome != history.Fail {
			at := view.ValueAt{Key: o.Key, Value: o.Arg}
			g.updates[at] = append(g.updates[at], i)
		}
	}
	return g
}

// needs returns the operations that a successful read rests on in a part.
func (g *setGrounds) needs(op int32, part opSet) (ops []int32) {
	read := &g.h.Ops[op]
	listed := make(map[view.ValueAt]bool)
	for _, v := range view.Accesses(g.h, read)[0].List {
		at := view.ValueAt{Key: read.Key, Value: v}
		listed[at] = true
		ops = append(ops, g.sources(read, at, history.Add)...)
	}

	for _, at := range g.addedIn(part) {
		if at.Key == read.Key && !listed[at] {
			ops = append(ops, g.sources(read, at, history.Remove)...)
		}
	}
	slices.Sort(ops)
	return slices.Compact(ops)
}

func (g *setGrounds) addedIn(part opSet) []view.ValueAt {
	if slices.Equal(part, g.part) {
		return g.added
	}

	g.part, g.added = slices.Clone(part), nil
	known := make(map[view.ValueAt]bool)
	for _, i := range part {
		o := &g.h.Ops[i]
		if at := (view.ValueAt{Key: o.Key, Value: o.Arg}); o.F == history.Add && !known[at] {
			known[at] = true
			g.added = append(g.added, at)
		}
	}
	return g.added
}

// sources returns the updates of one function that can be the last of their element before a read. If no add can be, it
// returns the nearest one, so that the read does not seem to list an element that was never added.
func (g *setGrounds) sources(read *history.Op, at view.ValueAt, f history.F) (ops []int32) {
	overwritten := int64(view.Beginning)
	for _, i := range g.updates[at] {
		if o := &g.h.Ops[i]; o.End() < read.Call {
			overwritten = max(overwritten, o.Call)
		}
	}

	var nearest []int32
	for _, i := range g.updates[at] {
		o := &g.h.Ops[i]
		if o.F != f {
			continue
		}
		if o.Call <= read.Return && o.End() >= overwritten {
			ops = append(ops, i)
		}
		if o.Call <= read.Return || nearest == nil {
			nearest = []int32{i}
		}
	}
	if ops == nil && f == history.Add {
		return nearest
	}
	return ops
}
