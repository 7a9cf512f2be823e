package triage

import (
	"cmp"
	"errors"
	"path"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/nightly"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// AddRun adds a run directory, and reports whether expected breaks are its only problem.
// Add the runs first, from the oldest on, because nightly runs and hunts refer to them.
func (l *Log) AddRun(from Source, t *results.Test, v *results.Verdicts) (onlyExpected bool) {
	l.advance(from)
	var (
		held             []checkers.Claim
		broken, expected []ledger.Finding
		undecided        bool
	)
	for _, r := range v.Results {
		switch theory := t.TheoryOf(r.Claim); {
		case r.Verdict == checkers.Held:
			held = append(held, r.Claim)
		case r.Verdict != checkers.Broken: // A shrunk or stopped run is not meant to decide other claims.
			undecided = undecided || theory != nil && theory.Promised && !t.Small && !v.Stopped
		case theory == nil || theory.Promised:
			broken = append(broken, ledger.Finding{Kind: failure.Of(&r), Reason: r.Reason})
		case !theory.Informational:
			expected = append(expected, ledger.Finding{Kind: failure.Of(&r), Reason: r.Reason})
		}
	}
	switch {
	case broken != nil:
		o := l.addOccurrence(from, t, broken...)
		o.describe(v.Descriptions[o.Claim()])
		return false
	case v.Error != "" && !v.Interrupted():
		l.addOccurrence(from, t, ledger.Finding{Kind: failure.OfError(errors.New(v.Error)), Reason: v.Error})
		return false
	case expected != nil:
		o := l.addOccurrence(from, t, expected...)
		o.describe(v.Descriptions[o.Claim()])
		o.expected = true
	case v.Verdict == checkers.Held:
		held = append(held, "")
	}
	if v.Interrupted() {
		return false
	}
	l.passes.add(t, pass{Source: from, claims: held, runs: 1})
	return expected != nil && !undecided
}

// AddNightly adds the failures of a nightly run. passed are the known failures that stopped failing with it.
func (l *Log) AddNightly(from Source, s *nightly.Summary, passed []campaign.Known) {
	l.advance(from)
	l.nights = append(l.nights, night{from, s})
	for _, f := range s.Failures {
		dir := path.Join(from.Path, "runs", path.Base(f.Path)) // The directory may have been moved.
		o := xslices.Find(l.occurrences, func(o *Occurrence) bool { return o.Path == dir })
		keys := nightly.Keys(&f)
		if o == nil {
			o = l.addOccurrence(from, &f.Test, ledger.Finding{Kind: keys[0].Kind, Reason: f.Reason})
		}
		if !keys[0].Covers(o.Keys[0]) { // The nightly run reported another of the run's violations.
			o.Keys[0], o.Reason = keys[0], f.Reason
		}
		o.Keys, o.expected = append(o.Keys[:1], keys[1:]...), false
		o.Runs, o.Settings, o.series = max(f.Runs, 1), f.Settings, path.Dir(from.Path)
		o.Name, o.Acceptance, o.Commit = f.Name, f.Accepted, s.Commit
		o.describe(f.Description)
		o.known, o.fresh = f.Since != "", f.Since == "" && f.Runs > 0 // Earlier releases recorded neither field.
	}
	for _, k := range passed {
		if s.Ledger != nil {
			l.addFix(from, &k)
		} else if decidedNewSeeds(s, &k.Test) {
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
	evidence := r.Ledger()
	open := func(c ledger.Case) bool { return evidence.Standing(c) != ledger.Fixed }
	for _, k := range cases {
		if len(evidence.Cases) > 0 {
			if !slices.ContainsFunc(k.Cases(), open) {
				l.addFix(from, &k)
			}
			continue
		}
		failed := slices.ContainsFunc(r.Regressions, func(f hunt.Failure) bool { return f.Case == k.Name })
		if slices.Contains(r.Known, k.Name) && !failed && total.Claims[cmp.Or(k.Claims...)].Held > 0 {
			l.addRepetition(from, &k)
		}
	}
	return onlyExpected
}

// addHunted counts a hunt's failure for its saved run, if there is one. Hunts save failures in order.
func (l *Log) addHunted(from Source, f *hunt.Failure, group int) *Occurrence {
	o := xslices.Find(l.occurrences, func(o *Occurrence) bool {
		saved := path.Dir(o.Path) == from.Path || f.Path != "" && o.When.Equal(f.Test.Started)
		sameClaim := func(k ledger.Key) bool { return k.Claim == f.Claim }
		return saved && o.cause == huntCause{} && slices.ContainsFunc(o.Keys, sameClaim)
	})
	if o == nil {
		o = l.addOccurrence(from, &f.Test, ledger.Finding{Kind: f.Key().Kind, Reason: f.Reason})
		o.expected = f.Expected
	}
	o.Runs, o.known, o.cause = max(f.Runs, 1), f.Case != "", huntCause{from.Path, group}
	return o
}

// addFix adds a known failure that the ledger of a campaign shows to be fixed.
func (l *Log) addFix(from Source, k *campaign.Known) {
	l.passes.add(&k.Test, pass{Source: from, claims: k.Claims, runs: 1, conclusive: true})
}

// addRepetition adds a simulated known failure that did not recur. Earlier releases did not record whether that run
// was decided, so callers require other decided runs: a system that serves nothing has not been fixed.
func (l *Log) addRepetition(from Source, k *campaign.Known) {
	if experiment.Simulated(k.Test.World) {
		l.passes.add(&k.Test, pass{Source: from, claims: k.Claims, runs: 1, accepted: true})
	}
}

func (l *Log) addOccurrence(from Source, t *results.Test, findings ...ledger.Finding) *Occurrence {
	slices.SortFunc(findings, func(a, b ledger.Finding) int { return a.Compare(b.Kind) })
	o := &Occurrence{Source: from, Test: t, Reason: findings[0].Reason, Runs: 1}
	for _, f := range findings {
		o.Keys = append(o.Keys, ledger.KeyOf(t.Setting, f.Kind))
	}
	l.occurrences = append(l.occurrences, o)
	return o
}

func (o *Occurrence) describe(d rundir.Description) {
	o.Reason, o.Steps = cmp.Or(d.Sentence, o.Reason), d.Steps
}

func (l *Log) advance(to Source) {
	if to.When.After(l.latest) {
		l.latest = to.When
	}
}
