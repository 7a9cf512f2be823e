package gotest

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/accepted"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/domain/label"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// broke shrinks, saves and reports a simulated run that was announced, and ends the test. failing are all runs that
// have failed it.
func (k *test) broke(r *failedRun, failing []failedRun) {
	k.Helper()
	claim := k.decisive(r.Open).Claim
	s := forClaim(r.Spec, r.Outcome, claim)
	seeded, asCase := r.Outcome.Record().Replay, k.savesCase(&s)
	o := k.saveOptions(seeded)
	if asCase {
		o = k.saveOptions(k.caseCommand())
	}
	o.Claim, o.Time = claim, k.deadline.limit(k.shrink)
	o.Jobs = min(k.flags.jobs, runtime.GOMAXPROCS(0))
	k.progress.set("shrinking the run")
	o.Progress = func(smallest experiment.Shrunk) {
		k.progress.set("shrinking and measuring the failure; the simplest run so far has %s and %s",
			textfmt.Plural(smallest.Ops, "operation"), textfmt.Plural(smallest.Faults, "fault"))
	}
	if k.hunts {
		o.Seeds = hunt.ShrinkSeeds
	}
	saved, err := campaign.Save(k.Context(), s, o)
	if err != nil {
		k.Fatalf("assay: %s is broken with seed %d, and the run cannot be saved: %v", claim, s.Seed, err)
	}
	bothKept := k.compareWithOriginal(r, &saved, failing)

	var note string
	if k.flags.otherTest() {
		note = "not saved as a regression case, because flags changed the test"
	} else if !asCase {
		note = "not saved as a regression case, because the claim is not promised"
	} else if file, err := campaign.WriteCase(k.caseDir(), campaign.CaseOf(saved.Outcome)); err != nil {
		note = fmt.Sprintf("which cannot be saved as a regression case: %v (run it with %s)", ofFile(err), textfmt.Command(seeded))
	} else {
		note = "saved in " + file + ", which every go test runs first"
		if k.isNewCase && k.saved != file && !bothKept {
			_ = os.Remove(k.saved) // if it remains, it is one more valid case
		}
	}
	which := "the smallest failing run"
	switch {
	case saved.ShrinkErr != nil:
		which = fmt.Sprintf("the original run (shrinking failed: %v)", saved.ShrinkErr)
	case o.Time == 0:
		which = "the original run (shrinking needs a longer -timeout)"
	case !saved.Complete:
		which += " found within " + textfmt.Span(o.Time)
	}
	if saved.Spec.Seed != s.Seed {
		which += " (shrinking also tries other seeds)"
	}
	note = textfmt.Wrap(lineWidth, "", "", fmt.Sprintf("Below is %s, %s.", which, note))
	if saved.Dir != nil && experiment.WorldNamed(s.World).Compiled {
		note += "After a fix, run " + textfmt.Command(rerunCommand(seeded, saved.Dir.Path())) + "\n"
	}
	k.Fatalf("%s is broken with seed %d\n%s\n%s", claim, s.Seed, note, saved.Outcome.Story())
}

// compareWithOriginal reports a run beside its shrunk form if the two may show different bugs, and returns whether it
// has. In either case it shows the entries that would accept the failures.
func (k *test) compareWithOriginal(original *failedRun, saved *campaign.Saved, failing []failedRun) (different bool) {
	k.Helper()
	shrunk := k.judge((&planner.Run{Spec: saved.Spec}).Classify(k.Context(), saved.Outcome, nil))
	shrunk.Open = xslices.Filter(shrunk.Open, func(f ledger.Finding) bool { return f.Claim == saved.Claim })

	difference := saved.Difference
	if shrunk.Open == nil {
		difference = "The shrunk run has an accepted failure, which the original run does not have."
	}

	var other *accepted.Run
	if difference != "" {
		k.reportOriginal(original, difference)
		other = new(k.unaccepted(original))
	}

	var s accepted.Suggestions
	s.AddShrunk(k.unaccepted(&shrunk), other)
	k.suggest(&s, failing)
	return difference != ""
}

// reportOriginal reports a run whose shrunk form may show another bug.
func (k *test) reportOriginal(r *failedRun, difference string) {
	k.Helper()
	f := k.decisive(r.Open)
	text := textfmt.Wrap(lineWidth, "  ", "  ", difference) + r.brief(f)
	s := forClaim(r.Spec, r.Outcome, f.Claim)
	if k.saved != "" && k.savesCase(&s) {
		text += "\n  Saved in " + k.saved + ", which every go test runs first."
	}

	if k.runsRoot() != "" {
		saved, err := campaign.Save(k.Context(), s, k.saveOptions(r.Outcome.Record().Replay))
		if err != nil {
			text += "\n  Its run directory cannot be saved: " + advice(err)
		} else if saved.Dir != nil {
			text += "\n  Run directory: " + saved.Dir.Path()
		}
	}
	k.Errorf("%s is also broken with seed %d, before shrinking\n%s", f.Claim, r.Spec.Seed, text)
}

// savesCase reports whether a failing run becomes a regression case.
func (k *test) savesCase(s *experiment.Spec) bool {
	return !k.flags.otherTest() && campaign.Promised(s)
}

// report repeats a simulated run to save it, and returns its failure report.
func (k *test) report(s experiment.Spec, o campaign.SaveOptions) string {
	k.Helper()
	saved, err := campaign.Save(k.Context(), s, o)
	if err != nil {
		k.Fatalf("assay: the run with seed %d failed: %v", s.Seed, err)
	}
	return saved.Outcome.Story()
}

func (k *test) saveOptions(replay []string) campaign.SaveOptions {
	k.Helper()
	o := campaign.SaveOptions{Root: k.usableRoot(), Replay: func(*experiment.Spec, *results.Dir) []string { return replay }}
	o.Run = k.with(experiment.Options{})
	return o
}

// caseDir returns the directory of this test's regression cases.
func (k *test) caseDir() string {
	name := strings.Map(func(r rune) rune {
		if strings.ContainsRune(`/\:*?"<>| `, r) {
			return '_'
		}
		return r
	}, k.Name())
	return filepath.Join("testdata", "assay", name)
}

// knownCases runs the regression cases. They can only fail the test: the evidence for its claims comes from
// its own runs. It records their accepted failures.
func (k *test) knownCases(excused *acceptedFailures) (ran int) {
	k.Helper()
	corpus, err := campaign.ReadCorpus(k.caseDir())
	const stale = "assay: a regression case cannot be run: %v (delete the file if it no longer applies)"
	if err != nil {
		k.Fatalf(stale, err)
	}
	fixed, stillFailing := 0, 0
	for _, c := range corpus {
		if c.Test.Subject != "" && c.Test.Subject != k.subject.Name {
			k.other(c.File, c.Test.Subject)
			continue
		}
		c.Test.Claims = c.Claims
		s, err := c.Spec(k.subject, k.base.Budget)
		if err != nil {
			k.Fatalf(stale, err)
		}
		if !campaign.Promised(&s) {
			k.Logf("skipped, because the claim is no longer promised under the faults of this case, which you can delete: %s", c.File)
			continue
		}
		if !experiment.Simulated(s.World) && experiment.Simulated(k.base.World) {
			k.Logf("skipped, because it needs %s: %s", label.World(s.World), c.File)
			continue
		}
		s.Checker = k.base.Checker
		switch k.recheck(&c, s, excused) {
		case ledger.Fixed:
			fixed++
		case ledger.StillFailing:
			stillFailing++
		}
		ran++
	}
	if ran > 0 {
		again := "none fails again"
		if stillFailing > 0 {
			again = fmt.Sprintf("%d with an accepted failure", stillFailing)
		}
		k.Logf("%s in %s: %s; %d shown to be fixed", textfmt.Plural(ran, "regression case"), k.caseDir(), again, fixed)
	}
	return ran
}

// recheck runs a regression case and its variations, and ends the test if one of them has a failure that is not
// accepted.
func (k *test) recheck(c *campaign.Known, stored experiment.Spec, excused *acceptedFailures) ledger.Standing {
	k.Helper()
	var last failedRun
	standing := ledger.NotReproduced
	runs, change := 0, ""
	k.progress.set("running the regression case %s", c.File)
	execute := func(ctx context.Context, s experiment.Spec) campaign.Rechecked {
		o := experiment.Options{Replay: k.caseCommand()}
		if !experiment.Simulated(s.World) {
			o.Dir = k.directory(&s)
		}
		out, err := k.execute(ctx, s, o)
		return func() (ledger.Run, string) {
			last = k.judge((&planner.Run{Spec: s}).Classify(ctx, out, err))
			excused.note(&last)
			runs++
			if out != nil && err == nil && runs == 1 {
				change = c.Change(out.Hash)
			}

			switch {
			case last.Accepted != nil && last.Open == nil && !hasFailureOf(c, &last.Run):
				return ledger.Run{}, "" // Another accepted bug must not end the search for this one.
			case err != nil:
				return last.Run, ""
			}
			return last.Run, out.Hash
		}
	}
	evidence := c.RecheckParallel(k.Context(), stored, k.flags.jobs, execute)
	if evidence.Sufficient() {
		standing = ledger.Fixed
	} else if hasFailureOf(c, &last.Run) {
		standing = ledger.StillFailing
	}

	// Messages come after the search, where they get the line of the user's test.
	if change != "" && (k.flags.details || len(last.Open) > 0) {
		k.Logf("%s: %s", c.File, change)
	}
	if errors.Is(last.Err, errNoTime) {
		k.planned += 2 * evidence.Needed
		k.failIfLate()
	}
	if onlyAccepted := last.Accepted != nil && last.Open == nil; last.Err != nil && !onlyAccepted {
		k.saveFailedStart(last.Err) // the error names the directory from now on
		k.Fatalf("assay: the run of %s with seed %d failed: %v", c.File, last.Spec.Seed, last.Err)
	}
	if len(last.Open) > 0 {
		k.logAccepted(excused)
		k.failsAgain(c, &last)
	}
	if k.flags.details {
		k.Logf("%s: %d of %s held, and %d are needed to show a fix",
			c.File, evidence.Held, textfmt.Plural(runs, "run"), evidence.Needed)
	}
	return standing
}

// hasFailureOf reports whether a run has the symptom for which a case was saved.
func hasFailureOf(c *campaign.Known, r *ledger.Run) bool {
	for _, saved := range c.Cases() {
		if slices.ContainsFunc(r.Findings, func(f ledger.Finding) bool { return saved.Symptom().Covers(f.Kind) }) {
			return true
		}
	}
	return false
}

// failsAgain reports a failing run of a regression case, and ends the test.
func (k *test) failsAgain(c *campaign.Known, r *failedRun) {
	k.Helper()
	report := r.Outcome.Story()
	if f := k.decisive(r.Open); r.follows(f) {
		report = r.brief(f)
	} else if experiment.Simulated(r.Spec.World) {
		o := k.saveOptions(k.caseCommand())
		o.Run.Small = true // A case is a shrunk run, so it gets the same report as when it was saved.
		report = k.report(r.Spec, o)
	}

	k.explainObstacles(r)
	var s accepted.Suggestions
	s.AddCase(k.unaccepted(r), k.caseSpecs())
	k.suggest(&s, nil)
	k.Fatalf("a regression case fails again: %s (seed %d)\n%s", c.File, r.Spec.Seed, report)
}

// caseSpecs returns the runs of the test's regression cases, without those that its subject cannot run.
func (k *test) caseSpecs() (specs []experiment.Spec) {
	corpus, _ := campaign.ReadCorpus(k.caseDir()) // The test has read it already.
	for _, c := range corpus {
		if s, err := c.Spec(k.subject, k.base.Budget); err == nil {
			specs = append(specs, s)
		}
	}
	return specs
}

// caseCommand returns the command that runs the test, which starts with its regression cases.
func (k *test) caseCommand() []string {
	words := k.command(&k.base)
	return words[:slices.IndexFunc(words, func(w string) bool { return strings.HasPrefix(w, "-assay.") })]
}

// ran records the pairs of test and subject that have run.
var ran sync.Map

// other ensures that another call in this test runs a regression case of a different subject. Otherwise renaming
// a subject would silently disable its cases.
func (k *test) other(file, subject string) {
	k.Cleanup(func() {
		if _, ok := ran.Load([2]string{k.Name(), subject}); !ok && !k.Failed() {
			k.Errorf("assay: %s belongs to subject %s, which this test does not run: "+
				"correct the subject's name in the file, or delete the file", file, subject)
		}
	})
}

// ofFile returns a file error without its advice about command-line flags.
func ofFile(err error) error {
	if path := (*fs.PathError)(nil); errors.As(err, &path) {
		return path
	}
	return err
}
