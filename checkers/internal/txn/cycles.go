package txn

import (
	"math"
	"slices"
)

// step is an edge between two transactions, which may lead through junctions.
type step struct {
	from int32
	kind label // by which it leaves from
	last link  // by which it arrives
}

// search looks for a shortest cycle of a pattern, and implicates the transactions on such cycles.
//
// For all patterns but G-single the components decide, in linear time: the first search from an
// edge within one succeeds. G-single takes a search from each transaction, O(nm) at worst; none
// leaves the stretch of a topological order that its rw edges span, which is short unless reads
// are very stale. After work linear in the graph it settles for the best cycle so far, and if it
// has none goes on only if it must decide.
func (a *analysis) search(p *pattern, mustDecide bool) {
	if p.decided = p.indirect && a.refutes(p.level); p.decided {
		return
	}
	g := a.core
	if p.nonadjacent {
		g = a.nonadjacent
	}
	component, cyclic := g.components(p.first | p.rest)
	if !cyclic {
		p.decided = true
		return
	}
	s := searcher{graph: g, pattern: p, component: component, rank: component, visits: make([]visit, g.nodes())}
	single := p.first&p.rest == 0
	if single {
		s.rank, _ = g.components(p.rest)
	}
	var best []step
	allowance, limit := 1<<20+16*len(g.edges), math.MaxInt
	t := int32(0)
	for ; t < g.txns && limit >= 2; t++ {
		if s.work > allowance && (best != nil || !mustDecide || a.limits.late()) {
			break
		}
		cycle := simple(s.from(t, limit))
		for _, e := range cycle {
			a.implicate(p.level, e.from)
		}
		if cycle != nil && !single {
			limit = len(cycle) - 1
		}
		if cycle = shortcut(cycle); cycle != nil && (best == nil || len(cycle) < len(best)) {
			best = cycle
		}
	}
	if p.decided = best != nil || t == g.txns; best == nil {
		return
	}
	a.findings = append(a.findings, &finding{level: p.level, indirect: p.indirect, steps: best})
	for t := range g.txns {
		if !single && g.onCycle(t, p.rest, component) {
			a.implicate(p.level, g.id(t))
		}
	}
}

// searcher does breadth-first searches in which junctions add nothing to the length.
type searcher struct {
	*graph
	*pattern
	component []int32
	rank      []int32 // does not fall along the edges of pattern.rest
	visits    []visit
	queue     []int32
	stack     []int32
	work      int // edges looked at
}

type visit struct {
	search int32 // its source + 1
	back   edge
}

// from returns a shortest cycle that begins at source and has at most limit steps, or nil.
func (s *searcher) from(source int32, limit int) []step {
	s.queue = append(s.queue[:0], source)
	for head, length := 0, 1; head < len(s.queue) && length <= limit; length++ {
		for end := len(s.queue); head < end; head++ {
			if s.expand(s.queue[head], source) {
				return s.trace(source)
			}
		}
	}
	return nil
}

// expand queues the transactions that are one step from t, and reports whether source is one.
func (s *searcher) expand(t, source int32) bool {
	s.stack = append(s.stack[:0], t)
	for n := 0; n >= 0; n = len(s.stack) - 1 {
		u, use := s.stack[n], s.rest
		s.stack = s.stack[:n]
		if u == source {
			use = s.first
		}
		for _, e := range s.out(u) {
			s.work++
			v := e.to()
			if !use.has(e.label()) || s.component[v] != s.component[source] || s.rank[v] > s.rank[source] || s.visits[v].search == source+1 {
				continue
			}
			s.visits[v] = visit{source + 1, edgeTo(u, e.label())}
			switch {
			case v == source:
				return true
			case v < s.txns:
				s.queue = append(s.queue, v)
			default:
				s.stack = append(s.stack, v)
			}
		}
	}
	return false
}

func (s *searcher) trace(source int32) (cycle []step) {
	for v := source; v != source || cycle == nil; {
		back := s.visits[v].back
		last := link{s.id(back.to()), s.id(v), back.label()}
		for back.to() >= s.txns {
			back = s.visits[back.to()].back
		}
		v = back.to()
		cycle = append(cycle, step{s.id(v), back.label(), last})
	}
	slices.Reverse(cycle)
	return cycle
}

// simple returns a cycle within a closed walk. A transaction that occurs twice cuts the walk in
// two, and if the walk had no adjacent rw edges, then one of the two has none.
func simple(walk []step) []step {
	if len(walk) < 4 {
		return walk
	}
	at := make(map[int32]int)
	for j, e := range walk {
		i, twice := at[e.from]
		switch {
		case !twice:
			at[e.from] = j
		case walk[i].kind == rw && walk[j-1].kind == rw:
			return simple(slices.Concat(walk[:i], walk[j:]))
		default:
			return walk[i:j]
		}
	}
	return walk
}

// shortcut makes one step of consecutive steps of a process.
func shortcut(cycle []step) (short []step) {
	for _, e := range cycle {
		if n := len(short) - 1; n >= 0 && e.kind == process && short[n].kind == process {
			short[n].last = e.last
		} else {
			short = append(short, e)
		}
	}
	return short
}
