// Package rerun measures how often a stored failure recurs after a change.
//
// A change of the nodes' arguments or source makes a simulated run a different run, so one passing
// run proves little. A rerun keeps the stored faults and load, tries the seeds that follow the stored
// one, and compares the rate of the failure with its rate without the change: the baseline.
//
// The stored seed is run first, and counts in neither rate. It was selected because it failed, so it
// would make the baseline too high.
//
// Rates count only decided runs. A rate is lower if Fisher's exact test, one-sided, gives p < 0.01.
// [ledger.Run.AsRepetition] says which runs are decided, and [Source] lists the origins of the baseline.
//
// A shrunk simulated run gets back the clients and rate of a Go test, and some time around its faults. Except in
// the program world, any code of its claim then counts as a recurrence.
package rerun

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// Config describes a rerun.
type Config struct {
	// Stored is the run that failed, and Failure the one of its failures to look for.
	Stored  *results.Run
	Failure failure.Kind
	// Original is the spec of Stored.
	Original experiment.Spec
	Changes  Changes
	// Runs is the number of seeds, with and without the changes. If it and For are 0, the number
	// depends on the world, and grows while the runs are too few for a conclusion.
	Runs int
	// For is the time after which the runs are stopped, also those in progress. It starts with the load
	// of the first run. 0 means no limit.
	For  time.Duration
	Jobs int
	// Out is the parent of the directory of the first failure.
	Out string
	// Run has the options of every run.
	Run experiment.Options
	// Replay, if not nil, returns the command that a saved run names for repeating it.
	Replay func(dir string) []string
	// Progress, if not nil, is called after every run with the number of seeds that are planned so far.
	Progress func(r *Report, planned int)
}

// defaultRuns returns the default number of seeds, and the limit up to which it may double.
func defaultRuns(w experiment.World) (least, most int) {
	switch {
	case w.StateMachines:
		return 200, 3200
	case w.Simulated:
		return 20, 80
	}
	return 5, 20
}

// series is a rerun in progress.
type series struct {
	Config
	world  experiment.World
	report *Report
	failed failure.Activity // of the stored run
	// changed and unchanged are the runs whose seeds vary. unchanged is nil if it cannot be run.
	changed, unchanged *experiment.Spec
	// recurrence and other are the first changed runs with the failure and with a different one.
	recurrence, other *finding
	limit             timeLimit

	mu         sync.Mutex // for the runs that were stopped
	unfinished int
	furthest   *Position
}

// finding is a run to keep. A run in real time has its directory already.
type finding struct {
	spec experiment.Spec
	dir  *results.Dir
}

// Run carries out a rerun. If ctx ends it early, the report has the runs until then. The report is
// also returned with an error in saving a run.
func Run(ctx context.Context, c Config) (*Report, error) {
	if err := rangecheck.First(rangecheck.Range[int]{Flag: "runs", Most: mostRuns, Or: "0: the default"}.Check(c.Runs),
		rangecheck.Range[time.Duration]{Flag: "for",
			Most: rangecheck.Longest}.Check(c.For), experiment.Workers.Check(c.Jobs)); err != nil {
		return nil, err
	}
	c.Original.Programs = results.Programs{}
	s := &series{Config: c, world: experiment.WorldNamed(c.Original.World)}
	if !s.world.Compiled && c.Stored.Test.Small {
		s.Failure.Code = "" // shrinking there keeps only the claim, and the code depends on the load
	}
	s.report = &Report{Schema: reportSchema, Path: c.Stored.Path, Failure: s.Failure, Changes: c.Changes.describe()}
	exact, changed := c.Changes.apply(c.Original), c.Changes.apply(s.widened(c.Original))
	s.changed = &changed
	tested := checkers.ResultOf(c.Stored.Verdicts.Results, checkers.Tested)
	s.failed = failure.ActivityOf(c.Stored.History, c.Stored.Account, tested)
	s.report.require(campaign.ScopeOf(&changed))
	if err := cmp.Or(exact.Validate(), changed.Validate(), changed.FitsMemory(s.pool().Workers())); err != nil {
		return nil, err
	}
	stored, err := readBaseline(c.Stored, s.Failure)
	if err != nil {
		return nil, err
	}
	var limited context.Context
	limited, s.limit = withTimeLimit(ctx, c.For)
	defer s.limit.stop()
	if !s.world.Simulated {
		s.planRealBaseline(stored)
	} else if err := s.runStoredSeed(ctx, limited, exact, stored); err != nil {
		return nil, err
	}
	if limited.Err() == nil {
		s.limit.start()
		if err := s.runStages(limited); err != nil {
			return nil, err
		}
	}
	s.report.Interrupted = ctx.Err() != nil
	s.report.OutOfTime = ctx.Err() == nil && limited.Err() != nil
	s.report.Unfinished, s.report.Furthest = s.unfinished, s.furthest
	s.report.finish()
	s.storeBaseline(stored)
	return s.report, s.saveFinding(context.WithoutCancel(ctx))
}

func (s *series) pool() campaign.Pool { return campaign.PoolFor(s.world.Name, s.Jobs) }

// widened returns the spec whose seed is varied.
func (s *series) widened(spec experiment.Spec) experiment.Spec {
	if !s.Stored.Test.Small {
		return spec
	}
	return campaign.Widened(spec, s.Failure.Claim)
}

// classify returns a run as evidence about the failure.
func (s *series) classify(ctx context.Context, spec *experiment.Spec, out *trial.Outcome, err error) ledger.Run {
	counts := func(c checkers.Claim) bool { return c == s.Failure.Claim || !out.Result(c).Informational }
	return campaign.Classify(ctx, spec, out, err, counts).AsRepetition(s.failed, s.Failure.Claim)
}

// runStoredSeed runs the stored seed with the changes. That shows whether the source has changed, and
// so which baseline there can be. The context limited also ends with the time limit, which is no error.
func (s *series) runStoredSeed(ctx, limited context.Context, exact experiment.Spec, stored *Count) error {
	out, err := s.execute(limited, exact, s.Run)
	run := s.classify(limited, &exact, out, err)
	class := classOf(run, s.Failure)
	switch run.Status() {
	case tally.Interrupted:
		return ctx.Err()
	case tally.Failed:
		return fmt.Errorf("running the stored seed with the changes: %w", err)
	case tally.Broken: // a pass of this seed is no evidence
		s.report.Ledger.Add(run)
	case tally.Unknown:
		s.report.StoredSeedWhy = run.Reason()
	}
	s.report.StoredSeed, s.report.StoredSeedOthers = class, otherFailures(run, s.Failure)
	if limited.Err() == nil {
		s.planSimulatedBaseline(ctx, out, stored)
	}
	if len(s.report.Changes) > 0 {
		s.note(class, finding{spec: exact})
	}
	return ctx.Err()
}

// note remembers a changed run if it is the first with the failure, or with another one.
func (s *series) note(class Class, f finding) (kept bool) {
	switch {
	case class == Recurred && s.recurrence == nil:
		s.recurrence = &f
	case class == OtherFailure && s.other == nil && s.recurrence == nil:
		s.other = &f
	default:
		return false
	}
	return true
}

// runStages runs the seeds. With the default number, it doubles that while more runs may bring a conclusion.
func (s *series) runStages(ctx context.Context) error {
	runs, most := defaultRuns(s.world)
	if s.Runs > 0 || s.For > 0 {
		runs = cmp.Or(s.Runs, mostRuns)
		most = runs
	}
	for ; ; runs *= 2 {
		if err := s.runUpTo(ctx, runs); err != nil {
			return err
		}
		s.report.conclude()
		if runs >= most || ctx.Err() != nil || !s.report.needsMoreRuns() {
			return nil
		}
	}
}

// runUpTo completes both counts to a number of seeds. It takes turns, so that they are about equal
// whenever it is stopped.
func (s *series) runUpTo(ctx context.Context, runs int) (err error) {
	changed, unchanged := s.report.Changed.Runs, runs
	if s.unchanged != nil {
		unchanged = s.report.Unchanged.Runs
	}
	s.pool().Run(ctx, func() campaign.Job {
		switch {
		case unchanged < changed:
			unchanged++
			return s.job(*s.unchanged, unchanged, s.report.Unchanged, runs, &err)
		case changed < runs:
			changed++
			return s.job(*s.changed, changed, &s.report.Changed, runs, &err)
		}
		return nil
	})
	return err
}

// job runs the nth seed after the stored one, and adds it to a count. It reports in fatal why the
// series cannot go on.
func (s *series) job(spec experiment.Spec, n int, count *Count, planned int, fatal *error) campaign.Job {
	spec = campaign.Variation(spec, n)
	isChanged := count == &s.report.Changed
	return func(ctx context.Context) campaign.Delivery {
		options := s.Run
		if isChanged && !s.world.Simulated { // it cannot be repeated to save it
			dir, err := results.Create(s.Out, directoryName(&spec))
			if err != nil {
				return func() bool { *fatal = err; return false }
			}
			options.Dir, options.Replay = dir, results.CommandWith("rerun", dir.Path())
			if s.Replay != nil {
				options.Replay = s.Replay(dir.Path())
			}
		}
		out, err := s.execute(ctx, spec, options)
		run := s.classify(ctx, &spec, out, err)
		run.Number = n
		if run.Status() == tally.Interrupted {
			discard(options.Dir)
			return func() bool { return true } // a later seed may have failed already
		}
		return func() bool {
			class := classOf(run, s.Failure)
			if isChanged && !s.world.Simulated && n == 1 && class == Failed { // its directory has the logs
				*fatal = err
				return false
			}
			count.add(run, s.Failure)
			if isChanged {
				s.report.Ledger.Add(run)
			}
			mayDiffer := isChanged && (!s.world.Simulated || len(s.report.Changes) > 0)
			if !mayDiffer || !s.note(class, finding{spec, options.Dir}) {
				discard(options.Dir)
			}
			if s.Progress != nil {
				s.Progress(s.report, planned)
			}
			return true
		}
	}
}

// discard removes a run directory that this rerun has created. dir may be nil.
func discard(dir *results.Dir) {
	if dir != nil {
		_ = os.RemoveAll(dir.Path()) // a directory that remains is harmless
	}
}

func directoryName(s *experiment.Spec) string { return s.Name() + "-rerun" }

// saveFinding saves the first recurrence, or else the first run with another failure.
func (s *series) saveFinding(ctx context.Context) error {
	f := cmp.Or(s.recurrence, s.other)
	if f == nil {
		return nil
	}
	if s.other != nil && s.other != f {
		discard(s.other.dir)
	}
	var err error
	if f.dir == nil {
		o := campaign.SaveOptions{Root: s.Out, Name: directoryName}
		o.Run = s.Run
		o.Run.Small = s.Stored.Test.Small
		if s.Replay != nil {
			o.Replay = func(_ *experiment.Spec, dir *results.Dir) []string { return s.Replay(dir.Path()) }
		}
		var saved campaign.Saved
		saved, err = campaign.Save(ctx, f.spec, o)
		if f.dir = saved.Dir; saved.Outcome == nil {
			return fmt.Errorf("saving the run with seed %d: %w", f.spec.Seed, err)
		}
	}
	s.report.Saved = f.dir.Path()
	return err
}

// sameHistory reports whether a run has repeated the stored one.
func (s *series) sameHistory(out *trial.Outcome) bool {
	return out != nil && s.Stored.Verdicts.Judged(out.Run.History) && s.Failure.In(out.Results)
}
