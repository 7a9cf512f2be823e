package sets

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// An Outcome is the state that an element must have at the end of the run.
type Outcome struct {
	// Update is the acknowledged add or remove that has replaced all opposite updates of the element.
	Update int
	// Ops has Update and the operations that show this, ascending.
	Ops []int
}

// Outcomes returns the outcomes that the history determines for the elements of a key. To save time, it considers only
// the states for which wanted returns true.
func (c *Checker) Outcomes(k view.KeyView, wanted func(element history.Value, inSet bool) bool) (all []Outcome) {
	for _, e := range setOf(c.h, k).elements {
		adds, removes := e.updates[present], e.updates[absent]
		if len(adds) == 0 {
			continue
		}

		// An add cannot have seen a remove that was called after it had returned, and vice versa.
		mayStay := wanted(e.value, true) && e.mayFollow(adds, removes)
		mayLeave := wanted(e.value, false) && e.mayFollow(removes, adds)
		if len(removes) > 0 && (mayStay || mayLeave) {
			c.trace(e, nil)
		}

		r := noReplacement
		if mayStay {
			r = c.presences(e)[len(removes)]
		}
		if mayLeave && r.since == history.Never {
			r = c.absences(e, nil)[len(adds)]
		}
		if r.since != history.Never {
			all = append(all, Outcome{Update: r.by, Ops: r.ops()})
		}
	}
	return all
}

// mayFollow reports whether one of some updates was acknowledged after all of some others had been called.
func (e *element) mayFollow(updates, others []update) bool {
	last := lastOf(others)
	return slices.ContainsFunc(updates, func(u update) bool {
		return e.acknowledged(u.op) && (last == nil || e.op(u.op).Return >= e.op(last.op).Call)
	})
}

// LastingAdds returns the adds on a key that no remove may cancel: all those of an element that is never removed, and the
// acknowledged ones that have seen every remove of their element. After a clock fault, a set that orders its updates by
// timestamps may prefer a remove to an add that has seen it, so only the former remain.
func (c *Checker) LastingAdds(k view.KeyView) (adds []int) {
	skewed := slices.ContainsFunc(c.h.Faults, func(f history.Fault) bool { return f.Kind == "clock" })
	for _, e := range setOf(c.h, k).elements {
		removes := len(e.updates[absent])
		if removes > 0 {
			if skewed || !e.mayFollow(e.updates[present], e.updates[absent]) {
				continue
			}
			c.trace(e, nil)
		}

		for _, add := range e.updates[present] {
			if removes == 0 || (e.acknowledged(add.op) && c.removesSeen(e, add.op) == removes) {
				adds = append(adds, add.op)
			}
		}
	}
	return adds
}

// GrowOnly returns a copy of a history without its removes, and without the adds for which keep returns false. They
// become failed reads, so that all other operations keep their indices.
func GrowOnly(h *history.History, keep func(add int) bool) *history.History {
	grown := *h
	grown.Ops = slices.Clone(h.Ops)
	for i := range grown.Ops {
		o := &grown.Ops[i]
		if o.F == history.Remove || (o.F == history.Add && !keep(i)) {
			*o = history.Op{
				F: history.ReadAll, Outcome: history.Fail, Out: history.Nil,
				Call: o.Call, Return: o.Call, Process: o.Process, Key: o.Key, Node: o.Node,
			}
		}
	}
	return &grown
}

// LastUpdates returns the last acknowledged add and remove of an element, and the last ones of unknown outcome if they
// are later.
func LastUpdates(h *history.History, key int32, element history.Value) (ops []int) {
	var acknowledged, unknown [2]bool
	for i := len(h.Ops) - 1; i >= 0; i-- {
		o := &h.Ops[i]
		updates := (o.F == history.Add || o.F == history.Remove) && o.Key == key && o.Arg == element
		if !updates || o.Outcome == history.Fail || acknowledged[kindOf(o)] {
			continue
		}

		if o.Outcome == history.OK {
			acknowledged[kindOf(o)] = true
			ops = append(ops, i)
		} else if !unknown[kindOf(o)] {
			unknown[kindOf(o)] = true
			ops = append(ops, i)
		}
	}
	return view.Sorted(ops...)
}
