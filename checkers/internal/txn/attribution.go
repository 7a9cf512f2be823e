package txn

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
)

// attribution decides a level by searching for the writes that ambiguous reads observed.
//
// A trial analyses the history under some of the present choices, without the other ambiguous reads. More
// choices only add anomalies, so a broken trial can be reduced to a minimal conflict. The search branches only
// on the reads of a conflict, remembers it, and skips the decisions that it does not involve.
type attribution struct {
	*analysis
	from       rewriter
	level      level
	all, reads []*ambiguity // reads has an entry for each call of a picker
	snapshots  bool         // guess that transactions read when they begin, rather than when they end
	conflicts  []*conflict
	work, size int
	why        string // the search cannot decide
}

// conflict is a set of choices that breaks the level.
type conflict struct {
	choices map[*ambiguity]int32
	example verdict.Anomaly
	ops     []int
	tried   *ambiguity // all its candidates fail, if the conflict was derived from others
}

// attribute decides a level of a history with ambiguous reads, or returns why it could not.
func (a *analysis) attribute(l level) (why string) {
	if a.refutes(l) || a.attributed&l.bit() != 0 {
		return ""
	}
	dirty := l.tier == readUncommitted
	from := rewriter{index: a.whole, dirty: dirty, repeats: a.whole.repeats(dirty)}
	s := &attribution{analysis: a, level: l, from: from}
	s.findAmbiguities()
	s.size = 2*a.bytes() + 72*len(s.all) + 8*len(s.reads)
	var c *conflict
	if !s.guess(l.tier == serializable) && !s.guess(l.tier != serializable) {
		c = s.search()
	}
	switch {
	case s.why != "":
	case c == nil:
		a.attributed |= l.implied()
		a.proved |= l.implied()
	default:
		s.refute(c)
	}
	return s.why
}

// guess chooses the likeliest source of every read, and reports whether that ends the search.
func (s *attribution) guess(snapshots bool) bool {
	const nearest = 16
	s.snapshots = snapshots
	for i := 0; i < len(s.all) && !s.limits.late(); i++ {
		m := s.all[i]
		found := s.candidates(m, nearest)
		m.version, m.fixed = found[0].version, len(found) == 1
	}
	return s.try(s.all) == nil
}

// try returns the analysis under some of the choices if it refutes the level, and otherwise nil.
func (s *attribution) try(chosen []*ambiguity) *analysis {
	s.work += 1 + int(s.txns.n)/16
	if s.limits.Work > 0 && s.work > s.limits.Work {
		s.why = outOfWork
	}
	s.why = cmp.Or(s.why, s.limits.exceeded(s.size))
	if s.why != "" {
		return nil
	}
	for _, m := range s.all {
		m.active = false
	}
	for _, m := range chosen {
		m.active = true
	}
	next := -1
	x := s.from.rewrite(func(int32, *repeat) (int32, bool) {
		next++
		return s.reads[next].version, s.reads[next].active
	}, s.limits)
	trial := analyze(x, s.names, s.numbers, s.limits)
	trial.replayed = true
	why := trial.decide(s.level)
	s.work += trial.solved / edgesPerWork
	if trial.refutes(s.level) {
		return trial
	}
	s.why = why
	if why == "" && len(chosen) == len(s.all) && !trial.exact(s.level) {
		s.why = "no anomaly was found, but one may exist " + trial.blindSpot()
	}
	return nil
}

// search returns a conflict among the fixed choices. It returns nil if the level holds, or s.why is set.
func (s *attribution) search() *conflict {
	c := s.knownConflict()
	if c == nil {
		c = s.newConflict()
	}
	for _, m := range s.all {
		if c != nil && !m.fixed && c.has(m) {
			return s.branch(m)
		}
	}
	return c
}

func (c *conflict) has(m *ambiguity) bool {
	_, ok := c.choices[m]
	return ok
}

// branch is search for each candidate of a read in turn. Its conflict does not involve that read.
func (s *attribution) branch(m *ambiguity) *conflict {
	was := m.version
	m.fixed = true
	defer func() { m.fixed = false }()
	all := &conflict{choices: make(map[*ambiguity]int32), tried: m}
	candidates := s.candidates(m, math.MaxInt)
	i := slices.IndexFunc(candidates, func(v source) bool { return v.version == was })
	candidates[0], candidates[i] = candidates[i], candidates[0]
	for i, v := range candidates {
		m.version = v.version
		c := s.search()
		if c == nil || !c.has(m) {
			return c
		}
		if i == 0 {
			all.example = c.example
		}
		maps.Copy(all.choices, c.choices)
		all.ops = view.Sorted(append(all.ops, c.ops...)...)
	}
	m.version = was
	delete(all.choices, m)
	return s.learn(all)
}

func (s *attribution) learn(c *conflict) *conflict {
	s.conflicts = append(s.conflicts, c)
	s.size += 1024 + 32*len(c.choices) + 8*len(c.ops)
	s.why = cmp.Or(s.why, s.limits.exceeded(s.size))
	if s.why != "" {
		return nil
	}
	return c
}

// knownConflict returns the learned conflict among the present choices that leaves the fewest open, if any.
func (s *attribution) knownConflict() (best *conflict) {
	fewest := math.MaxInt
conflicts:
	for _, c := range s.conflicts {
		open := 0
		for m, version := range c.choices {
			if m.version != version {
				continue conflicts
			}
			if !m.fixed {
				open++
			}
		}
		if open < fewest {
			best, fewest = c, open
		}
	}
	return best
}

// newConflict returns a minimal conflict among the present choices, preferably among the fixed ones.
func (s *attribution) newConflict() *conflict {
	rest := slices.DeleteFunc(slices.Clone(s.all), func(m *ambiguity) bool { return !m.fixed })
	trial := s.try(rest)
	if trial == nil {
		rest, trial = s.all, s.try(s.all)
	}
	if trial == nil {
		return nil
	}
	var needed []*ambiguity
	suffices := func(more []*ambiguity) bool {
		smaller := s.try(slices.Concat(needed, more))
		trial = cmp.Or(smaller, trial)
		return smaller != nil
	}
	ops := trial.anomalies(s.level)[0].Ops
	named := slices.DeleteFunc(slices.Clone(rest), func(m *ambiguity) bool {
		return !slices.Contains(ops, s.number(m.reader))
	})
	if suffices(named) {
		rest = named
	}
	for len(rest) > 0 {
		n := sort.Search(len(rest), func(n int) bool { return suffices(rest[:n]) })
		if n == 0 {
			break
		}
		needed, rest = append(needed, rest[n-1]), rest[:n-1]
	}
	c := &conflict{choices: make(map[*ambiguity]int32), example: trial.anomalies(s.level)[0]}
	c.ops = slices.Clone(c.example.Ops)
	for _, m := range needed {
		c.choices[m] = m.version
		for _, v := range append([]source{{txn: m.reader}, {txn: m.overwriter}}, m.sources...) {
			if v.txn != nobody {
				c.ops = append(c.ops, s.number(v.txn))
			}
		}
	}
	return s.learn(c)
}

// refute makes a finding of a conflict that no choice avoids.
func (s *attribution) refute(c *conflict) {
	found, m := c.example, c.tried
	if m != nil {
		found = verdict.Anomaly{Name: verdict.NoVersionOrder, Evidence: fmt.Sprintf(
			"%s read %s from %s, and each possible source of that value leads to an anomaly, such as %s: %s",
			s.name(m.reader), s.names.ValueText(s.from.value(m.key, m.version)), s.keyText(m.key),
			found.Name, found.Evidence)}
	}
	ops := view.Sorted(c.ops...)
	found.Ops = slices.Clone(ops)
	involved := func(v source) bool { return slices.Contains(ops, s.number(v.txn)) }
	for at, r := range s.from.repeats { // a projection keeps an element only with all its writers
		if !s.from.keys.at(at.Key).register && slices.ContainsFunc(r.sources, involved) {
			for _, v := range r.sources {
				found.Ops = append(found.Ops, s.number(v.txn))
			}
		}
	}
	found.Ops = view.Sorted(found.Ops...)
	first := c.example.Ops[0]
	if s.numbers != nil {
		first = slices.Index(s.numbers, first)
	}
	s.implicate(s.level, int32(first))
	s.findings = append(s.findings, &finding{level: s.level, indirect: true, name: found.Name, told: &found})
}
