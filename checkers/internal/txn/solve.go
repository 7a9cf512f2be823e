package txn

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Searches at levels that were not requested are bounded by work, so that their answers are the same on every
// machine.
const (
	solverWork = 1 << 24 // edges looked at, for all levels together: about a second
	solverTxns = 50_000  // beyond these that would be only a few rounds

	shortcutWork = 1 << 27 // for a level that would imply a requested one
	edgesPerWork = 1 << 14 // the unit of Budget.Work
)

// solve searches for orders of versions at the levels that inference leaves open, the strongest first.
func (a *analysis) solve() {
	var s *solver
	left := solverWork
	for t := serializable; t >= parallelSnapshot; t-- {
		for _, f := range [...]form{strict, session, plain} {
			switch l := (level{t, f}); {
			case a.failed != "" || a.refutes(l) || a.proved&l.bit() != 0:
			case a.limits.late():
			case a.exact(l):
				a.proved |= l.implied()
			case a.judged <= solverTxns:
				if s == nil {
					if s = newSolver(a); s.inferred == nil {
						return
					}
				}
				s.work, s.allowance = 0, left/2
				s.solve(l)
				left -= s.work
			}
		}
	}
}

// solveClaim searches again for a requested level that is still open. It tries stronger levels first, since
// they leave fewer orders. Only the budget limits the last search; the result says which part of it ran out.
func (a *analysis) solveClaim(l level) (why string) {
	last := level{max(l.tier, parallelSnapshot), l.form}
	var s *solver
	for _, target := range slices.Compact([]level{{serializable, strict}, {last.tier, strict}, last}) {
		if a.exact(l) || a.refutes(target) || a.failed != "" {
			continue
		}
		if s == nil {
			s = newSolver(a)
		}
		if s.inferred == nil {
			return a.failed
		}
		s.work, s.allowance = 0, math.MaxInt
		if target != last {
			s.allowance = shortcutWork + 32*len(s.inferred.edges)
		}
		if work := a.limits.Work; work > 0 && work < s.allowance/edgesPerWork {
			s.allowance = work * edgesPerWork
		}
		why = s.solve(target)
		a.solved += s.work
	}
	return why
}

// solver decides a level by trying the orders of versions that nothing shows.
//
// Each round guesses all of them from a topological order of the graph. If that closes no forbidden
// cycle, the level holds. Otherwise the guesses on a cycle become choices, and the latest choice that
// the cycle rests on is reversed for as long as the others stand. A cycle that rests on none refutes
// the level. This is dynamic backtracking (M. Ginsberg, JAIR 1, 1993), which is complete. It keeps
// the choices that a cycle has nothing to do with, so one round mends cycles all over the history.
type solver struct {
	*analysis
	inferred  *graph
	open      [][]int32            // by key: the versions to be ordered
	readersOf map[[2]int32][]int32 // by key and version

	tier            tier
	deps            labels // that the level may use, beside rw
	choices         []*choice
	chosen          map[pair]*choice
	clock           int
	work, allowance int
}

// pair is an order of two versions of a key.
type pair struct{ key, before, after int32 }

func (p pair) reversed() pair { return pair{p.key, p.after, p.before} }

// choice is a pair that was chosen freely, or forced by free choices.
type choice struct {
	pair
	when      int
	withdrawn bool
	restsOn   []*choice // free ones, the latest last; a free one rests on itself
	// Of a forced one: the cycle that the opposite would close, and the choices on it.
	cycle    []step
	premises []*choice
}

func (c *choice) stands() bool {
	return c != nil && !slices.ContainsFunc(c.restsOn, func(d *choice) bool { return d.withdrawn })
}

func newSolver(a *analysis) *solver {
	s := &solver{analysis: a, inferred: a.wholeGraph(), open: make([][]int32, a.keys.n), readersOf: make(map[[2]int32][]int32)}
	for t := range a.txns.n {
		for c, k := range a.of(t) {
			switch at := [2]int32{c.key, c.at}; {
			case c.kind == read && k.register:
				s.readersOf[at] = append(s.readersOf[at], t)
			case c.kind == write && a.installed(k, c.at) && (k.register || !k.version(c.at).seen):
				s.open[c.key] = append(s.open[c.key], c.at)
			}
		}
	}
	return s
}

// solve proves or refutes a level, or returns why it could not.
func (s *solver) solve(l level) (why string) {
	s.tier, s.deps = l.tier, dependencies(l.form, s.declared)
	s.choices, s.chosen = nil, make(map[pair]*choice)
	var pairs []pair
	for s.work+len(s.inferred.edges) < s.allowance {
		if why := s.limits.exceeded(s.bytes() + 3*s.inferred.bytes() + 160*len(s.chosen)); why != "" {
			return why
		}
		s.choices, pairs = slices.DeleteFunc(s.choices, func(c *choice) bool { return !c.stands() }), pairs[:0]
		for _, c := range s.choices {
			pairs = append(pairs, c.pair)
			s.work += len(c.restsOn)
		}
		g := s.graphWith(pairs)
		pairs = s.guess(g, pairs)
		cycles := s.cycles(g)
		if cycles == nil {
			cycles = s.cycles(s.graphWith(pairs))
		}
		if cycles == nil && s.work < s.allowance && !s.limits.late() {
			s.proved |= l.implied()
			return ""
		}
		for _, cycle := range cycles {
			if proof := s.mend(cycle, pairs); proof != nil {
				s.refute(l, proof)
				return ""
			}
		}
	}
	return outOfWork
}

// graphWith returns the level's part of the inferred graph, with one more junction for each pair.
func (s *solver) graphWith(pairs []pair) *graph {
	first := s.inferred.nodes()
	links := func(visit func(link)) {
		for v := range first {
			for _, e := range s.inferred.out(v) {
				if e.label() == rw || s.deps.has(e.label()) {
					visit(link{v, e.to(), e.label()})
				}
			}
		}
		for i, p := range pairs {
			junction, later := first+int32(i), s.writer(p.key, p.after)
			visit(link{s.writer(p.key, p.before), junction, ww})
			visit(link{junction, later, ww})
			for _, r := range s.readersOf[[2]int32{p.key, p.before}] {
				if r != later {
					visit(link{r, junction, rw})
				}
			}
		}
	}
	return build(s.txns.n, int(first)+len(pairs), links, func(edges int) bool {
		s.work += edges + int(first)
		return true
	})
}

// guess appends pairs that order all versions. They follow the edges of g, except rw edges on cycles.
func (s *solver) guess(g *graph, pairs []pair) []pair {
	coarse, cyclic := g.components(allLabels)
	fine := coarse
	if cyclic {
		fine, _ = g.components(s.deps)
	}
	for key := range s.keys.n {
		versions := s.open[key]
		slices.SortFunc(versions, func(v, w int32) int {
			t, u := s.writer(key, v), s.writer(key, w)
			return cmp.Or(cmp.Compare(coarse[t], coarse[u]), cmp.Compare(fine[t], fine[u]))
		})
		for i := 1; i < len(versions); i++ {
			pairs = append(pairs, pair{key, versions[i-1], versions[i]})
		}
	}
	return pairs
}

// cycles returns closed walks that the level forbids: at least one if there is any, unless the
// allowance or the time runs out. It uses up g.
func (s *solver) cycles(g *graph) (found [][]step) {
	enough := 4 * len(g.edges)
	p := pattern{first: allLabels, rest: allLabels}
	if g = g.core(); s.tier < serializable {
		g = g.nonadjacent()
	}
	if s.tier == parallelSnapshot {
		p.rest = s.deps
	}
	b := searcher{graph: g, pattern: &p, visits: make([]visit, g.nodes())}
	b.component, _ = g.components(p.first)
	b.rank, _ = g.components(p.rest)
	met := make([]bool, s.txns.n)
	for t := int32(0); t < g.txns && s.work+b.work < s.allowance && (found == nil || b.work < enough); t++ {
		if t%stride == 0 && s.limits.late() {
			break
		}
		if met[g.id(t)] {
			continue
		}
		if cycle := b.from(t, int(g.txns)); cycle != nil {
			found = append(found, cycle)
			for _, e := range cycle {
				met[e.from] = true
			}
		}
	}
	s.work += b.work
	return found
}

// mend reverses a choice that a cycle rests on. If there is none it returns the proof of that.
func (s *solver) mend(cycle []step, pairs []pair) (proof *choice) {
	var on []pair
	for _, e := range cycle {
		if i := e.last.from - s.inferred.nodes(); i >= 0 {
			on = append(on, pairs[i])
		}
	}
	if slices.ContainsFunc(on, func(p pair) bool { return s.chosen[p.reversed()].stands() }) {
		return nil // mended with another one
	}
	// The pair whose writers overlap most is the likeliest to be wrong, and so is chosen last.
	overlap := func(p pair) int64 {
		return s.txns.at(s.writer(p.key, p.before)).ret - s.txns.at(s.writer(p.key, p.after)).call
	}
	slices.SortStableFunc(on, func(p, q pair) int { return cmp.Compare(overlap(p), overlap(q)) })
	forced := &choice{cycle: cycle}
	for _, p := range on {
		c := s.chosen[p]
		if !c.stands() {
			c = &choice{pair: p}
			c.restsOn = []*choice{c}
			s.choose(c)
		}
		forced.premises, forced.restsOn = append(forced.premises, c), append(forced.restsOn, c.restsOn...)
	}
	if forced.restsOn == nil {
		return forced
	}
	s.work += len(forced.restsOn)
	slices.SortFunc(forced.restsOn, func(c, d *choice) int { return cmp.Compare(c.when, d.when) })
	free := slices.Compact(forced.restsOn)
	latest := free[len(free)-1]
	latest.withdrawn = true
	forced.pair, forced.restsOn = latest.reversed(), free[:len(free)-1]
	s.choose(forced)
	return nil
}

func (s *solver) choose(c *choice) {
	s.clock++
	c.when, s.chosen[c.pair], s.choices = s.clock, c, append(s.choices, c)
}

// refute makes a finding of all the cycles of a proof.
func (s *solver) refute(l level, proof *choice) {
	f := &finding{level: l, indirect: true, name: verdict.NoVersionOrder}
	var tried []string
	met := make(map[*choice]bool)
	for todo := []*choice{proof}; len(todo) > 0; todo = todo[1:] {
		for _, e := range todo[0].cycle {
			s.implicate(l, e.from)
			if f.txns = append(f.txns, e.from); e.last.from < s.inferred.nodes() {
				f.steps = append(f.steps, e)
			}
		}
		for _, c := range todo[0].premises {
			if !met[c] {
				met[c], todo = true, append(todo, c)
				f.txns = append(f.txns, s.writer(c.key, c.before))
				tried = append(tried, s.pairText(c.pair))
			}
		}
	}
	const most = 4 // pairs in a sentence
	slices.Sort(tried)
	if tried = slices.Compact(tried); len(tried) > most {
		tried = append(tried[:most], "of "+textfmt.Plural(len(tried)-most, "more pair"))
	}
	if tried == nil { // a G-single that the survey left undecided
		tried = []string{"of any two writes"}
	}
	f.evidence = "whichever came first " + textfmt.List(tried) + ", there is a cycle that the level forbids"
	s.findings = append(s.findings, f)
}

func (s *solver) pairText(p pair) string {
	t, u := s.writer(p.key, p.before), s.writer(p.key, p.after)
	return fmt.Sprintf("of %s and %s on %s", s.name(min(t, u)), s.name(max(t, u)), s.keyText(p.key))
}
