// Package hunt searches a simulated world for a run that breaks a claim, and bounds what it may
// have missed.
//
//   - Run i takes its random choices from the hunt's seed plus i.
//   - A run is either drawn at random (swarm.go), or derived from an earlier run that was close to a
//     violation or showed rare behaviour (guide.go). Only drawn runs count for bounds (verdict.go).
//   - Runs form independent blocks. Shard s of n has the blocks s, s+n, and so on.
//   - Run i is guided by the runs of its block up to i-[MostJobs], and runs are counted in order.
//   - Known failures run first (keep.go). The first failure ends the hunt, unless KeepGoing is set.
//
// A [Report] therefore depends neither on the number of jobs nor, after [Merge], on that of shards.
//
// This package is part of assay's implementation. It keeps working for existing
// programs, but new code should not use it; see docs/reference/packages.md.
package hunt

import (
	"context"
	"iter"
	"time"

	"github.com/assay-chaos/assay/internal/campaign"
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
	q := cfg.question()
	q.Faults = s.faults.requested
	return &hunter{Config: cfg, swarm: s, report: newReport(q, cfg.Shard)}, nil
}

// search plans runs and counts them, both in order and exactly MostJobs apart.
func (h *hunter) search(ctx context.Context) {
	numbers, stop := iter.Pull(h.numbers)
	defer stop()
	began := time.Now()
	var c *corpus
	campaign.Pool{Jobs: h.Jobs, Window: MostJobs}.Run(ctx, func() campaign.Job {
		number, ok := numbers()
		if !ok {
			return nil
		}
		if number%h.Block == 0 {
			c = newCorpus()
		}
		var from lead // the zero lead draws a run
		if !h.drawn(number) {
			from = c.choose(h.chances(number, ofParents))
		}
		return h.job(number, from, c, began)
	})
}

// job executes a run, and adds it to the report and to the corpus of its block.
func (h *hunter) job(number int, from lead, c *corpus, began time.Time) campaign.Job {
	return func(ctx context.Context) campaign.Delivery {
		if h.For > 0 && time.Since(began) >= h.For {
			return nil
		}
		o := h.try(ctx, number, from)
		return func() bool {
			if ctx.Err() != nil && (o.failure == nil || o.failure.Claim == "") {
				return false
			}
			c.add(o)
			h.report.add(number, o)
			if h.Progress != nil {
				h.Progress(h.report)
			}
			return !h.report.over()
		}
	}
}

func (h *hunter) try(ctx context.Context, number int, from lead) *observation {
	s, err := h.swarm.next(h.chances(number, ofRuns), h.Base.Seed+uint64(number), &from)
	if err != nil {
		return &observation{failure: failed(s, err)}
	}
	o := h.observe(ctx, s)
	o.from = from
	return o
}
