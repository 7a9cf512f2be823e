package monitor

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// A priority queue gives its least element. An empty removal is an element greater than all.
// With distinct values the monitor is exact but for the case that [pool] names. It takes
// O(n log n); besides, each removal looks through the orphans of those that it overlaps, once
// and again for each wildcard that it waits for.
//
// A complete history is linearizable iff each removal has an instant in [c, d] that is in the
// core of no smaller element. That is necessary. It is enough: remove each element at the first
// such instant t, and insert it at min(b, t). Beyond its core it is there in [c, t) only, which
// smaller cores cover anyway, so no removal meets a smaller element.
//
// With orphans, a removal at t also needs a wildcard called by t for each smaller orphan with
// b < t. Those only become more as t grows. So each removal, by d, takes the first instant at
// which there are enough wildcards: the orphans that it spends them on are gone by d in every
// linearization. For later removals such an orphan has a core up to the call of its wildcard,
// which may be exchanged for an earlier one; in the lenient pass up to the earliest that was
// free, before which no linearization has one for it.
var priorityQueue = discipline{insert: history.Enqueue, remove: history.Dequeue, numbers: true, decide: bothPasses(priorityPass)}

// rank is ordered as the values are, and leaves noKey to empty removals.
func (e *element) rank() int64 {
	if e.insertion == none {
		return noKey
	}
	return int64(e.value) - 1
}

// skyline is the least element that is certainly there, at each instant at which a removal
// can first become possible.
type skyline struct {
	instants []stamp // calls of removals, with their elements or none
	start    []int32 // by element: the instant of its c
	least    minTree // by instant: ^rank, so that instants with nothing small are found
}

// newSkyline has an instant for each wildcard, each removal and the given orphans. Orphans
// without a wildcard are not in it.
func newSkyline(c *container, orphans []int32) skyline {
	s := skyline{instants: make([]stamp, 0, len(c.elements)+len(c.wildcards)), start: make([]int32, len(c.elements))}
	for _, w := range c.wildcards {
		s.instants = append(s.instants, stamp{w.at, none})
	}
	for _, x := range orphans {
		s.instants = append(s.instants, stamp{c.elements[x].c, x})
	}
	for _, due := range c.deadlines {
		s.instants = append(s.instants, stamp{c.elements[due.of].c, due.of})
	}
	sortStamps(s.instants)
	there := newMinTree(int(c.n), func(int) int64 { return noKey })
	var come, gone int32
	s.least = newMinTree(len(s.instants), func(i int) int64 {
		t := s.instants[i].at
		for ; come < c.n && c.elements[come].b < t; come++ {
			if e := &c.elements[come]; t < e.c && e.c != history.Never {
				there.set(come, e.rank())
			}
		}
		for ; int(gone) < len(s.instants) && s.instants[gone].at == t; gone++ {
			if x := s.instants[gone].of; x != none {
				s.start[x] = gone
				there.set(min(x, c.n), noKey) // place n stands for the empty removals
			}
		}
		return ^there.least()
	})
	return s
}

// clearing returns the first instant from one on at which nothing smaller than e is certainly
// there, and its time: Never if there is none.
func (s *skyline) clearing(e *element, from int32) (int32, int64) {
	end := int32(len(s.instants))
	if i := s.least.first(from, end, ^e.rank()); i < end {
		return i, s.instants[i].at
	}
	return end, history.Never
}

// draining is one pass over the history of a priority queue.
type draining struct {
	*container
	skyline
	pool
	orphans []int32
	waiting minTree // by orphan: its rank, until it has a wildcard
	grants  []grant
	needy   []int32 // the orphans without a wildcard in the way of the current removal
}

// grant is a wildcard that took an orphan out of the way of an element.
type grant struct {
	wildcard        stamp
	orphan, element int32
}

func priorityPass(c *container) pass {
	sky, orphans := newSkyline(c, nil), c.orphansBefore(c.n)
	return func(p pool) Ruling {
		q := &draining{container: c, skyline: sky, pool: p, orphans: orphans}
		q.waiting = newMinTree(len(orphans), func(k int) int64 { return c.elements[orphans[k]].rank() })
		for _, due := range c.deadlines {
			if q.advance(due.at); !q.remove(due.of) {
				return q.neverLeast(due.of)
			}
		}
		if c.plan != nil {
			q.placeAll()
		}
		return c.held(func(x, y int32) int { return cmp.Compare(c.elements[x].value, c.elements[y].value) }, cmp.Compare)
	}
}

// remove reports whether it has found an instant for the removal of v.
func (q *draining) remove(v int32) bool {
	e, end := &q.elements[v], int32(len(q.orphans))
	q.needy = q.needy[:0]
	k := q.waiting.first(0, end, e.rank()-1)
	for i, t := q.clearing(e, q.start[v]); t <= e.d; {
		for ; k < end && q.elements[q.orphans[k]].b < t; k = q.waiting.first(k+1, end, e.rank()-1) {
			q.needy = append(q.needy, q.orphans[k])
			q.waiting.set(k, noKey)
		}
		late := q.grantedAfter(e, t)
		if n := len(q.needy) + len(late); n == 0 || q.ready(n) <= t {
			q.spend(v, t, late)
			return true
		}
		next := stampsUpTo(q.wildcards, t)
		if next == len(q.wildcards) {
			break
		}
		i, t = q.clearing(e, i+int32(stampsUpTo(q.instants[i:], q.wildcards[next].at-1)))
	}
	return false
}

// grantedAfter returns the grants to orphans that are still in the way of e at t.
func (q *draining) grantedAfter(e *element, t int64) []*grant {
	var late []*grant
	for i := len(q.grants) - 1; i >= 0 && q.elements[q.grants[i].element].d > t; i-- {
		g := &q.grants[i]
		if x := &q.elements[g.orphan]; x.b < t && t < g.wildcard.at && x.rank() < e.rank() {
			late = append(late, g)
		}
	}
	return late
}

// spend takes the orphans out of the way of v at t. In the lenient pass none is late, since no
// free wildcard is earlier than a granted one.
func (q *draining) spend(v int32, t int64, late []*grant) {
	for _, g := range late {
		q.refund(g.wildcard)
		g.wildcard = q.take(t)
	}
	for _, x := range q.needy {
		earliest := q.ready(1)
		w := q.take(t)
		if q.lenient {
			w.at = earliest
		}
		q.grants = append(q.grants, grant{w, x, v})
	}
}

// placeAll completes the history by the grants, and places it as a complete one.
func (q *draining) placeAll() {
	for _, g := range q.grants {
		e := &q.elements[g.orphan]
		e.c = max(e.a, g.wildcard.at)
		q.assign(g.orphan, g.wildcard)
	}
	sky := newSkyline(q.container, q.orphans)
	for x := range q.elements {
		e := &q.elements[x]
		_, t := sky.clearing(e, sky.start[x])
		q.place(int32(x), min(e.b, t), t)
	}
}

// neverLeast names the cores that cover the removal of v and, if those leave a gap, all that
// wildcards were spent on.
func (q *draining) neverLeast(v int32) Ruling {
	e := &q.elements[v]
	removals, others := []int32{v}, q.needy
	if _, t := q.clearing(e, q.start[v]); t <= e.d {
		for _, g := range q.grants {
			removals, others = append(removals, g.element), append(others, g.orphan)
		}
	}
	others = slices.Concat(others, removals, q.covering(slices.Compact(slices.Clone(removals))))
	last, b := none, int64(view.Beginning)
	for _, x := range others {
		if o := &q.elements[x]; o.rank() < e.rank() && b < o.b && o.b < e.d && o.c > e.c {
			last, b = x, o.b
		}
	}
	return q.blocked(v, last, "did not remove the minimum, because a smaller value was present for its whole duration", others)
}

// covering returns the elements of the skyline that are in the way of some removals.
func (q *draining) covering(removals []int32) []int32 {
	ranks := make(map[int64]bool)
	for _, v := range removals {
		e := &q.elements[v]
		for i := q.start[v]; int(i) < len(q.instants) && q.instants[i].at <= e.d; i++ {
			if rank := ^q.least.key(i); rank < e.rank() {
				ranks[rank] = true
			}
		}
	}
	var all []int32
	for x := range q.n {
		if ranks[q.elements[x].rank()] {
			all = append(all, x)
		}
	}
	return all
}
