package gotest

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// failed reports a run that broke a claim, and ends the test.
func (k *test) failed(s experiment.Spec, out *trial.Outcome) {
	k.Helper()
	if !experiment.Simulated(s.World) {
		k.Fatalf("\n%s", out.Story()) // it cannot be repeated
	}
	k.broke(s, out.Broken()[0].Claim)
}

// broke shrinks, saves and reports a simulated run that broke a claim, and ends the test.
func (k *test) broke(s experiment.Spec, claim checkers.Claim) {
	k.Helper()
	s.Claims = []checkers.Claim{claim}
	seeded, asCase := k.command(&s), !k.flags.otherTest() && promised(&s)
	o := k.saveOptions(seeded)
	if asCase {
		o = k.saveOptions(k.caseCommand())
	}
	if o.Claim, o.Time = claim, k.shrink; k.hunts {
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
	}
	which := "the smallest failing run"
	if saved.ShrinkErr != nil {
		which = fmt.Sprintf("the original run (shrinking failed: %v)", saved.ShrinkErr)
	} else if !saved.Complete {
		which += " found within " + textfmt.Span(k.shrink)
	}
	if saved.Dir != nil && experiment.WorldNamed(s.World).Compiled {
		note += "; after a fix, run " + textfmt.Command(rerunCommand(seeded, saved.Dir.Path()))
	}
	k.Fatalf("%s is broken with seed %d; below is %s, %s\n\n%s", claim, s.Seed, which, note, saved.Outcome.Story())
}

// report repeats a simulated run to save it, and returns its failure report.
func (k *test) report(s experiment.Spec, replay []string) string {
	k.Helper()
	saved, err := campaign.Save(k.Context(), s, k.saveOptions(replay))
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

// promised reports whether the setting promises the claim of a regression case.
func promised(s *experiment.Spec) bool {
	return !slices.ContainsFunc(s.Claims, func(c checkers.Claim) bool {
		x, err := s.Expect(c)
		return err != nil || !x.Holds
	})
}

// knownCases runs the regression cases. A case is too small to establish a claim, so it passes if it no longer
// breaks its claim.
func (k *test) knownCases() {
	k.Helper()
	corpus, err := campaign.ReadCorpus(k.caseDir())
	const stale = "assay: a regression case cannot be run: %v (delete the file if it no longer applies)"
	if err != nil {
		k.Fatalf(stale, err)
	}
	ran := 0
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
		if !promised(&s) {
			k.Logf("skipped, because the claim is no longer promised: %s", c.File)
			continue
		}
		s.Checker = k.base.Checker
		o := experiment.Options{Replay: k.caseCommand()}
		if !experiment.Simulated(s.World) {
			if experiment.Simulated(k.base.World) {
				k.Logf("skipped, because it needs the %s world: %s", s.World, c.File)
				continue
			}
			o.Dir = k.directory(&s)
		}
		out := k.execute(k.Context(), s, o)()
		if ran++; !experiment.Simulated(s.World) && len(out.Broken()) > 0 {
			k.Fatalf("a regression case fails again: %s\n%s", c.File, out.Story())
		}
		if change := c.Change(out.Hash); change != "" {
			k.Logf("%s: %s", c.File, change)
		}
		if len(out.Broken()) > 0 {
			k.Fatalf("a regression case fails again: %s\n%s", c.File, k.report(s, k.caseCommand()))
		}
	}
	if ran > 0 {
		k.Logf("%s in %s: none fails again", textfmt.Plural(ran, "regression case"), k.caseDir())
	}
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
