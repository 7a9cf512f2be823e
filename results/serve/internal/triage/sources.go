package triage

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/nightly"
	"github.com/assay-chaos/assay/internal/campaign/symptom"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// AddRun adds a run directory, and reports whether expected breaks are its only problem.
// Add the runs first, from the oldest on, because nightly runs and hunts refer to them.
func (l *Log) AddRun(from Source, t *results.Test, v *results.Verdicts) (onlyExpected bool) {
	l.advance(from)
	var (
		held             []checkers.Claim
		broken, expected []checkers.Result
		undecided        bool
	)
	for _, r := range slices.SortedStableFunc(slices.Values(v.Results), symptom.BySeverity) {
		switch theory := t.TheoryOf(r.Claim); {
		case r.Verdict == checkers.Held:
			held = append(held, r.Claim)
		case r.Verdict != checkers.Broken: // A shrunk or stopped run is not meant to decide other claims.
			undecided = undecided || theory != nil && theory.Promised && !t.Small && !v.Stopped
		case theory == nil || theory.Promised:
			broken = append(broken, r)
		case !theory.Informational:
			expected = append(expected, r)
		}
	}
	switch {
	case broken != nil || v.Error != "" && !v.Interrupted():
		l.addOccurrence(from, t, broken, v.Error)
		return false
	case expected != nil:
		l.addOccurrence(from, t, expected, "").expected = true
	case v.Verdict == checkers.Held:
		held = append(held, "")
	}
	if v.Interrupted() {
		return false
	}
	l.addPass(from, t, held)
	return expected != nil && !undecided
}

// AddNightly adds the failures of a nightly run. passed are the known failures that stopped failing with it.
func (l *Log) AddNightly(from Source, s *nightly.Summary, passed []campaign.Known) {
	l.advance(from)
	l.nights = append(l.nights, night{from, s})
	for _, f := range s.Failures {
		dir := path.Join(from.Path, "runs", path.Base(f.Path)) // The directory may have been moved.
		o := l.find(func(o *Occurrence) bool { return o.Path == dir })
		if o == nil {
			o = l.addOccurrence(from, &f.Test, nil, f.Reason)
			o.Detail = ""
		}
		o.Claims, o.Detail, o.expected = f.Claims, cmp.Or(f.Detail, o.Detail), false
		o.Runs, o.Settings, o.series = max(f.Runs, 1), f.Settings, path.Dir(from.Path)
		o.known, o.fresh = f.Since != "", f.Since == "" && f.Runs > 0 // Earlier releases recorded neither field.
	}
	for _, k := range passed {
		if decidedNewSeeds(s, &k.Test) {
			l.addRepetition(from, &k)
		}
	}
}

// decidedNewSeeds reports whether a nightly run decided a run with a new seed in the world and setting of a test.
func decidedNewSeeds(s *nightly.Summary, t *results.Test) bool {
	return slices.ContainsFunc(s.Stages, func(st *nightly.Stage) bool {
		return st.Name == t.World && slices.ContainsFunc(st.Cells, func(c *nightly.Cell) bool {
			return c.Scope.Setting == t.Setting && c.Runs > c.Undecided+c.Failed
		})
	})
}

// AddHunt adds the failures of a hunt, and those of the regression cases that it ran without a failure.
// It reports whether the hunt has failures, and all of them are expected breaks.
func (l *Log) AddHunt(from Source, r *hunt.Report, cases []campaign.Known) (onlyExpected bool) {
	l.advance(from)
	groups, total := r.Groups(), r.Total()
	onlyExpected = len(total.Failures) > 0
	for i, f := range r.Violations() {
		group := slices.IndexFunc(groups, func(g hunt.Group) bool { return slices.Contains(g.Failures, i) })
		o := l.addHunted(from, &f, group)
		if !f.Expected && total.Claims[f.Claim].Unpromised > 0 { // The saved run does not show every broken promise.
			o.expected = false
		}
		onlyExpected = onlyExpected && o.expected
	}
	for i, f := range total.Failures {
		if f.Claim == "" {
			l.addHunted(from, &f, len(groups)+i)
			onlyExpected = false
		}
	}
	for _, k := range cases {
		failed := slices.ContainsFunc(r.Regressions, func(f hunt.Failure) bool { return f.Case == k.Name })
		if slices.Contains(r.Known, k.Name) && !failed && total.Claims[cmp.Or(k.Claims...)].Held > 0 {
			l.addRepetition(from, &k)
		}
	}
	return onlyExpected
}

// addHunted counts a hunt's failure for its saved run, if there is one. Hunts save failures in order.
func (l *Log) addHunted(from Source, f *hunt.Failure, group int) *Occurrence {
	o := l.find(func(o *Occurrence) bool {
		saved := path.Dir(o.Path) == from.Path || f.Path != "" && o.When.Equal(f.Test.Started)
		return saved && o.cause == huntCause{} && (o.Claim() == f.Claim || slices.Contains(o.Claims, f.Claim))
	})
	if o == nil {
		var broken []checkers.Result
		if f.Claim != "" {
			code, _, _ := strings.Cut(f.Cause, ": ")
			broken = []checkers.Result{{Claim: f.Claim, Code: checkers.Code(code), Reason: f.Reason, Detail: f.Cause}}
		}
		o = l.addOccurrence(from, &f.Test, broken, f.Reason)
		o.expected = f.Expected
	}
	o.Runs, o.known, o.cause = max(f.Runs, 1), f.Case != "", huntCause{from.Path, group}
	return o
}

// addRepetition adds a simulated known failure that did not recur. Campaigns do not record whether that run was
// decided, so callers require other decided runs: a system that serves nothing has not been fixed.
func (l *Log) addRepetition(from Source, k *campaign.Known) {
	if experiment.Simulated(k.Test.World) {
		l.addPass(from, &k.Test, k.Claims)
	}
}

func (l *Log) addPass(from Source, t *results.Test, held []checkers.Claim) {
	if l.passes == nil {
		l.passes = map[recipe][]pass{}
	}
	key := recipeOf(t)
	l.passes[key] = append(l.passes[key], pass{from, held, 1})
}

func (l *Log) addOccurrence(from Source, t *results.Test, broken []checkers.Result, runError string) *Occurrence {
	o := &Occurrence{Source: from, Symptom: symptom.Of(t.Setting, broken, runError), Test: t, Reason: runError, Runs: 1}
	if len(broken) > 0 {
		o.Reason, o.Code = broken[0].Reason, broken[0].Code
	}
	l.occurrences = append(l.occurrences, o)
	return o
}

func (l *Log) find(match func(*Occurrence) bool) *Occurrence {
	if at := slices.IndexFunc(l.occurrences, match); at >= 0 {
		return l.occurrences[at]
	}
	return nil
}

func (l *Log) advance(to Source) {
	if to.When.After(l.latest) {
		l.latest = to.When
	}
}
