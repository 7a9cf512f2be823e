package hunt

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/internal/util/rangecheck"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/results/subject"
	"github.com/assay-chaos/assay/results/trial"
)

// ShrinkTime is how long a failure is usually shrunk. Keeping it takes two more runs.
const ShrinkTime = 25 * time.Second

// ShrinkSeeds is [experiment.ShrinkOptions.Seeds] for what a hunt finds.
const ShrinkSeeds = 25

// Spec returns the run of a failure, to be judged by the claim that it broke. Its subject is one of
// those given.
func (f *Failure) Spec(of ...*subject.Subject) (experiment.Spec, error) {
	t := f.Test
	if f.Claim != "" {
		t.Claims = []checkers.Claim{f.Claim}
	}
	s, err := experiment.FromRecord(t, of)
	s.Budget = Usual(s.Subject, s.World).Base.Budget
	return s, err
}

// Keep shrinks a violation, and leaves the smallest run in a new directory under root. With no
// o.Time, or once ctx is done, the run is kept as it is by then.
func (f *Failure) Keep(ctx context.Context, of []*subject.Subject, root string, o experiment.ShrinkOptions) (*results.Dir, *trial.Outcome, error) {
	s, err := f.Spec(of...)
	if err != nil {
		return nil, nil, err
	}
	small := experiment.Shrunk{Spec: s, Claim: f.Claim}
	if o.Seeds = ShrinkSeeds; o.Time > 0 {
		smaller, err := experiment.Shrink(ctx, s, f.Claim, o)
		if smaller.Runs > 0 {
			small = smaller
		}
		if !smaller.Complete && ctx.Err() == nil && o.Run.Logf != nil {
			o.Run.Logf("there may be a smaller run: %v", cmp.Or(err, errors.New("the time to shrink it ran out")))
		}
	}
	if o.Run.Dir, err = results.Create(root, string(f.Claim)); err != nil {
		return nil, nil, err
	}
	o.Run.Replay = results.CommandWith("replay", o.Run.Dir.Path())
	out, err := small.Run(context.WithoutCancel(ctx), o.Run)
	return o.Run.Dir, out, err
}

// CaseOf returns a run as [WriteCase] takes it, with the hash of its history.
func CaseOf(out *trial.Outcome) results.Test {
	t := out.Record()
	t.HistoryHash = out.Hash
	return t
}

// WriteCase keeps a run that broke the first of its claims in a directory, and returns the file.
// With t.HistoryHash set, a later run of the case reports whether its history has changed.
func WriteCase(dir string, t results.Test) (string, error) {
	// Only what decides the run: the file is meant to be committed.
	t.Schema, t.Started, t.Assay, t.Theory, t.Replay, t.Small = formats.Case.Current, time.Time{}, results.Build{}, nil, nil, false
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	// Another failure of the same seed is another case, and the same one is the same.
	plan := t
	plan.HistoryHash = ""
	text, err := json.Marshal(plan)
	if err != nil {
		return "", err
	}
	file := filepath.Join(dir, fmt.Sprintf("%s-%d-%.3x.json", t.Claims[0], t.Seed, sha256.Sum256(text)))
	return file, results.WriteJSON(file, t)
}

// Cases returns the files of the cases in a directory, by name; none if there is no such directory.
func Cases(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir) // no pattern: a test may be called R[1]
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var files []string
	for _, e := range entries {
		if filepath.Ext(e.Name()) == ".json" {
			files = append(files, filepath.Join(dir, e.Name()))
		}
	}
	return files, err
}

// known runs the cases that the hunt is about.
func (h *hunter) known(ctx context.Context) error {
	files, err := Cases(h.Known)
	if err != nil {
		return fmt.Errorf("reading the known failures: %w", err)
	}
	for _, file := range files {
		t, err := results.ReadTest(file)
		if err != nil {
			return err
		}
		if !h.covers(&t) {
			continue
		}
		t.Programs = results.Programs{} // it is about what is built now
		s, err := (&Failure{Test: t}).Spec(h.Base.Subject)
		if err != nil {
			return fmt.Errorf("a known failure cannot be run again: %w (if what it is about is gone, delete it)", rangecheck.InFile(file, err))
		}
		if s = s.WithCurrentWaits(); !h.swarm.counts(&s, t.Claims[0]) {
			continue
		}
		h.report.Known = append(h.report.Known, filepath.Base(file))
		o := h.observe(ctx, s)
		if change := formats.HistoryChange(t.HistoryHash, o.hash); change != "" && o.hash != "" && ctx.Err() == nil {
			h.report.Notes = append(h.report.Notes, fmt.Sprintf("Known failure %s: %s.", filepath.Base(file), change))
		}
		if f := o.failure; f != nil && ctx.Err() == nil {
			f.Case = filepath.Base(file)
			h.report.Regressions = append(h.report.Regressions, *f)
		}
	}
	return nil
}

// covers reports whether a case is of what is hunted: its setting, workload, claims and faults.
func (h *hunter) covers(t *results.Test) bool {
	s := &h.Base
	if t.Subject != s.Subject.Name || t.World != s.World || t.Setting != s.Setting || len(t.Claims) == 0 {
		return false
	}
	set, _ := s.Subject.Setting(s.Setting) // the swarm has seen both
	ours, _ := s.Subject.Workload(s.Workload, set)
	its, _ := s.Subject.Workload(t.Workload, set)
	quorums := (s.R == 0 || s.R == t.R) && (s.W == 0 || s.W == t.W)
	return ours.Name == its.Name && quorums && h.swarm.faults.allows(t.Plan.Nemesis) && (s.Claims == nil || slices.Contains(s.Answered(), t.Claims[0]))
}
