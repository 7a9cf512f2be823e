package monitor

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
)

// A stack gives its newest element: of two lifetimes, from push to pop, one is within the
// other or they are disjoint. An empty pop is an element that was pushed before everything.
// With distinct values the monitor is exact but for the case that [pool] names. It takes
// O(n log n), and for each orphan a step for each wildcard called during the pop that it blocks.
//
// Take the element v with the least d, and let t = v.c. An x with x.a > v.b and x.b < t is
// pushed while v is there, so it is above v and goes first: raise t to x.c, or for an orphan
// until a wildcard is free, and repeat. If t passes v.d there is no linearization. Otherwise
// delete v and those above it, and lower every other b in (v.b, t) to v.b. The rest is
// linearizable iff the history is:
//
//   - Given a linearization of the rest, put off to t all that it does in (v.b, t), where no
//     b or d is left. In the gap push v and those above it, each at its b, and pop them at t.
//   - In a linearization of the history v is pushed by v.b and popped at some q in [t, v.d]. No
//     d is less than q, so all that lives within v can be popped at q instead, in whatever
//     order its pushes require. Those whose b is lowered can therefore be pushed at v.b,
//     unless they are pushed before v already. Then project.
var stack = discipline{insert: history.Push, remove: history.Pop, decide: bothPasses(stackPass)}

// unstacking is one pass over a stack's history. Elements that share a lowered b are a run,
// whose first element had that b from the start. Run n is that of the empty pops, and n also
// ends the list of runs.
type unstacking struct {
	*container
	pool
	calls        minTree // ^a of the elements that are not deleted, so that late calls are small
	parent, next []int32 // a union-find forest of the runs, and their list
	above        []stamp // the current element and those above it, with their b
	trail        *trail  // nil in the strict pass, whose failure proves nothing
}

func stackPass(c *container) pass {
	return func(p pool) Ruling {
		s := &unstacking{container: c, pool: p, parent: make([]int32, c.n+1), next: make([]int32, c.n+1)}
		s.calls = newMinTree(int(c.n), func(x int) int64 { return ^c.elements[x].a })
		for x := range c.n {
			s.parent[x], s.next[x] = x, x+1
		}
		s.parent[c.n] = c.n
		if p.lenient {
			s.trail = newTrail(len(c.elements))
		}
		return s.run()
	}
}

func (s *unstacking) run() Ruling {
	for _, due := range s.deadlines {
		if due.of < s.n && s.calls.key(due.of) == noKey {
			continue
		}
		s.advance(due.at)
		if x := s.pop(due.of); x != none {
			return s.blocked(due.of, x, "popped a value from below one that must have been pushed later", s.trail.behind(due.of))
		}
	}
	for x := range s.n {
		if s.calls.key(x) != noKey {
			s.place(x, s.elements[s.runOf(x)].b, history.Never)
		}
	}
	return s.held(
		func(x, y int32) int { return cmp.Or(cmp.Compare(s.plan[y].in, s.plan[x].in), cmp.Compare(y, x)) },
		func(x, y int32) int { return cmp.Or(cmp.Compare(s.plan[y].out, s.plan[x].out), cmp.Compare(x, y)) })
}

func (s *unstacking) runOf(x int32) int32 {
	for x = min(x, s.n); s.parent[x] != x; x = s.parent[x] {
		s.parent[x] = s.parent[s.parent[x]]
	}
	return x
}

// pop deletes v and what is above it. It returns the element that cannot go in time, or none.
func (s *unstacking) pop(v int32) int32 {
	own := s.runOf(v)
	b, t, d := s.elements[own].b, s.elements[v].c, s.elements[v].d
	s.above = append(s.above[:0], stamp{b, v})
	run, orphans := s.next[own], 0
	for ; run < s.n && s.elements[run].b < t; run = s.next[run] {
		end := s.next[run]
		for x := s.calls.first(run, end, ^b-1); x < end; x = s.calls.first(x+1, end, ^b-1) {
			s.above = append(s.above, stamp{s.elements[run].b, x})
			gone := s.elements[x].c
			if s.elements[x].orphan() {
				orphans++
				gone = s.ready(orphans)
				s.trail.spends(v, x, gone > t)
			} else if gone > t {
				s.trail.waits(v, x)
			}
			if t = max(t, gone); t > d {
				return x
			}
		}
		s.parent[run] = own
		s.trail.lowers(v, run)
	}
	// Until the next b nothing more comes above v. Neither that b nor d lies within a lifetime
	// that was placed before, so what is popped then never has to be put off.
	if s.next[own] = run; run < s.n {
		d = min(d, s.elements[run].b)
	}
	s.deleteAbove(d)
	return none
}

func (s *unstacking) deleteAbove(t int64) {
	for _, x := range s.above {
		s.place(x.of, x.at, t)
		if x.of < s.n {
			s.calls.set(x.of, noKey)
		}
		if s.elements[x.of].orphan() {
			s.assign(x.of, s.take(t))
		}
	}
}

// trail records which elements each step of a pass rests on. A nil trail records nothing.
type trail struct {
	lowered  []int32 // by the first element of a run: the one whose pop lowered its b
	waited   []int32 // lists, each from an element through those that its pop waited for
	short    []bool  // it waited for a wildcard, which is the doing of all spenders
	spenders []int32 // the orphans that were deleted, and for whom
}

func newTrail(n int) *trail {
	return &trail{lowered: slices.Repeat([]int32{none}, n), waited: slices.Repeat([]int32{none}, n), short: make([]bool, n)}
}

func (t *trail) lowers(v, run int32) {
	if t != nil {
		t.lowered[run] = v
	}
}

func (t *trail) waits(v, x int32) {
	if t != nil {
		t.waited[v], t.waited[x] = x, t.waited[v]
	}
}

func (t *trail) spends(v, orphan int32, waits bool) {
	if t != nil {
		t.spenders, t.short[v] = append(t.spenders, v, orphan), t.short[v] || waits
	}
}

// behind returns all that the pop of v rests on.
func (t *trail) behind(v int32) []int32 {
	if t == nil {
		return nil
	}
	var all []int32
	seen := make([]bool, len(t.short))
	for todo := []int32{v}; len(todo) > 0; todo = todo[1:] {
		x := todo[0]
		if x == none || seen[x] {
			continue
		}
		seen[x], all, todo = true, append(all, x), append(todo, t.lowered[x], t.waited[x])
		if t.short[x] {
			todo, t.spenders = append(todo, t.spenders...), nil
		}
	}
	return all
}
