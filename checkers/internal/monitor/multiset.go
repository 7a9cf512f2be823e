package monitor

import (
	"cmp"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// A multiset gives any of its elements. With distinct values the monitor is exact, in
// O(n log n).
//
// A complete history is linearizable iff each empty removal has an instant in no core. That is
// necessary, and enough: insert at b and remove at max(b, c), and elements are there in their
// cores only.
//
// Give the k-th wildcard by call to the k-th orphan by b. An instant t is then in no orphan's
// core iff at least as many wildcards are called by t as orphans have b < t, which every
// assignment needs to free t. So this one frees every instant that any other does.
var multiset = discipline{insert: history.Enqueue, remove: history.Dequeue, decide: decideMultiset}

func decideMultiset(c *container) Ruling {
	c.assignInOrder()
	if r := c.placeEmpties(); r.Verdict != verdict.Held || !c.Witness {
		return r
	}
	// A witness does not say what a wildcard took. Right before an empty removal that is no
	// question, so orphans stay until then, and go last.
	empty := []stamp{{at: history.Never}}
	for _, p := range c.plan[c.n:] {
		empty = append(empty, stamp{at: p.out})
	}
	sortStamps(empty)
	for x := range c.n {
		if e := &c.elements[x]; e.orphan() {
			c.place(x, e.b, empty[stampsUpTo(empty, e.b)].at)
		} else {
			c.place(x, e.b, max(e.b, e.c))
		}
	}
	return c.held(func(x, y int32) int { return cmp.Compare(c.elements[x].d, c.elements[y].d) }, cmp.Compare)
}

// assignInOrder gives the k-th wildcard to the k-th orphan.
func (c *container) assignInOrder() {
	left := c.wildcards
	for x := int32(0); x < c.n && len(left) > 0; x++ {
		if e := &c.elements[x]; e.orphan() {
			c.assign(x, left[0])
			e.c, left = max(e.a, left[0].at), left[1:]
		}
	}
}

// placeEmpties puts each empty removal at its first instant that is in no core.
func (c *container) placeEmpties() Ruling {
	calls := make([]stamp, len(c.elements[c.n:]))
	for i, e := range c.elements[c.n:] {
		calls[i] = stamp{e.c, c.n + int32(i)}
	}
	sortStamps(calls)
	x, t := int32(0), -history.Never
	for _, call := range calls {
		for t = max(t, call.at); x < c.n && c.elements[x].b < t; x++ {
			t = max(t, c.elements[x].c)
		}
		if t > c.elements[call.of].d {
			return c.neverEmpty(call.of)
		}
		c.place(call.of, t, t)
	}
	return Ruling{Verdict: verdict.Held}
}

// neverEmpty names a shortest chain of cores that covers an empty removal.
func (c *container) neverEmpty(v int32) Ruling {
	var chain []int32
	var x, longest, orphan int32
	for t := c.elements[v].c; t <= c.elements[v].d; t = c.elements[longest].c {
		for ; x < c.n && c.elements[x].b < t; x++ {
			if c.elements[x].c > c.elements[longest].c {
				longest = x
			}
		}
		if chain = append(chain, longest); c.elements[longest].orphan() {
			orphan = longest
		}
	}
	return c.blocked(v, longest, "", append(chain, c.orphansBefore(orphan)...))
}

// orphansBefore returns the orphans among the first x elements.
func (c *container) orphansBefore(x int32) []int32 {
	var orphans []int32
	for y := range x {
		if c.elements[y].orphan() {
			orphans = append(orphans, y)
		}
	}
	return orphans
}
