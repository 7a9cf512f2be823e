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

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/domain/label"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// broke shrinks, saves and reports a simulated run that was announced, and ends the test.
func (k *test) broke(s experiment.Spec, out *trial.Outcome, claim checkers.Claim) {
	k.Helper()
	s = forClaim(s, out, claim)
	seeded, asCase := out.Record().Replay, k.savesCase(&s)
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
	var note string
	if k.flags.otherTest() {
		note = "not saved as a regression case, because flags changed the test"
	} else if !asCase {
		note = "not saved as a regression case, because the claim is not promised"
	} else if file, err := campaign.WriteCase(k.caseDir(), campaign.CaseOf(saved.Outcome)); err != nil {
		note = fmt.Sprintf("which cannot be saved as a regression case: %v (run it with %s)", ofFile(err), textfmt.Command(seeded))
	} else {
		note = "saved in " + file + ", which every go test runs first"
		if k.isNewCase && k.saved != file {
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
// its own runs.
func (k *test) knownCases() (ran int) {
	k.Helper()
	corpus, err := campaign.ReadCorpus(k.caseDir())
	const stale = "assay: a regression case cannot be run: %v (delete the file if it no longer applies)"
	if err != nil {
		k.Fatalf(stale, err)
	}
	fixed := 0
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
		if k.recheck(&c, s) {
			fixed++
		}
		ran++
	}
	if ran > 0 {
		k.Logf("%s in %s: none fails again; %d shown to be fixed",
			textfmt.Plural(ran, "regression case"), k.caseDir(), fixed)
	}
	return ran
}

// recheck runs a regression case and its variations, and ends the test if one of them fails.
func (k *test) recheck(c *campaign.Known, stored experiment.Spec) (fixed bool) {
	k.Helper()
	var last struct {
		spec experiment.Spec
		out  *trial.Outcome
		err  error
		run  ledger.Run
	}
	runs, change := 0, ""
	k.progress.set("running the regression case %s", c.File)
	execute := func(ctx context.Context, s experiment.Spec) campaign.Rechecked {
		o := experiment.Options{Replay: k.caseCommand()}
		if !experiment.Simulated(s.World) {
			o.Dir = k.directory(&s)
		}
		out, err := k.execute(ctx, s, o)
		return func() (ledger.Run, string) {
			last.out, last.err = out, err
			last.spec, last.run = s, campaign.Classify(ctx, &s, out, err, nil)
			runs++
			if err != nil {
				return last.run, ""
			}
			if runs == 1 {
				change = c.Change(out.Hash)
			}
			return last.run, out.Hash
		}
	}
	evidence := c.RecheckParallel(k.Context(), stored, k.flags.jobs, execute)
	// Messages come after the search, where they get the line of the user's test.
	if change != "" && (k.flags.details || len(last.run.Findings) > 0) {
		k.Logf("%s: %s", c.File, change)
	}
	if errors.Is(last.err, errNoTime) {
		k.planned += 2 * evidence.Needed
		k.failIfLate()
	}
	if last.err != nil {
		k.saveFailedStart(last.err) // the error names the directory from now on
		k.Fatalf("assay: the run of %s with seed %d failed: %v", c.File, last.spec.Seed, last.err)
	}
	if len(last.run.Findings) > 0 {
		report := last.out.Story()
		if experiment.Simulated(stored.World) {
			o := k.saveOptions(k.caseCommand())
			o.Run.Small = true // A case is a shrunk run, so it gets the same report as when it was saved.
			report = k.report(last.spec, o)
		}
		k.Fatalf("a regression case fails again: %s (seed %d)\n%s", c.File, last.spec.Seed, report)
	}
	if k.flags.details {
		k.Logf("%s: %d of %s held, and %d are needed to show a fix",
			c.File, evidence.Held, textfmt.Plural(runs, "run"), evidence.Needed)
	}
	return evidence.Sufficient()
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
