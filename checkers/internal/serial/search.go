package serial

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers/verdict"
)

// search sorts the graph topologically, depth first. A transaction waits for those before it,
// and for the readers of each version that it would replace. If waits form a cycle, then in every
// serial order one of its transactions that wait for readers stands before the version that these
// saw: otherwise each of the waits would be a precedence. The search tries each of these as
// one more edge, and so finds an order if there is one.
type search struct {
	*graph
	budget   verdict.Budget
	began    time.Time
	work     int
	byReturn []int
}

// wait is a node that is about to be placed.
type wait struct {
	node   int
	before int // how many of those before it are placed
	writer int // of the version for whose readers it waits; else initial
}

func (s *search) order() ([]int, error) {
	for i := range s.h.Ops {
		if s.nodes[i].happened {
			s.byReturn = append(s.byReturn, i)
		}
	}
	slices.SortStableFunc(s.byReturn, func(a, b int) int { return cmp.Compare(s.h.Ops[a].Return, s.h.Ops[b].Return) })
	order, _, err := s.branch(nil)
	return order, err
}

// branch looks for an order, given the edges that were guessed so far. Without one, blamed are
// the guesses that rule it out: the search jumps back over all others.
func (s *search) branch(guesses []edge) (order []int, blamed []edge, err error) {
	if s.work++; s.budget.Work > 0 && s.work > s.budget.Work {
		return nil, nil, errors.New("the search reached its step limit")
	}
	if s.budget.Time > 0 && time.Since(s.began) > s.budget.Time {
		return nil, nil, errors.New("the time budget ran out")
	}
	order, cycle := s.sort()
	if cycle == nil {
		return order, nil, nil
	}
	for i, w := range cycle {
		if e := (edge{cycle[(i+1)%len(cycle)].node, w.node}); slices.Contains(guesses, e) {
			blamed = append(blamed, e)
		}
	}
	for _, w := range s.likeliest(cycle) {
		guess, before := edge{w.node, w.writer}, s.nodes[w.writer].before
		s.edge(guess.from, guess.to)
		order, why, err := s.branch(append(guesses, guess))
		s.nodes[w.writer].before = before
		if err != errNoOrder || !slices.Contains(why, guess) {
			return order, why, err
		}
		blamed = append(blamed, slices.DeleteFunc(why, func(e edge) bool { return e == guess || slices.Contains(blamed, e) })...)
	}
	return nil, blamed, errNoOrder
}

// likeliest returns the waits of a cycle that are for readers, those first whose transaction was
// called soonest after the writer of the version had returned.
func (s *search) likeliest(cycle []wait) []wait {
	gap := func(w wait) int64 { return s.h.Ops[w.node].Call - s.h.Ops[w.writer].Return }
	cycle = slices.DeleteFunc(cycle, func(w wait) bool { return w.writer == initial })
	slices.SortStableFunc(cycle, func(a, b wait) int { return cmp.Compare(gap(a), gap(b)) })
	return cycle
}

type edge struct{ from, to int }

// pass is one attempt to sort.
type pass struct {
	*graph
	placed, waiting []bool
	writer          []int // by key: of its present version
	read            []int // by key: so many of that version's first readers are placed
}

// sort returns an order, or a cycle in which each waits for the next.
func (s *search) sort() (order []int, cycle []wait) {
	p := pass{s.graph, make([]bool, len(s.nodes)), make([]bool, len(s.nodes)), slices.Repeat([]int{initial}, len(s.h.Keys)), make([]int, len(s.h.Keys))}
	var stack []wait
	for _, root := range s.byReturn {
		if !p.placed[root] {
			stack = append(stack, wait{node: root})
		}
		for len(stack) > 0 {
			w := &stack[len(stack)-1]
			p.waiting[w.node] = true
			switch other, waits := p.awaited(w); {
			case !waits:
				p.place(w.node)
				order, stack = append(order, w.node), stack[:len(stack)-1]
			case p.waiting[other]:
				return nil, stack[slices.IndexFunc(stack, func(w wait) bool { return w.node == other }):]
			default:
				stack = append(stack, wait{node: other})
			}
		}
	}
	return slices.DeleteFunc(order, func(node int) bool { return node >= len(s.h.Ops) }), nil
}

// awaited returns a node that has to be placed first, if there is one.
func (p *pass) awaited(w *wait) (other int, waits bool) {
	n := &p.nodes[w.node]
	for w.writer = initial; w.before < len(n.before); w.before++ {
		if other := n.before[w.before]; !p.placed[other] {
			return other, true
		}
	}
	for _, key := range n.keys {
		readers := p.readers[version{key, p.writer[key]}]
		for p.read[key] < len(readers) && p.placed[readers[p.read[key]]] {
			p.read[key]++
		}
		for _, r := range readers[p.read[key]:] {
			if !p.placed[r] && r != w.node {
				w.writer = p.writer[key]
				return r, true
			}
		}
	}
	return 0, false
}

func (p *pass) place(node int) {
	p.placed[node] = true
	for _, key := range p.nodes[node].keys {
		p.writer[key], p.read[key] = node, 0
	}
}
