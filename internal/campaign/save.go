package campaign

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/diagnose/life"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// SaveOptions says how a run is shrunk and saved.
type SaveOptions struct {
	// Claim is the claim that the run breaks. If it is "", the run is saved as it is, whatever its verdict.
	Claim checkers.Claim
	// ShrinkOptions bound the search for a smaller run; there is none if their Time is 0. Their Run
	// options also apply to the run that is saved.
	experiment.ShrinkOptions
	// MustShrink makes a failed search an error. By default the original run is saved instead.
	MustShrink bool
	// Interruptible lets the end of the context also abandon the run that is saved. The result then has only the
	// smallest spec so far, and the error is that of the context.
	Interruptible bool
	// Root is the parent of the run directory. If it is "", the run is only executed.
	Root string
	// Name names the run directory. The default is the name of the saved spec.
	Name func(saved *experiment.Spec) string
	// Replace removes an earlier run directory of that name, and does not sync the new one. It is for
	// runs that are cheaper to repeat than to sync.
	Replace bool
	// Replay returns the command that repeats the saved run; dir may be nil. The default is a run
	// command if flags can express the run, and otherwise a replay or, in real time, a rerun of its directory.
	Replay func(saved *experiment.Spec, dir *results.Dir) []string
}

// Saved is a run that [Save] has executed again.
type Saved struct {
	// Shrunk has the spec of the saved run. Its Runs is 0 if the run was not shrunk.
	experiment.Shrunk
	// ShrinkErr is why the search for a smaller run failed. The original run was saved instead or,
	// in real time, the smallest so far.
	ShrinkErr error
	Dir       *results.Dir
	Outcome   *trial.Outcome
}

// Save shrinks a simulated run and executes the result once more to write its run directory. If ctx
// ends the search, the smallest run so far is still saved. In real time, the saved run is a failing run
// of the search, or the original one. The report of a simulated program also says what happened to the bytes
// behind its failure.
//
// After a search, the outcome's record also has the rate of the failure, for [Known.Recheck]. Measuring it
// gets the time that the search left, and at least a quarter of o.Time.
func Save(ctx context.Context, s experiment.Spec, o SaveOptions) (Saved, error) {
	if o.Claim != "" && !experiment.Simulated(s.World) {
		return o.saveRecipe(ctx, s)
	}
	began := time.Now()
	saved, err := o.saveSimulated(ctx, s)
	if err == nil && experiment.WorldNamed(s.World).Compiled {
		err = saved.followBytes(ctx, o.Run)
	}
	if err == nil && saved.Runs > 0 {
		ctx, cancel := context.WithTimeout(ctx, max(o.Time-time.Since(began), o.Time/4))
		defer cancel()
		trial.SetRecurrence(saved.Outcome, saved.measure(ctx, s, &o))
	}
	return saved, err
}

// measure returns the rate of the failure around the original run or the shrunk one, whichever is higher.
// Shrinking may have removed what makes the failure likely with other seeds.
func (s *Saved) measure(ctx context.Context, original experiment.Spec, o *SaveOptions) *rundir.Recurrence {
	result := s.Outcome.Result(s.Claim)
	kind := failure.Of(&result)
	kind.Code = ""                           // it depends on the load
	original.Schedule, _ = original.Faults() // shrinking has drawn them without an error
	original.UntilExcepted = s.Spec.UntilExcepted

	specs := []variable{{spec: original}, {spec: Widened(s.Spec, s.Claim)}}
	if untargeted, ok := withoutTargetedFaults(ctx, original, o.Run); ok {
		specs = append(specs, untargeted)
	}
	return measure(ctx, kind, o.Run, o.Jobs, specs...)
}

func (o *SaveOptions) saveSimulated(ctx context.Context, s experiment.Spec) (saved Saved, err error) {
	saved.Shrunk = experiment.Shrunk{Spec: s, Claim: o.Claim}
	if o.Claim != "" && (o.Time != 0 || o.MustShrink) {
		switch smaller, err := experiment.Shrink(ctx, s, o.Claim, o.ShrinkOptions); {
		case smaller.Runs > 0:
			saved.Shrunk = smaller
		case o.MustShrink:
			return saved, err
		default:
			saved.ShrinkErr = err
		}
	}
	if o.Interruptible && ctx.Err() != nil {
		return saved, ctx.Err()
	}
	run, err := o.runOptions(&saved.Spec)
	if saved.Dir = run.Dir; err != nil {
		return saved, err
	}
	switch {
	case o.Claim == "":
		saved.Outcome, err = experiment.Execute(ctx, saved.Spec, run)
	case o.Interruptible:
		saved.Outcome, err = saved.Run(ctx, run)
	default:
		saved.Outcome, err = saved.Run(context.WithoutCancel(ctx), run)
		return saved, err
	}
	if err != nil && ctx.Err() != nil && saved.Dir != nil { // an interrupted run is no evidence
		return Saved{Shrunk: saved.Shrunk}, errors.Join(ctx.Err(), os.RemoveAll(saved.Dir.Path()))
	}
	return saved, err
}

// followBytes adds the file operations behind the failure to the outcome and its directory, as assay explain does.
// That takes one replay. If the replay fails or ctx ends, the saved run is still valid without them.
func (s *Saved) followBytes(ctx context.Context, o experiment.Options) error {
	broken := s.Outcome.Broken()
	if len(broken) == 0 || ctx.Err() != nil {
		return nil
	}
	result := s.Outcome.Result(cmp.Or(s.Claim, broken[0].Claim))
	run := trial.Report(s.Outcome)
	c := life.Open(run, &result)
	if c == nil {
		return nil
	}
	found, _, err := c.Replay(ctx, s.Spec, o)
	if err != nil && ctx.Err() == nil && o.Logf != nil {
		o.Logf("the report lacks the file operations behind the failure: %v", err)
	}
	if found == nil {
		return nil
	}
	run.Explanation = &rundir.Explanation{
		Schema: formats.Explanation.Current, Claim: result.Claim, Code: result.Code, Life: found,
	}
	if s.Dir == nil {
		return nil
	}
	if err := s.Dir.WriteExplanation(run.Explanation); err != nil {
		return err
	}
	return results.WritePage(s.Dir, run)
}

func (o *SaveOptions) saveRecipe(ctx context.Context, s experiment.Spec) (Saved, error) {
	o.Save = o.runOptions
	small, err := experiment.Shrink(ctx, s, o.Claim, o.ShrinkOptions)
	if small.Recurrence == nil {
		return Saved{}, err
	}
	if r := small.Recurrence; r.Runs > 1 { // the run for which the recipe was selected would inflate the rate
		activity := Classify(ctx, &small.Spec, r.Example, nil, nil).Activity
		trial.SetRecurrence(r.Example, &rundir.Recurrence{Failed: r.Failed - 1, Runs: r.Runs - 1, Activity: activity})
	}
	return Saved{Shrunk: small, ShrinkErr: err, Dir: small.Recurrence.ExampleDir, Outcome: small.Recurrence.Example}, nil
}

// runOptions creates the directory of a run, and returns the options that save it there.
func (o *SaveOptions) runOptions(s *experiment.Spec) (run experiment.Options, err error) {
	run = o.Run
	run.Reported = true
	switch run.Dir, err = o.createDir(s); {
	case err != nil:
	case o.Replay != nil:
		run.Replay = o.Replay(s, run.Dir)
	case run.Dir != nil && !s.Told():
		run.Replay = RepeatCommand(s, run.Dir)
	}
	return run, err
}

// RepeatCommand returns the command that repeats a saved run from its directory.
func RepeatCommand(s *experiment.Spec, dir *results.Dir) []string {
	if experiment.Simulated(s.World) {
		return results.CommandWith("replay", dir.Path())
	}
	return results.CommandWith("rerun", dir.Path())
}

func (o *SaveOptions) createDir(s *experiment.Spec) (*results.Dir, error) {
	if o.Root == "" {
		return nil, nil
	}
	name := s.Name()
	if o.Name != nil {
		name = o.Name(s)
	}
	if old, err := results.Open(filepath.Join(o.Root, name)); err == nil && o.Replace && experiment.Simulated(s.World) {
		if err := os.RemoveAll(old.Path()); err != nil {
			return nil, fmt.Errorf("replacing an earlier run directory: %w", err)
		}
	}
	dir, err := results.Create(o.Root, name)
	if err != nil {
		return nil, err
	}
	dir.NoSync = o.Replace
	return dir, nil
}
