package experiment

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/workpool"
	"github.com/assay-chaos/assay/internal/diagnose/violation"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// failing is a run with the failure.
type failing struct {
	Recurrence
	spec     Spec
	episodes []int // the position of each episode in the original schedule
	ops      int
	// at is when the violation was complete, as an offset from the start of the fault phase in the plan. If only the
	// final state shows the violation, as it does a lost write, that is a lower bound.
	at time.Duration
	// begun episodes and needed operations had started by then.
	begun, needed int
}

// locate returns nil unless a run has the failure.
func (k *shrinker) locate(s Spec, out *trial.Outcome, dir *results.Dir) *failing {
	if !k.kind.In(out.Results) {
		return nil
	}
	r, h, account := out.Result(k.kind.Claim), out.Run.History, out.Run.Account
	end := h.End()
	if m := violation.Locate(h, account, &r); m.Evidence != violation.None {
		end = m.At
	}
	f := &failing{spec: s, ops: len(h.Ops), Recurrence: Recurrence{Example: out, ExampleDir: dir}}
	f.needed = slices.IndexFunc(h.Ops, func(op history.Op) bool { return op.Call > end })
	var late time.Duration
	for i := range s.Schedule {
		f.episodes = append(f.episodes, i)
		if account == nil || i >= len(account.Planned) || account.Planned[i].ID == nil {
			continue
		}
		planned := account.Planned[i]
		if slices.ContainsFunc(h.Faults, func(f history.Fault) bool { return f.ID == *planned.ID && f.Start <= end }) {
			f.begun, late = i+1, planned.Late
		}
	}
	f.at = min(time.Duration(end)-s.Before-late, s.During)
	for _, phase := range h.Phases {
		if phase.Name == history.PhaseRecovery && phase.Start <= end {
			f.at = s.During + time.Duration(end-phase.Start)
		}
	}
	return f
}

// begin makes the original run the base, with a fixed schedule and only the broken claim. The spec has to fail again,
// unless its run in real time is stored.
func (k *shrinker) begin(s Spec) (err error) {
	claim, stored := k.kind.Claim, k.opts.Original
	s.Schedule, err = s.Faults()
	if err != nil {
		return err
	}
	x, err := s.Expect(claim)
	if err != nil {
		return err
	}
	_, err = CopySchedule(s.Schedule)
	k.promised, k.maxOps, s.copyFaults = x.Holds, s.MaxOps, err == nil
	if stored != nil {
		s.UntilExcepted = stored.Test.UntilExcepted
	}
	s.informational = slices.DeleteFunc(slices.Clone(s.Informational()), func(c checkers.Claim) bool { return c == claim })
	s.KeepLoad()
	s.Claims = []checkers.Claim{claim}
	adopt := func(_ int, f *failing) (proceed bool) {
		if f == nil {
			return true
		}
		if k.replays {
			f.spec.UntilExcepted = f.Example.Record().UntilExcepted // an excused violation must not replace this one
		} else {
			f.Failed, f.Runs = 1, max(1, k.runs)
		}
		r := f.Example.Result(claim)
		k.kind = failure.Of(&r).Symptom()
		k.accept(f)
		return false
	}
	tries, absent := recipeTries, fmt.Errorf("%s was not broken again in %d runs with these faults", claim, recipeTries)
	if k.replays {
		tries, absent = 1, fmt.Errorf("%s is not broken by this run, so there is nothing to shrink", claim)
	} else if stored != nil && stored.Verdicts != nil && stored.History != nil && k.kind.In(stored.Verdicts.Results) {
		dir, err := results.Open(stored.Path)
		adopt(0, k.locate(s, trial.Stored(stored), dir))
		return err
	}
	k.execute(tries, func(n int) Spec { return reseeded(s, n) }, true, adopt)
	if k.base == nil {
		return cmp.Or(k.err, k.ctx.Err(), k.lastErr, s.Validate(), absent)
	}
	return nil
}

// sample repeats a run with other seeds until its rate of recurrence rests on a number of runs.
func (k *shrinker) sample(f *failing, runs int) {
	from := f.Runs
	spec := func(n int) Spec { return reseeded(k.uncut(f.spec), max(from, 1)+n) }
	k.execute(runs-from, spec, false, func(_ int, again *failing) bool {
		f.Runs++
		if again != nil {
			f.Failed++
		}
		return true
	})
}

// resolve returns nil for a spec that is invalid or not admitted, or under which the claim is no longer promised.
func (k *shrinker) resolve(s Spec) *Run {
	if k.opts.Admits != nil && !k.opts.Admits(&s) {
		return nil
	}
	s.InSeries = s.InSeries || k.replays
	run, err := s.Resolve()
	if err != nil || (k.promised && !run.deployed.Expect(k.kind.Claim).Holds) {
		return nil
	}
	return run
}

// mostWorkers bounds the default number of workers. Attempts after a successful one are wasted.
const mostWorkers = 4

// execute runs n specs, and delivers them in order until deliver returns false or the time is up. It delivers nil
// for a run without the failure. If save is set, a failing run in real time keeps its directory.
func (k *shrinker) execute(n int, spec func(i int) Spec, save bool, deliver func(i int, f *failing) bool) {
	if n <= 0 || k.over() {
		return
	}
	ctx, cancel := context.WithCancel(k.ctx)
	defer cancel()
	if !k.deadline.IsZero() {
		defer time.AfterFunc(time.Until(k.deadline), cancel).Stop()
	}
	jobs := make([]workpool.Job, n)
	for i := range jobs {
		jobs[i] = func(ctx context.Context) workpool.Delivery {
			s := spec(i)
			run := k.resolve(s)
			if run == nil {
				return func() bool { return deliver(i, nil) }
			}
			f, err := k.run(ctx, s, run, save)
			if ctx.Err() != nil || (err != nil && !k.replays) {
				return nil
			}
			return func() bool {
				k.runs++
				k.lastErr = err
				proceed := deliver(i, f)
				if k.opts.Progress != nil && k.best != nil {
					k.opts.Progress(k.result())
				}
				return proceed && !k.over()
			}
		}
	}
	workers := cmp.Or(k.opts.Jobs, min(runtime.GOMAXPROCS(0), mostWorkers))
	if n == 1 || k.cheap || !k.replays || !k.base.spec.copyFaults || k.base.spec.FitsMemory(workers) != nil {
		workers = 1
	}
	workpool.Pool{Jobs: workers, Window: workers}.Run(ctx, workpool.Each(jobs))
}

// run executes a spec. A simulated run that cannot be carried out does not have the failure.
func (k *shrinker) run(ctx context.Context, s Spec, run *Run, save bool) (*failing, error) {
	if !k.replays {
		return k.runRecipe(ctx, s, save)
	}
	out, err := run.Execute(ctx, k.opts.Run)
	if err != nil {
		return nil, err
	}
	return k.locate(s, out, nil), nil
}

// reseeded returns a run that shares no randomness with s, unless n is 0.
func reseeded(s Spec, n int) Spec {
	if n > 0 {
		s.Seed, s.Forks = s.Seed+uint64(n), nil
	}
	return s
}

// forked returns a run that has the randomness of s until a time of the history. From then on it
// keeps that randomness if n is 0, and draws anew otherwise.
func forked(s Spec, at time.Duration, n int) Spec {
	if n > 0 {
		s.Forks = slices.DeleteFunc(slices.Clone(s.Forks), func(f harness.Fork) bool { return f.At >= at })
		s.Forks = append(s.Forks, harness.Fork{At: at, Seed: s.Seed + uint64(n)})
	}
	return s
}
