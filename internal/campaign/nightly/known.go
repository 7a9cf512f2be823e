package nightly

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/symptom"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// Known is an entry of failing.json: a run that once broke a promise. It is run again every night,
// also after the bug was fixed.
type Known struct {
	Test    results.Test     `json:"test"`
	Claims  []checkers.Claim `json:"claims"` // that were broken
	First   string           `json:"first"`  // the date on which it was found
	Last    string           `json:"last"`   // the last date on which it was broken
	Command string           `json:"command"`
}

// readKnown returns the list of earlier nightly runs, and the regression cases that hunts have saved
// in the same directory.
func readKnown(dir string) (listed, cases []campaign.Known, err error) {
	if listed, err = campaign.ReadList(dir); err == nil {
		cases, err = campaign.ReadCorpus(filepath.Join(dir, campaign.CasesDir))
	}
	return listed, cases, err
}

// repetition is a run to execute, and the known failure that it repeats, if any.
type repetition struct {
	spec  experiment.Spec
	known *campaign.Known
}

// replay runs the simulated known failures until the time is up, and queues the others for their stage.
func (n *night) replay(ctx context.Context, known []campaign.Known, until time.Time) {
	if len(known) == 0 {
		return
	}
	stage, end := n.begin(knownStage)
	defer end()
	for i := 0; i < len(known) && ctx.Err() == nil; i++ {
		if n.cfg.now().After(until) {
			n.summary.doubt("%d of %d known failures were not run again: there was no time", len(known)-i, len(known))
			break
		}
		k := &known[i]
		if k.Test.Subject != n.cfg.Subject.Name &&
			slices.ContainsFunc(n.cfg.Others, func(s *subject.Subject) bool { return s.Name == k.Test.Subject }) {
			continue
		}
		n.progress("known failures: %d of %d", i+1, len(known))
		if err := n.replayOne(ctx, stage, k); err != nil {
			n.summary.doubt("%v", err)
		}
	}
}

func (n *night) replayOne(ctx context.Context, stage *Stage, k *campaign.Known) error {
	origin := cmp.Or(k.First, k.Name)
	s, err := k.Spec(n.cfg.Subject, campaign.RepeatableBudget)
	switch {
	case err != nil:
		return fmt.Errorf("the known failure of %s cannot be run again: %w", origin, err)
	case !slices.Contains(n.cfg.Worlds, s.World):
		return fmt.Errorf("the known failure of %s was not run again: it needs the %s world", origin, s.World)
	case !experiment.Simulated(s.World):
		s.Budget = checkers.Budget{}
		n.realTimeKnown = append(n.realTimeKnown, repetition{s, k})
		return nil
	}
	r := n.execute(ctx, s, experiment.Options{})
	if r.known = k; r.err != nil && ctx.Err() != nil {
		return nil
	}
	if r.out != nil {
		if change := k.Change(r.out.Hash); change != "" {
			n.summary.Notes = append(n.summary.Notes, fmt.Sprintf("known failure %s of %s: %s", s.Name(), origin, change))
		}
	}
	n.count(stage, &r)
	return nil
}

// knownSince returns the date on which an earlier nightly run found a failure. It returns "" for a
// new failure, and for one that returns after it had passed.
func (n *night) knownSince(s symptom.Symptom) string {
	for i := range n.listed {
		if k := &n.listed[i]; k.Passed == "" && n.isOwn(&k.Test) && s.Same(symptomOf(k)) {
			return k.First
		}
	}
	if n.previous != nil { // Regression cases and failed runs are not in the list.
		if f := findFailure(n.previous.Failures, s); f != nil && n.isOwn(&f.Test) {
			return cmp.Or(f.Since, n.previous.Date)
		}
	}
	return ""
}

// isOwn reports whether a test is of this nightly run's subject. The first release recorded none.
func (n *night) isOwn(t *results.Test) bool {
	return t.Subject == "" || t.Subject == n.cfg.Subject.Name
}

// mostAlike bounds the known failures of one symptom. Every nightly run begins with them, so a bug that
// stays unfixed would otherwise fill the budget.
const mostAlike = 3

// learn returns the list of known failures with the results of this nightly run.
func (n *night) learn() []campaign.Known {
	s, listed := &n.summary, slices.Clone(n.listed)
	for i := range listed {
		k := &listed[i]
		switch {
		case !n.isOwn(&k.Test):
		case findFailure(s.Failures, symptomOf(k)) != nil:
			k.Last, k.Passed = n.cfg.Date, ""
		case k.Passed == "" && slices.Contains(n.passed, k.Name):
			k.Passed = n.cfg.Date
			text := fmt.Sprintf("%s: %s, last broken on %s",
				scopeOf(k.Test.Plan).label(), checkers.ListClaims(k.Claims), k.Last)
			if !experiment.Simulated(k.Test.World) {
				text += "; a pass in real time may be chance"
			}
			s.Resolved = append(s.Resolved, text)
		}
	}
	for i := range s.Failures {
		if f := &s.Failures[i]; len(f.Claims) > 0 {
			listed = n.remember(listed, f)
		}
	}
	return listed
}

// remember updates the entry that a failure repeats, or adds one.
func (n *night) remember(listed []campaign.Known, f *Failure) []campaign.Known {
	var alike []int
	for i := range listed {
		k := &listed[i]
		if k.Command == f.Command || f.known != nil && k.Name == f.known.Name {
			k.Last, k.Passed, k.Claims, k.Detail = n.cfg.Date, "", f.Claims, f.Detail
			k.Test.HistoryHash = f.Test.HistoryHash
			return listed
		}
		if n.isOwn(&k.Test) && f.symptom().Same(symptomOf(k)) {
			alike = append(alike, i)
		}
	}
	if f.known != nil { // A regression case has its own file.
		return listed
	}
	if len(alike) >= mostAlike { // None of them reproduced the failure, so the latest is replaced.
		at := alike[len(alike)-1]
		listed = slices.Delete(listed, at, at+1)
	}
	return append(listed, campaign.Known{
		Test: f.Test, Claims: f.Claims, Detail: f.Detail, Command: f.Command,
		First: cmp.Or(f.Since, n.cfg.Date), Last: n.cfg.Date,
	})
}
