package linear

import (
	"cmp"
	"math"
	"slices"

	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// dive is a depth-first search for one order (Wing and Gong 1993, with Lowe's cache), which
// tries steps by the model's Rank, and else by their ends. With good ranks it never turns
// back, and takes O(n w log w) for n steps of which w are open at once; the sweep would keep
// every other order too.
//
// It only finds. That there is no order is always the sweep's word, so neither a rank nor a
// collision in the cache can decide anything.
type dive struct {
	*sweep
	rank []int64 // by step
	// The events of the steps that are not placed are a ring, whose head is len(events).
	prev, next []int32
	eventsOf   [][]int32 // by step
	owed       int       // steps that have to be placed, and are not
	placed     uint64    // a hash of those that are
	seen       map[uint64]struct{}
	scratch    []int32
	exhausted  bool // everything was tried
}

// move is a step that was placed: the choice-th of the candidates in a state.
type move struct{ step, state, choice int32 }

const heapPerVisit = 24 // bytes of dive.seen

func newDive(s *sweep) *dive {
	n := int32(len(s.events)) + 1
	d := &dive{sweep: s, rank: make([]int64, len(s.steps)), prev: make([]int32, n), next: make([]int32, n),
		eventsOf: make([][]int32, len(s.steps)), seen: make(map[uint64]struct{})}
	for i := range n {
		d.prev[i], d.next[i] = (i+n-1)%n, (i+1)%n
	}
	for i, e := range s.events {
		d.eventsOf[e.step] = append(d.eventsOf[e.step], int32(i))
	}
	for i := range s.steps {
		d.owed += len(d.eventsOf[i]) - 1
		d.rank[i] = math.MaxInt64
		if rank, ok := s.m.Rank(&s.steps[i]); ok {
			d.rank[i] = rank
		}
	}
	return d
}

// find looks for an order within so many moves, and within the budget.
func (d *dive) find(moves int) (order []int32, found bool) {
	var path []move
	for at := (move{state: begin}); d.owed > 0; moves-- {
		if moves <= 0 || d.budget.spend(0, 0, 0, d.space.size+heapPerVisit*uint64(len(d.seen))) != "" {
			return nil, false
		}
		if to := d.advance(&at); to != impossible {
			path, at = append(path, at), move{state: to}
			continue
		}
		if d.exhausted = len(path) == 0; d.exhausted {
			return nil, false
		}
		path, at = path[:len(path)-1], path[len(path)-1]
		d.restore(at.step)
		at.choice++
	}
	for _, m := range path {
		order = append(order, m.step)
	}
	return order, true
}

// advance places the next candidate that leads somewhere new, and returns that state.
func (d *dive) advance(at *move) int32 {
	for all := d.candidates(at.state); int(at.choice) < len(all); at.choice++ {
		at.step = all[at.choice]
		if at.choice > 0 && d.kind[all[at.choice-1]] == d.kind[at.step] {
			continue // one that ends earlier does the same
		}
		to := d.space.next(at.state, d.kind[at.step])
		if to == impossible || to == at.state && d.steps[at.step].End == history.Never {
			continue
		}
		visit := d.placed ^ stepHash(at.step) ^ gen.Derive(1, uint64(to))
		if _, seen := d.seen[visit]; !seen {
			d.seen[visit] = struct{}{}
			d.lift(at.step)
			return to
		}
	}
	return impossible
}

func stepHash(step int32) uint64 { return gen.Derive(0, uint64(step)) }

// candidates returns the steps that no other one has to precede, the likeliest first. One that
// observes the state is the only one that need be tried.
func (d *dive) candidates(state int32) []int32 {
	head := int32(len(d.events))
	d.scratch = d.scratch[:0]
	for e := d.next[head]; e != head && !d.events[e].ret; e = d.next[e] {
		step := d.events[e].step
		if k := d.kind[step]; d.looks[k] && d.steps[step].End != history.Never && d.space.next(state, k) == state {
			return append(d.scratch[:0], step)
		}
		d.scratch = append(d.scratch, step)
	}
	slices.SortFunc(d.scratch, func(a, b int32) int {
		return cmp.Or(cmp.Compare(d.rank[a], d.rank[b]), cmp.Compare(d.steps[a].End, d.steps[b].End), cmp.Compare(a, b))
	})
	return d.scratch
}

func (d *dive) lift(step int32) {
	for _, e := range d.eventsOf[step] {
		d.next[d.prev[e]], d.prev[d.next[e]] = d.next[e], d.prev[e]
	}
	d.owed -= len(d.eventsOf[step]) - 1
	d.placed ^= stepHash(step)
}

func (d *dive) restore(step int32) {
	for _, e := range slices.Backward(d.eventsOf[step]) {
		d.next[d.prev[e]], d.prev[d.next[e]] = e, e
	}
	d.owed += len(d.eventsOf[step]) - 1
	d.placed ^= stepHash(step)
}
