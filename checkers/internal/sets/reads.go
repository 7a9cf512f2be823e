package sets

import (
	"fmt"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Findings are what a rule found in the reads of one key. The slices have an entry for each successful read.
type Findings struct {
	// Checked marks the reads for which some result would have broken the rule, and Wrong those that did break it.
	Checked, Wrong []bool
	// Ages says for how many nanoseconds each read had been out of date. Only [Checker.Staleness] measures it.
	Ages []int64

	// Code, Ops and Why describe the first wrong read.
	Code code.Code
	Ops  []int
	Why  string

	first int // its place
}

// examine applies a rule to each element of a key.
func (c *Checker) examine(k view.KeyView, rule func(*element, *Findings)) *Findings {
	s := setOf(c.h, k)
	n := len(s.reads)
	f := &Findings{Checked: make([]bool, n), Wrong: make([]bool, n), Ages: make([]int64, n), first: n}
	for _, e := range s.elements {
		rule(e, f)
	}
	return f
}

// forbid records that a read must not show a state. It calls describe if the read is the first that does.
func (f *Findings) forbid(seen observation, forbidden state, anomaly code.Code, describe func() ([]int, string)) {
	f.Checked[seen.place] = true
	if seen.state != forbidden {
		return
	}

	f.Wrong[seen.place] = true
	if seen.place < f.first {
		f.first, f.Code = seen.place, anomaly
		f.Ops, f.Why = describe()
	}
}

// contradiction describes a read that ignores a replacement.
func (e *element) contradiction(seen observation, r replacement) ([]int, string) {
	why := fmt.Sprintf("%s %s %s after %s", e.describe(seen.read), verbs[seen.state], e.name(), e.describe(r.by))
	if r.observer != none {
		why += ", which " + e.describe(r.observer) + " had observed"
	}
	return r.ops(seen.read), why
}

var verbs = [...]string{absent: "lacks", present: "includes"}

// Staleness finds the reads that ignore an update which had returned more than the assumed lag before they began.
func (c *Checker) Staleness(k view.KeyView) *Findings {
	return c.examine(k, func(e *element, f *Findings) {
		c.trace(e, nil)
		obsolete := [...][]replacement{absent: c.presences(e), present: c.absences(e, nil)}
		for seen := range e.observations {
			call := e.op(seen.read).Call
			for _, s := range [...]state{absent, present} {
				r := &obsolete[s][len(e.sources(seen.read, s))]
				if r.since >= call {
					continue
				}
				if s == seen.state {
					age := c.h.RecordedTime(call) - c.h.RecordedTime(r.since)
					f.Ages[seen.place] = max(f.Ages[seen.place], age)
				}
				if c.elapsed(r.since, call) {
					f.forbid(seen, s, code.StaleRead, func() ([]int, string) { return e.contradiction(seen, *r) })
				}
			}
		}
	})
}

// Resurrections finds the reads that list an element after its removal was acknowledged, and observed by any read.
func (c *Checker) Resurrections(k view.KeyView) *Findings {
	return c.examine(k, func(e *element, f *Findings) {
		if len(e.updates[absent]) == 0 || len(e.updates[present]) == 0 {
			return
		}
		c.trace(e, nil)

		var lacking []int
		for seen := range e.observations {
			if seen.state == absent {
				lacking = append(lacking, seen.read)
			}
		}
		gone := c.absences(e, func(r replacement) replacement { return e.observed(r, lacking) })
		if r := c.vanished(e, lacking); r.since < gone[1].since {
			gone[1] = r
		}

		for seen := range e.observations {
			if r := &gone[len(e.sources(seen.read, present))]; r.since < e.op(seen.read).Call {
				f.forbid(seen, present, code.Resurrection, func() ([]int, string) { return e.contradiction(seen, *r) })
			}
		}
	})
}

// observed postpones a replacement until one of some reads, called after its update was, has returned.
func (e *element) observed(r replacement, reads []int) replacement {
	call := e.op(r.by).Call
	later := sort.Search(len(reads), func(i int) bool { return e.op(reads[i]).Call > call })
	returned := history.Never
	for _, read := range reads[later:] {
		if e.op(read).Call > returned {
			break
		}
		if e.op(read).Return < returned {
			r.observer, returned = read, e.op(read).Return
		}
	}
	r.since = max(r.since, returned)
	return r
}

// vanished returns since when the first add of an element has been removed, even if no remove is known to have seen it.
// A session shows that if it has seen the add, and then finds the element absent after a later remove.
func (c *Checker) vanished(e *element, lacking []int) replacement {
	adds := e.updates[present]
	first := noReplacement
	for _, w := range adds[0].witnesses {
		unrelated := func(read int) bool { return c.sessions[read] != c.sessions[w.op] || read < w.op }
		reads := slices.DeleteFunc(slices.Clone(lacking), unrelated)
		for _, remove := range e.updates[absent] {
			if len(adds) > 1 && remove.op > adds[1].op {
				break // Later reads have a further source.
			}
			r := c.replacementBy(remove.op, nil)
			r.old, r.witness = adds[0].op, w
			r = e.observed(r, reads)
			if e.op(r.old).End() < e.op(r.by).Call && r.since < first.since {
				first = r
			}
		}
	}
	return first
}

// MissedOwnUpdates finds the reads all of whose sources their own session had replaced.
func (c *Checker) MissedOwnUpdates(k view.KeyView) *Findings {
	return c.examine(k, func(e *element, f *Findings) {
		c.trace(e, func(seen observation, known *knowledge) {
			for _, s := range [...]state{absent, present} {
				own := known.last[s.opposite()]
				if own == none {
					continue
				}
				sources := e.sources(seen.read, s)
				neverAdded := s == present && len(sources) == 0 // That is a matter for no-phantom.
				if neverAdded || len(sources) > known.replaced[s] {
					continue
				}
				f.forbid(seen, s, code.MissedOwnWrite, func() ([]int, string) {
					return e.contradiction(seen, c.replacementBy(own, lastOf(sources)))
				})
			}
		})
	})
}

// Regressions finds the reads in which an element has appeared to a session more often than it was added, or has
// disappeared more often than it was removed.
func (c *Checker) Regressions(k view.KeyView) *Findings {
	return c.examine(k, func(e *element, f *Findings) {
		// The changes of a session are the reads in which the element appeared and disappeared, in turn.
		changes := make(map[int32][]int)
		for seen := range e.observations {
			session := c.sessions[seen.read]
			before := changes[session]
			next := state(len(before) % 2).opposite()

			// The first appearance is a matter for no-phantom.
			explained := len(before) == 0 || len(e.sources(seen.read, next)) > len(before)/2
			if explained && seen.state == next {
				changes[session] = append(before, seen.read)
			}
			if !explained {
				f.forbid(seen, next, code.NonMonotonicRead, func() ([]int, string) { return e.regression(seen, before) })
			}
		}
	})
}

// regression describes a read whose change of an element has no update left that could explain it.
func (e *element) regression(seen observation, changes []int) ([]int, string) {
	ops := append(slices.Clone(changes), seen.read)
	for _, u := range slices.Concat(e.sources(seen.read, absent), e.sources(seen.read, present)) {
		ops = append(ops, u.op)
	}

	change, update := "appear", "add"
	if seen.state == absent {
		change, update = "disappear", "removal"
	}
	why := fmt.Sprintf("%s %s %s, unlike %s: the session saw it %s %s after %s",
		e.describe(seen.read), verbs[seen.state], e.name(), e.describe(changes[len(changes)-1]),
		change, textfmt.Times(len(changes)/2+1), textfmt.Plural(len(e.sources(seen.read, seen.state)), update))
	return view.Sorted(ops...), why
}
