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
	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/internal/util/rangecheck"
	"github.com/assay-chaos/assay/internal/util/textfmt"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/results/hunt"
	"github.com/assay-chaos/assay/results/trial"
)

// failed tells of a run that did not hold, and ends the test.
func (k *test) failed(s experiment.Spec, out *trial.Outcome) {
	k.Helper()
	if !experiment.Simulated(s.World) {
		k.Fatalf("\n%s", out.Story()) // it cannot be had again
	}
	k.broke(s, out.Broken()[0].Claim)
}

// broke shrinks, keeps and tells a simulated run that broke a claim, and ends the test.
func (k *test) broke(s experiment.Spec, claim checkers.Claim) {
	k.Helper()
	seeded := k.command(&s)
	again, note := seeded, ""
	o := experiment.ShrinkOptions{Time: k.shrink, Run: k.with(experiment.Options{})}
	if k.hunts {
		o.Seeds = hunt.ShrinkSeeds
	}
	small, err := experiment.Shrink(k.Context(), s, claim, o)
	if err != nil {
		k.Fatalf("\n%s\nassay: it could not be made smaller: %v", k.tell(s, again).Story(), err)
	}
	small.Spec.Claims = []checkers.Claim{claim}
	if !k.flags.otherTest() && promised(&small.Spec) {
		again = k.caseCommand() // as it is kept
	}
	told, err := small.Run(k.Context(), k.with(experiment.Options{Dir: k.directory(&small.Spec), Replay: again}))
	if err != nil {
		k.Fatalf("assay: the smallest run: %v", err)
	}
	if k.flags.otherTest() {
		note = "not kept as a case, since flags have made another test of it"
	} else if !promised(&small.Spec) {
		note = "not kept as a case, since nobody promises it"
	} else if file, err := hunt.WriteCase(k.caseDir(), hunt.CaseOf(told)); err != nil {
		note = fmt.Sprintf("and it cannot be kept as a case: %v (run it with %s)", ofFile(err), textfmt.Command(seeded))
	} else {
		note = "kept in " + file + ", which every go test runs first"
	}
	found := ""
	if !small.Complete {
		found = fmt.Sprintf(" and was found within %s", textfmt.Span(k.shrink))
	}
	k.Fatalf("%s is broken with seed %d; what follows is the smallest run that breaks it%s, %s\n\n%s", claim, s.Seed, found, note, told.Story())
}

// tell runs a simulated run again, for its story and its directory.
func (k *test) tell(s experiment.Spec, again []string) *trial.Outcome {
	k.Helper()
	return k.execute(s, experiment.Options{Dir: k.directory(&s), Replay: again})
}

// caseDir is where the cases of this test are kept.
func (k *test) caseDir() string {
	name := strings.Map(func(r rune) rune {
		if strings.ContainsRune(`/\:*?"<>| `, r) {
			return '_'
		}
		return r
	}, k.Name())
	return filepath.Join("testdata", "assay", name)
}

// promised reports whether the setting promises what a case is about.
func promised(s *experiment.Spec) bool {
	return !slices.ContainsFunc(s.Claims, func(c checkers.Claim) bool {
		x, err := s.Expect(c)
		return err != nil || !x.Holds
	})
}

// knownCases runs what failed earlier. A case is a small run, which would test too little
// by itself: what counts is that it no longer breaks the claim that it broke.
func (k *test) knownCases() {
	k.Helper()
	files, err := hunt.Cases(k.caseDir())
	if err != nil {
		k.Fatalf("assay: %v", err)
	}
	ran := 0
	for _, file := range files {
		s, recorded, err := k.readCase(file)
		if errors.Is(err, errOther) {
			continue
		}
		if err != nil {
			k.Fatalf("assay: a case that failed earlier cannot be run again: %v (if what it is about is gone, delete it)", err)
		}
		if !promised(&s) {
			k.Logf("left out, since nobody promises it any more: %s", file)
			continue
		}
		out := k.execute(s, experiment.Options{Replay: k.caseCommand()})
		ran++
		if change := formats.HistoryChange(recorded, out.Hash); change != "" {
			k.Logf("%s: %s", file, change)
		}
		for _, r := range out.Results {
			if r.Verdict == checkers.Broken {
				k.Fatalf("a case that failed earlier fails again: %s\n%s", file, k.tell(s, k.caseCommand()).Story())
			}
		}
	}
	if ran > 0 {
		k.Logf("%s in %s: none fails again", textfmt.Plural(ran, "earlier failure"), k.caseDir())
	}
}

// caseCommand runs the test, and with it the cases first.
func (k *test) caseCommand() []string {
	words := k.command(&k.base)
	return words[:slices.IndexFunc(words, func(w string) bool { return strings.HasPrefix(w, "-assay.") })]
}

// errOther says that a case is of another subject.
var errOther = errors.New("it is of another subject")

// ran has what each test has run: its name and that of the subject.
var ran sync.Map

// other sees to it that a case of another subject is run by another call of the same test,
// so that none is left out for ever when a subject gets a new name.
func (k *test) other(file, subject string) {
	k.Cleanup(func() {
		if _, ok := ran.Load([2]string{k.Name(), subject}); !ok && !k.Failed() {
			k.Errorf("assay: %s is a case of subject %s, which this test does not run: name the subject as it is called now, or delete the file", file, subject)
		}
	})
}

// readCase returns the run of a case, and the hash of its history if the case records it.
func (k *test) readCase(file string) (s experiment.Spec, hash string, err error) {
	t, err := results.ReadTest(file)
	if err != nil {
		return s, "", err
	}
	if t.Subject != "" && t.Subject != k.subject.Name {
		k.other(file, t.Subject)
		return s, "", errOther
	}
	s, err = experiment.FromFailure(t, k.subject)
	s.Budget = k.base.Budget
	return s, t.HistoryHash, rangecheck.InFile(file, err)
}

// ofFile is what went wrong with a file, without the flags of the command that would help.
func ofFile(err error) error {
	if path := (*fs.PathError)(nil); errors.As(err, &path) {
		return path
	}
	return err
}
