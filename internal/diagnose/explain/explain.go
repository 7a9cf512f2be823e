package explain

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/base/deadline"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// Options select the failure and limit the work. At least one of Time and Runs must be positive.
type Options struct {
	// Claim is a claim that the run broke.
	Claim checkers.Claim
	// Time limits the work after the programs are built. 0 means no limit.
	Time time.Duration
	// Runs limits the number of continuations. With it and without Time, the result depends only on the run.
	Runs int
	// Jobs is the number of continuations at a time; 0 means one per processor.
	Jobs int
	// Execution has the fields Clients and Building of every execution.
	Execution experiment.Options
	// Progress, if not nil, is called during the replay and after each continuation.
	Progress func(Progress)
}

// DefaultTime is the time limit if the user sets none.
const DefaultTime = 2 * time.Minute

// Progress is the state of the work.
type Progress struct {
	Done float64 // of the budget, from 0 to 1
	Runs int     // continuations; 0 during the replay
	// From and To are the present estimate of the window.
	From, To time.Duration
	Ranking  bool // the search for the window is over
}

const (
	// searchShare is the part of the budget that the search may use if a ranking follows, and
	// maxSearchShare the part while it has no window.
	searchShare, maxSearchShare = 0.55, 0.85
	// lag is how many continuations may be in progress with Options.Runs. Each is chosen without the
	// results of the others, so the number must not depend on the machine.
	lag = 4
	// maxErrors ends the work if most continuations cannot be completed.
	maxErrors = 10
)

// Run explains the failure of a stored run, whose spec is given. If ctx ends after the bytes
// were followed or the first continuation, Run returns the result so far.
func Run(ctx context.Context, run *results.Run, spec experiment.Spec, o Options) (*rundir.Explanation, error) {
	broken := checkers.ResultOf(run.Verdicts.Results, o.Claim)
	x := &explainer{Options: o, run: run, spec: spec, broken: &broken, kind: failure.Of(&broken),
		pool: campaign.PoolFor(spec.World, o.Jobs), programs: experiment.WorldNamed(spec.World).Compiled}
	x.ranks = x.programs
	x.pool.Window = 2*x.pool.Workers() - 1
	if o.Runs > 0 {
		x.pool.Window = lag
	}
	if err := spec.FitsMemory(min(x.pool.Workers(), x.pool.Window)); err != nil {
		return nil, fmt.Errorf("%w; or use fewer --jobs", err)
	}
	x.result = rundir.Explanation{Schema: formats.Explanation.Current, Claim: x.kind.Claim, Code: x.kind.Code}
	x.spec.Budget, x.spec.InSeries = campaign.RepeatableBudget, true
	work, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	x.expire = func() { stop(errExpired) }
	defer x.stopClock()

	var err error
	if x.programs {
		err = x.follow(work)
	}
	if err == nil {
		err = x.replay(work)
	}
	if err != nil && work.Err() == nil {
		return nil, err
	}
	if err == nil {
		x.search(work)
	}
	if x.result.Runs == 0 && x.result.Life == nil {
		if x.result.Errors > 0 {
			return nil, fmt.Errorf("no continuation could be completed: %s", x.result.Error)
		}
		return nil, cmp.Or(ctx.Err(), errExpired)
	}
	if w := x.result.Window; w != nil {
		x.describeWindow(work, w)
	}
	if x.ranks && x.result.Runs > 0 {
		x.result.Ranking = x.compare(work)
	}
	x.result.Interrupted = ctx.Err() != nil
	return &x.result, nil
}

// Save stores an explanation in the run and its directory, and renders the run's page with it.
func Save(run *results.Run, e *rundir.Explanation) error {
	run.Explanation = e
	dir, err := results.Open(run.Path)
	if err != nil {
		return err
	}
	if err := dir.WriteExplanation(e); err != nil {
		return err
	}
	return results.WritePage(dir, run)
}

var errExpired = errors.New("the time ran out before the first continuation ended: allow more time")

// explainer is the state of one call of Run. Jobs only read the fields that precede result.
type explainer struct {
	Options
	run      *results.Run
	spec     experiment.Spec // with the cutoff of the load
	broken   *checkers.Result
	kind     failure.Kind
	pool     campaign.Pool
	programs bool  // the run is in the program world
	ranks    bool  // the functions are ranked
	verified bool  // a whole replay has had the stored history
	origin   int64 // the world's time at the history's time 0
	began    time.Time

	result  rundir.Explanation
	curve   *curve
	started int           // continuations
	longest time.Duration // of one run, in real time
	expire  func()
	timer   *time.Timer
}

// startClock starts the time limit, unless it is running.
func (x *explainer) startClock() {
	if !x.began.IsZero() {
		return
	}
	if x.began = time.Now(); x.Time > 0 {
		x.timer = time.AfterFunc(x.Time, x.expire)
	}
}

func (x *explainer) stopClock() {
	if x.timer != nil {
		x.timer.Stop()
	}
}

// spent returns the share of the budget that so many continuations and the time so far have used.
func (x *explainer) spent(runs int) (share float64) {
	if x.Runs > 0 {
		share = float64(runs) / float64(x.Runs)
	}
	if x.Time > 0 {
		share = max(share, float64(time.Since(x.began))/float64(x.Time))
	}
	return share
}

func (x *explainer) report(ranking bool) {
	if x.Progress == nil {
		return
	}
	p := Progress{Done: min(1, x.spent(x.result.Runs)), Runs: x.result.Runs, Ranking: ranking}
	if x.curve != nil {
		from, to := x.curve.window()
		p.From, p.To = x.curve.time(from), x.curve.time(to)
	}
	x.Progress(p)
}

// end returns when the load ends, at the horizon or else in the original run.
func (x *explainer) end() time.Duration {
	return cmp.Or(x.spec.Cutoff.Load, time.Duration(x.run.History.End()))
}

// search estimates the curve and its window.
func (x *explainer) search(ctx context.Context) {
	end := x.end()
	if x.result.Horizon > 0 && x.broken.Lost == 0 { // the history alone shows the violation
		end = x.evident()
	}
	c := newCurve(end, x.run.History.Faults)
	x.curve = c
	share, perSide := 1.0, 50
	if x.programs { // the runs are costly
		perSide = 10
	}
	if x.ranks { // the ranking needs the rest
		share = searchShare
	}
	x.probe(ctx, func() bool { return x.spent(x.started) >= share || c.settled(perSide) })
	if x.ranks && ctx.Err() == nil { // a ranking without a window is worth little
		x.probe(ctx, func() bool { return x.spent(x.started) >= maxSearchShare || c.rise() != nil || c.failsFromStart() })
	}
	x.result.Points, x.result.Window, x.result.FromStart = c.chances(), c.rise(), c.failsFromStart()
	x.result.Curve = summarize(x.result.Points, x.result.Window)
}

// probe adds continuations to the curve until enough reports true, and at least one in all.
func (x *explainer) probe(ctx context.Context, enough func() bool) {
	x.pool.Run(ctx, func() campaign.Job {
		// The last continuations must end in time for the run that records the window's messages.
		late := x.Time > 0 && deadline.Passed(x.began.Add(x.Time-3*x.longest))
		if x.started > 0 && (late || enough()) {
			return nil
		}
		i := x.curve.next(x.started)
		return x.continuation(x.forkAt(x.curve.time(i)), nil, func(v outcome) {
			x.curve.add(i, v == failed)
			x.report(false)
		})
	})
}

// forkAt returns the spec of the next continuation, with a fork at a time and no faults after it.
func (x *explainer) forkAt(at time.Duration) experiment.Spec {
	s := x.spec
	s.Forks = slices.DeleteFunc(slices.Clone(s.Forks), func(f harness.Fork) bool { return f.At >= at })
	s.Forks = append(s.Forks, harness.Fork{At: at, Seed: gen.Derive(^s.Seed, uint64(x.started))})
	s.Cutoff.Faults = max(at, 1)
	return s
}

// outcome is the result of a continuation.
type outcome int

const (
	passed    outcome = iota // it did not break the claim
	failed                   // it had the same failure
	otherCode                // it broke the claim in another way
)

// continuation returns the job that executes a spec. It fills cover, which may be nil, and then calls
// deliver unless the run could not be completed.
func (x *explainer) continuation(s experiment.Spec, cover *instrument.Cover, deliver func(outcome)) campaign.Job {
	x.started++
	return func(ctx context.Context) campaign.Delivery {
		began := time.Now()
		if x.Time > 0 { // a checker does not watch ctx
			s.Budget.Time = max(time.Millisecond, x.began.Add(x.Time).Sub(began))
		}
		out, err := experiment.Execute(ctx, s, experiment.Options{Clients: x.Execution.Clients, Cover: cover})
		if ctx.Err() != nil {
			return nil
		}
		v, took := passed, time.Since(began)
		if out != nil {
			switch r := out.Result(x.kind.Claim); {
			case x.kind.Matches(&r):
				v, err = failed, nil
			case r.Verdict == checkers.Broken:
				v = otherCode
			case r.RanOut != "" && err == nil:
				err = fmt.Errorf("%s was not decided: %s", r.Claim, r.Reason)
			}
		}
		return func() bool {
			e := &x.result
			if err != nil {
				e.Errors, e.Error = e.Errors+1, cmp.Or(e.Error, err.Error())
				return e.Errors < max(maxErrors, e.Runs)
			}
			e.Runs, x.longest = e.Runs+1, max(x.longest, took)
			if v == otherCode {
				e.OtherCode++
			}
			deliver(v)
			return true
		}
	}
}
