package nightly

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/symptom"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// Failure is a distinct way in which runs broke a promise or failed. One of the runs is saved.
type Failure struct {
	Stage string `json:"stage"`
	Cell  string `json:"cell"`
	// Claims are the broken promises, the most serious first. There are none if the run itself failed.
	Claims  []checkers.Claim `json:"claims"`
	Reason  string           `json:"reason"`
	Command string           `json:"command"`
	Path    string           `json:"path"`
	Test    results.Test     `json:"test"`
	// Detail distinguishes failures of one claim, such as two panics. It is often empty.
	Detail string `json:"detail,omitempty"`
	// Runs counts the runs that failed in this way, and Settings lists their settings.
	Runs     int      `json:"runs,omitempty"`
	Settings []string `json:"settings,omitempty"`
	// Since is the date of the earlier nightly run that found it. It is empty for a new failure.
	Since string `json:"since,omitempty"`
	// ShrunkTo is the number of operations after shrinking, or 0 if this nightly run did not shrink it.
	ShrunkTo int `json:"shrunk_to,omitempty"`

	known   *campaign.Known // the known failure that it repeats, if any
	unsaved *executed       // the simulated run, until it has a directory
}

func (f *Failure) symptom() symptom.Symptom {
	return symptom.Symptom{Setting: f.Test.Setting, Claims: f.Claims, Detail: f.Detail}
}

func symptomOf(k *campaign.Known) symptom.Symptom {
	return symptom.Symptom{Setting: k.Test.Setting, Claims: k.Claims, Detail: k.Detail}
}

// findFailure returns the first failure with a symptom, or nil.
func findFailure(all []Failure, s symptom.Symptom) *Failure {
	if at := slices.IndexFunc(all, func(f Failure) bool { return s.Same(f.symptom()) }); at >= 0 {
		return &all[at]
	}
	return nil
}

// mergeFailure appends a failure, or counts it for an earlier one with its symptom.
func mergeFailure(all []Failure, f Failure) []Failure {
	f.Runs = max(f.Runs, 1)
	first := findFailure(all, f.symptom())
	if first == nil {
		return append(all, f)
	}
	first.Runs += f.Runs
	first.Settings, first.Claims = union(first.Settings, f.Settings), union(first.Claims, f.Claims)
	return all
}

// union returns a and the elements of b that it lacks, without changing either.
func union[T comparable](a, b []T) []T {
	for _, x := range b {
		if !slices.Contains(a, x) {
			a = append(slices.Clip(a), x)
		}
	}
	return a
}

// distinct returns the distinct failures. Summaries of earlier releases list every failing run.
func (s *Summary) distinct() (all []Failure) {
	if len(s.Failures) > 0 && s.Failures[0].Runs > 0 {
		return s.Failures
	}
	for _, f := range s.Failures {
		all = mergeFailure(all, f)
	}
	return all
}

func (r *executed) symptom() symptom.Symptom {
	message := ""
	if r.err != nil {
		message = r.err.Error()
	}
	return symptom.Of(r.spec.Setting, r.broken, message)
}

// addFailure records a run that broke a promise or failed. Simulated runs are saved by saveFailures.
func (n *night) addFailure(stage *Stage, r *executed) {
	s := r.symptom()
	f := Failure{
		Stage: stage.Name, Cell: r.scope.label(), Test: hunt.Record(r.spec), Settings: []string{r.spec.Setting},
		Claims: s.Claims, Detail: s.Detail, known: r.known,
	}
	if k := r.known; k != nil && len(f.Claims) == 1 && len(k.Claims) > 1 && k.Claims[0] == f.Claims[0] {
		f.Claims = k.Claims // A shrunk run checks only the first of the claims that its original broke.
	}
	if f.describe(r); r.dir == nil {
		f.unsaved = &executed{spec: r.spec, err: r.err, took: cmp.Or(r.took, n.pace)} // without the history
	}
	f.Since = n.knownSince(f.symptom())
	n.summary.Failures = mergeFailure(n.summary.Failures, f)
}

// describe takes the reason, the command and the directory from a run.
func (f *Failure) describe(r *executed) {
	f.Command, f.Path = r.command(), r.path()
	switch {
	case len(r.broken) > 0:
		f.Reason = fmt.Sprintf("%s: %s", r.broken[0].Claim, r.broken[0].Reason)
	case len(f.Claims) == 0 && r.err != nil:
		f.Reason = "the run failed: " + r.err.Error()
	default:
		f.Reason += " (the saved repetition of the run did not fail in this way)"
	}
	if r.dir == nil {
		return
	}
	if run, err := results.Peek(r.dir.Path()); err == nil {
		f.Test, f.Command = run.Test, run.Test.ReplayCommand()
		if r.out != nil && experiment.Simulated(r.spec.World) {
			f.Test.HistoryHash = r.out.Hash
		}
	}
}

// needsShrinking is false for a known failure, which was shrunk when it was found.
func (f *Failure) needsShrinking() bool {
	return f.unsaved != nil && f.unsaved.err == nil && f.known == nil
}

func (n *night) toShrink() (count int) {
	for i := range n.summary.Failures {
		if n.summary.Failures[i].needsShrinking() {
			count++
		}
	}
	return count
}

// saveFailures gives each simulated failure its directory. They share the remaining time for
// shrinking. After an interruption they are saved as they are.
func (n *night) saveFailures(ctx context.Context) (err error) {
	for i := range n.summary.Failures {
		if f := &n.summary.Failures[i]; f.unsaved != nil && !f.needsShrinking() {
			err = errors.Join(err, n.save(ctx, f, 0))
		}
	}
	for i := range n.summary.Failures {
		if f := &n.summary.Failures[i]; f.needsShrinking() {
			n.progress("shrinking: %s", f.Cell)
			left := n.left(n.deadline())
			share := (left - min(left/2, n.savingTime())) / time.Duration(n.toShrink())
			err = errors.Join(err, n.save(ctx, f, share))
		}
	}
	return err
}

func (n *night) save(ctx context.Context, f *Failure, shrinkFor time.Duration) error {
	s, shrink, o := f.unsaved.spec, f.needsShrinking(), campaign.SaveOptions{Root: n.runsDir()}
	if shrink && shrinkFor > 0 && ctx.Err() == nil {
		o.Claim, o.Time, o.Seeds, o.Jobs = f.Claims[0], shrinkFor, hunt.ShrinkSeeds, n.cfg.Workers
		s.Claims = []checkers.Claim{o.Claim}
	} else {
		ctx = context.WithoutCancel(ctx)
	}
	saved, err := campaign.Save(ctx, s, o)
	if saved.Dir == nil {
		f.unsaved = nil
		return fmt.Errorf("running %s again for its counterexample: %w", s.Name(), err)
	}
	again := newExecuted(saved.Spec, saved.Outcome, err)
	if saved.Runs > 1 && f.Detail != "" && again.symptom().Detail != f.Detail { // Shrinking led to a different crash.
		return errors.Join(os.RemoveAll(saved.Dir.Path()), n.save(ctx, f, 0))
	}
	again.dir, f.unsaved = saved.Dir, nil
	f.describe(&again)
	if saved.Runs > 1 {
		f.ShrunkTo = saved.Ops
	} else if shrink {
		why := cmp.Or(saved.ShrinkErr, errors.New("no smaller run was found in time"))
		n.summary.skip("shrinking %s: %v", f.Path, why)
	}
	return nil
}
