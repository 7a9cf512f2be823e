package experiment

import (
	"cmp"
	"context"
	"math"
	"runtime"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/workpool"
	"github.com/assay-chaos/assay/internal/diagnose/violation"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
)

// programShrinker shrinks a run of whole programs. Such a run costs seconds, and any change
// reschedules its goroutines, so a smaller run that has the bug often does not show it. The search
// therefore treats a failure as a chance event: it gives each candidate several attempts, as many as
// the observed rate of recurrence calls for, and makes the most profitable attempts first.
//
// Its decisions depend on the outcomes of runs and on their planned length, never on real time or
// on the number of workers.
type programShrinker struct {
	*shrinker
	kind failure.Kind
	// base is the smallest failing run so far.
	base failing
	// attempts counts the unsuccessful attempts of each candidate, by name.
	attempts map[string]int
	// recurred of sampled attempts with other randomness had the failure, on the candidate that became base.
	recurred, sampled int
}

// failing is a run with the failure.
type failing struct {
	spec Spec
	// episodes has the position of each episode in the original schedule.
	episodes []int
	// begun is how many episodes began before the violation.
	begun int
	// at is when the violation was complete, as an offset from the start of the fault phase in the
	// plan. It is beyond During for a violation in the recovery phase.
	at time.Duration
	// ops is how many operations were invoked until then.
	ops int
}

// A candidate is a smaller run that may have the failure.
type candidate struct {
	name string
	// tries limits its attempts, and gain weighs them against those of other candidates.
	tries int
	gain  float64
	// episodes are the positions of its episodes in the original schedule.
	episodes []int
	// attempt returns the run of an attempt, counted from 0.
	attempt func(n int) Spec
}

// mostWorkers bounds the default number of workers. Attempts after a successful one are wasted.
const mostWorkers = 4

// shrinkPrograms continues from the original run, which is k.best.
func (k *shrinker) shrinkPrograms(original *trial.Outcome) (complete bool) {
	r := original.Result(k.claim)
	p := &programShrinker{shrinker: k, kind: failure.Of(&r), attempts: map[string]int{}}
	episodes := make([]int, len(k.best.Spec.Schedule))
	for i := range episodes {
		episodes[i] = i
	}
	_, err := CopySchedule(k.best.Spec.Schedule)
	k.best.Spec.copyFaults = err == nil
	p.accept(k.best.Spec, episodes, original)

	// A tenth of the time is reserved for cutting the load, which nearly always succeeds.
	end := k.deadline
	k.deadline = end.Add(-k.opts.Time / 10)
	p.removeFaults()
	if !k.opts.SameNodes && p.first(p.smallerClusters()) {
		p.removeFaults()
	}
	for p.first(p.lighterLoads()) {
	}
	p.first(p.narrowerList())
	complete = !k.over()
	k.deadline = end
	for p.cutLoad(); p.first(p.sparserLoads()); {
		p.cutLoad()
	}
	return complete && !k.over()
}

// first makes the remaining attempts of the candidates until one has the failure, which becomes the
// base. An attempt ranks by what its candidate has cost by then, divided by the candidate's gain.
func (p *programShrinker) first(candidates []candidate) (found bool) {
	type attempt struct {
		*candidate
		n    int
		spec Spec
		rank float64
	}
	var queue []attempt
	for i := range candidates {
		c, cost := &candidates[i], 0.0
		for n := range c.tries {
			s := c.attempt(n)
			if cost += (s.Duration() + bootCost).Seconds(); n >= p.attempts[c.name] {
				queue = append(queue, attempt{c, n, s, cost / c.gain})
			}
		}
	}
	slices.SortStableFunc(queue, func(a, b attempt) int { return cmp.Compare(a.rank, b.rank) })
	specs := make([]Spec, len(queue))
	for i := range queue {
		specs[i] = queue[i].spec
	}
	p.execute(specs, func(i int, failed *trial.Outcome) bool {
		a := queue[i]
		if found = failed != nil; !found {
			p.attempts[a.name]++
			return true
		}
		if a.n > 0 {
			p.recurred, p.sampled = 1, a.n+1
		}
		p.accept(a.spec, a.episodes, failed)
		return false
	})
	return found
}

// bootCost is what starting a cluster costs, as a length of load.
const bootCost = 2 * time.Second

// execute runs specs in parallel, and delivers them in order until deliver returns false or the time
// is up. The outcome is nil unless the run has the failure. A run that is invalid or cannot be
// completed does not have it.
func (p *programShrinker) execute(specs []Spec, deliver func(i int, failed *trial.Outcome) bool) {
	if p.over() {
		return
	}
	ctx, cancel := context.WithCancel(p.ctx)
	defer cancel()
	defer time.AfterFunc(time.Until(p.deadline), cancel).Stop()
	jobs := make([]workpool.Job, len(specs))
	for i := range specs {
		jobs[i] = func(ctx context.Context) workpool.Delivery {
			run := p.resolve(specs[i])
			if run == nil {
				return func() bool { return deliver(i, nil) }
			}
			out, err := run.Execute(ctx, p.opts.Run)
			if ctx.Err() != nil {
				return nil
			}
			if err != nil || !p.kind.In(out.Results) {
				out = nil
			}
			return func() bool {
				p.best.Runs++
				proceed := deliver(i, out)
				p.report()
				return proceed && !p.over()
			}
		}
	}
	workers := cmp.Or(p.opts.Jobs, min(runtime.GOMAXPROCS(0), mostWorkers))
	if !p.base.spec.copyFaults || p.base.spec.FitsMemory(workers) != nil {
		workers = 1
	}
	workpool.Pool{Jobs: workers, Window: workers}.Run(ctx, workpool.Each(jobs))
}

// accept makes a run with the failure the base and the best run.
func (p *programShrinker) accept(s Spec, episodes []int, out *trial.Outcome) {
	h := out.Run.History
	p.best.Spec, p.best.Ops, p.best.Faults = s, len(h.Ops), len(s.Schedule)
	end := p.violationEnd(out)
	p.base = failing{spec: s, episodes: episodes[:len(s.Schedule)], at: time.Duration(end) - s.Before}
	if p.base.ops = slices.IndexFunc(h.Ops, func(op history.Op) bool { return op.Call > end }); p.base.ops < 0 {
		p.base.ops = len(h.Ops)
	}
	for i, planned := range out.Run.Account.Planned[:min(len(s.Schedule), len(out.Run.Account.Planned))] {
		if slices.ContainsFunc(h.Faults, func(f history.Fault) bool { return planned.ID != nil && f.ID == *planned.ID && f.Start <= end }) {
			p.base.begun, p.base.at = i+1, time.Duration(end)-s.Before-planned.Late
		}
	}
	for _, phase := range h.Phases {
		if phase.Name == history.PhaseRecovery && phase.Start <= end {
			p.base.at = s.During + time.Duration(end-phase.Start)
			return
		}
	}
	p.base.at = min(p.base.at, s.During)
}

// violationEnd returns when the violation was complete, on the history's clock. If only the final
// state shows it, as it does a lost write, that is a lower bound: the cause may come later.
func (p *programShrinker) violationEnd(out *trial.Outcome) (end int64) {
	r, h := out.Result(p.claim), out.Run.History
	if m := violation.Locate(h, out.Run.Account, &r); m.Evidence != violation.None {
		return m.At
	}
	return h.End()
}

// triesFor returns after how many unsuccessful attempts a candidate is given up, so that one which
// fails at the given share of the base's rate is missed with at most the probability miss.
func (p *programShrinker) triesFor(share, miss float64) int {
	rate := share * float64(p.recurred+1) / float64(p.sampled+2)
	return min(int(math.Ceil(math.Log(miss)/math.Log1p(-rate))), 5*int(cmp.Or(p.opts.Seeds, 5)))
}

// rateSample is on how many attempts the rate of recurrence rests before a fault is called necessary.
const rateSample = 6

// sampleRate repeats the base with other seeds, and reports whether its rate had to be sampled.
func (p *programShrinker) sampleRate() bool {
	var specs []Spec
	for n := p.sampled; n < rateSample; n++ {
		specs = append(specs, reseeded(p.base.spec, n+1))
	}
	p.execute(specs, func(_ int, failed *trial.Outcome) bool {
		if p.sampled++; failed != nil {
			p.recurred++
		}
		return true
	})
	return len(specs) > 0 && !p.over()
}

// reseeded returns a run that shares no randomness with s. It has no prefix to preserve, so its
// fault list, which the programs receive, can lose the kinds that its schedule does not have.
func reseeded(s Spec, n int) Spec {
	s.Seed, s.Forks = s.Seed+uint64(n), nil
	return narrowed(s)
}

// narrowed returns s with only the entries of its fault list that its schedule uses, if that is valid.
func narrowed(s Spec) Spec {
	listed, err := s.FaultList()
	narrow := s
	if narrow.Nemesis = kindsLeft(nemesis.OnNodes(listed, s.Nodes), s.Schedule); err != nil || narrow.Validate() != nil {
		return s
	}
	return narrow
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
