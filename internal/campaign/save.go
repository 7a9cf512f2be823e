package campaign

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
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
// of the search, or the original one.
func Save(ctx context.Context, s experiment.Spec, o SaveOptions) (saved Saved, err error) {
	saved.Shrunk = experiment.Shrunk{Spec: s, Claim: o.Claim}
	if o.Claim != "" && !experiment.Simulated(s.World) {
		return o.saveRecipe(ctx, s)
	}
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

func (o *SaveOptions) saveRecipe(ctx context.Context, s experiment.Spec) (Saved, error) {
	o.Save = o.runOptions
	small, err := experiment.Shrink(ctx, s, o.Claim, o.ShrinkOptions)
	if small.Recurrence == nil {
		return Saved{}, err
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
