// Package seeds runs one test with consecutive seeds. Each run is exactly the single run with its
// seed and faults, so the command in its report repeats it alone.
package seeds

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/cputime"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/leadership"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/clientcheck"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// MostRuns is the length of the longest series.
const MostRuns = 1_000_000

// Config describes a series.
type Config struct {
	// Spec is the first run.
	Spec experiment.Spec
	Runs int
	// DefaultFaults is the list from which the spec's faults were selected, or "" if the user named them.
	DefaultFaults string
	// KeepGoing continues after a run that is broken or could not be carried out.
	KeepGoing bool
	// Jobs limits the runs at a time; see [campaign.PoolFor].
	Jobs int
	// Out is the parent of the directories of the runs that did not hold.
	Out string
	// Options apply to every run.
	Options experiment.Options
	// Each, if not nil, receives the runs in the order of their seeds, and how many are planned.
	Each func(run Run, planned int)
}

// Validate returns an error if the series cannot start.
func (c *Config) Validate() error {
	if err := rangecheck.First(rangecheck.Range[int]{Flag: "runs", Least: 1, Most: MostRuns}.Check(c.Runs), experiment.Workers.Check(c.Jobs)); err != nil {
		return err
	}
	return c.Spec.FitsMemory(c.pool().Workers())
}

func (c *Config) pool() campaign.Pool {
	pool := campaign.PoolFor(c.Spec.World, c.Jobs)
	pool.Jobs, pool.Drain = min(pool.Workers(), c.Runs), true
	return pool
}

// Execute carries out a series. If ctx ends it early, the report has the runs until then. The report
// is also returned with the error that ended a series, unless the configuration is invalid.
func Execute(ctx context.Context, c Config) (*Report, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	c.Spec.InSeries = c.Runs > 1
	report := &Report{Schema: reportSchema, World: c.Spec.World, Runs: []Run{}, Note: c.Spec.EmulationNote()}
	var refusal error
	var plan *planner.Plan
	request := planner.Request{Spec: c.Spec, DefaultFaults: c.DefaultFaults, Execute: c.execute}
	request.Runs = c.Runs
	request.Pinned = []string{"deletes"} // The runs have exactly the load that the flags describe.
	request.Each = func(r planner.Result) bool {
		if r.Dir == nil || Refused(r.Dir, r.Outcome, r.Err) { // as the other seeds would be
			r.Discard()
			refusal = r.Err
			return false
		}
		run := c.summarize(&r)
		if r.Status() == tally.Held {
			r.Discard()
		} else {
			run.Path = r.Dir.Path()
		}
		report.add(run)
		if c.Each != nil {
			c.Each(run, plan.Runs)
		}
		return c.KeepGoing || len(r.Findings) == 0
	}
	series := planner.Series{Ledger: new(ledger.Ledger), Pool: c.pool()}
	plan = series.Add(request)
	planner.ExpectDefaults(series.Ledger, c.Spec, c.DefaultFaults)
	series.Run(ctx)
	series.Conclude(ctx)
	report.conclude(series.Ledger, plan.Runs)
	return report, refusal
}

// execute runs one seed. Every run writes its directory, because a run in real time cannot be
// repeated once its verdict is known.
func (c *Config) execute(ctx context.Context, run planner.Run) planner.Result {
	dir, err := results.Create(c.Out, run.Spec.Name())
	if err != nil {
		return run.Classify(ctx, nil, err)
	}
	dir.NoSync = experiment.Simulated(run.Spec.World)
	began, cpu := time.Now(), cputime.Used()
	options := c.Options
	options.Dir, options.Built = dir, func() { began, cpu = time.Now(), cputime.Used() }
	out, err := experiment.Execute(ctx, run.Spec, options)
	r := run.Classify(ctx, out, err)
	r.Dir, r.Elapsed = dir, time.Since(began)
	if c.pool().Workers() == 1 {
		r.CPU = cputime.Used() - cpu
	}
	return r
}

// Refused reports whether a run ended before it had anything to save in dir.
func Refused(dir *results.Dir, out *trial.Outcome, err error) bool {
	if out != nil || errors.Is(err, harness.ErrStandstill) {
		return false
	}
	logs, _ := os.ReadDir(filepath.Join(dir.Path(), "logs")) // it is missing if no node started
	return len(logs) == 0 || errors.Is(err, errors.ErrUnsupported) || errors.Is(err, clientcheck.ErrClient)
}

// summarize returns what the report shows of a run.
func (c *Config) summarize(r *planner.Result) Run {
	run := Run{Seed: r.Spec.Seed, Verdict: tally.Word(r.Status()), Elapsed: r.Elapsed, CPU: r.CPU}
	if r.Spec.Nemesis != c.Spec.Nemesis {
		run.Nemesis = r.Spec.Nemesis
	}
	if r.Status() == tally.Broken {
		run.Broken = xslices.Map(r.Findings, func(f ledger.Finding) failure.Kind { return f.Kind })
	} else {
		run.Reason = r.Reason()
	}
	if out := r.Outcome; out != nil {
		run.Ops, run.Leadership = len(out.Run.History.Ops), leadership.Of(out.Run.Account)
		run.CrossCheck = checkers.CrossCheckOf(out.Results)
		for _, result := range out.Results {
			if result.Verdict == checkers.Held {
				run.Held = append(run.Held, result.Claim)
			}
		}
	}
	return run
}
