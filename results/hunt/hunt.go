// Package hunt searches a simulated world for a run that breaks a claim, and says how hard it
// looked. It knows no subject by name, and judges nothing itself.
//
// The rules of a hunt:
//
//   - Runs have numbers. Run i takes its chances from the seed of the hunt plus i.
//   - A run is drawn from the swarm (swarm.go), or is made from an earlier one that was exposed or showed a
//     rare behaviour (guide.go). Its number says which. Only drawn runs count for bounds (verdict.go).
//   - Runs come in blocks, which know nothing of each other. Shard s of n has the blocks s, s+n, …
//   - Run i is guided by the runs of its block up to i-[MostJobs], and runs are counted in order.
//   - Known failures come first (keep.go). The report ends with the first failure, unless the
//     hunt is to keep going.
//
// So a [Report] depends neither on the number of jobs nor, after [Merge], on that of shards.
//
// This package is part of assay's implementation. It keeps working for existing
// programs, but new code should not use it; see docs/packages.md.
package hunt

import (
	"cmp"
	"context"
	"runtime"
	"sync"
	"time"
)

// MostJobs is how many runs can be under way in one shard: guidance lags by so many.
const MostJobs = 32

// Run hunts. An error means that the hunt could not begin. If ctx is done later, the report is
// of the runs until then, and says so. It writes nothing: see [Report.Save] and [Failure.Keep].
func Run(ctx context.Context, cfg Config) (*Report, error) {
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	h, err := newHunter(ctx, cfg)
	if err != nil {
		return nil, err
	}
	if err := h.known(ctx); err != nil {
		return nil, err
	}
	if !h.report.over() {
		h.search(ctx)
	}
	h.report.Interrupted = ctx.Err() != nil
	return h.report, nil
}

// hunter is a hunt under way.
type hunter struct {
	Config
	swarm  *swarm
	report *Report
}

func newHunter(ctx context.Context, cfg Config) (*hunter, error) {
	s, err := newSwarm(ctx, cfg.Base, cfg.Pinned)
	if err != nil {
		return nil, err
	}
	return &hunter{Config: cfg, swarm: s, report: newReport(cfg.question(), cfg.Shard)}, nil
}

// task is one run on its way.
type task struct {
	number int
	corpus *corpus           // of its block
	lead   lead              // the zero one: it is drawn
	done   chan *observation // nil is received if the hunt ended first
}

// search plans runs and counts them, both in order and exactly MostJobs apart.
func (h *hunter) search(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	tasks := make(chan task, MostJobs)
	var wg sync.WaitGroup
	wg.Go(func() { h.dispatch(ctx, tasks) })
	defer wg.Wait()
	defer close(tasks)
	defer cancel()

	var pending []task
	var c *corpus
	for number := range h.numbers {
		if len(pending) == MostJobs {
			if !h.count(ctx, pending[0]) {
				return
			}
			pending = pending[1:]
		}
		if number%h.Block == 0 {
			c = newCorpus()
		}
		t := task{number: number, corpus: c, done: make(chan *observation, 1)}
		if !h.drawn(number) {
			t.lead = c.choose(h.chances(number, ofParents))
		}
		pending = append(pending, t)
		tasks <- t
	}
	for _, t := range pending {
		if !h.count(ctx, t) {
			return
		}
	}
}

// dispatch begins tasks in order, while there is time. Those that have begun are finished.
func (h *hunter) dispatch(ctx context.Context, tasks <-chan task) {
	var wg sync.WaitGroup
	defer wg.Wait()
	busy := make(chan struct{}, cmp.Or(h.Jobs, runtime.GOMAXPROCS(0)))
	began := time.Now()
	for t := range tasks {
		busy <- struct{}{}
		late := ctx.Err() != nil || h.For > 0 && time.Since(began) >= h.For
		wg.Go(func() {
			if !late {
				t.done <- h.try(ctx, t)
			}
			close(t.done)
			<-busy
		})
	}
}

func (h *hunter) try(ctx context.Context, t task) *observation {
	s, err := h.swarm.next(h.chances(t.number, ofRuns), h.Base.Seed+uint64(t.number), &t.lead)
	if err != nil {
		return &observation{failure: failed(s, err)}
	}
	o := h.observe(ctx, s)
	o.from = t.lead
	return o
}

// count waits for a task, and reports whether the hunt goes on.
func (h *hunter) count(ctx context.Context, t task) bool {
	o := <-t.done
	if o == nil || ctx.Err() != nil && (o.failure == nil || o.failure.Claim == "") {
		return false
	}
	t.corpus.add(o)
	h.report.add(t.number, o)
	if h.Progress != nil {
		h.Progress(h.report)
	}
	return !h.report.over()
}
