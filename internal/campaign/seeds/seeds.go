// Package seeds runs one test with consecutive seeds. Each run is exactly the single run with its
// seed, so the command in its report repeats it alone.
package seeds

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/cputime"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/domain/leadership"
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
	// KeepGoing continues after a run that is broken or could not be carried out.
	KeepGoing bool
	// Jobs is the number of simulated runs at a time; 0 means one per processor.
	Jobs int
	// Out is the parent of the directories of the runs that did not hold.
	Out string
	// Options apply to every run.
	Options experiment.Options
	// Each, if not nil, receives the runs in the order of their seeds.
	Each func(Run)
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
	pool.Jobs = min(pool.Workers(), c.Runs)
	return pool
}

type series struct {
	Config
	report *Report
	err    error // why the series could not continue

	mu   sync.Mutex
	dirs map[*results.Dir]bool // those to remove at the end
}

// Execute carries out a series. If ctx ends it early, the report has the runs until then. The report
// is also returned with the error that ended a series, unless the configuration is invalid.
func Execute(ctx context.Context, c Config) (*Report, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	s := &series{Config: c, dirs: map[*results.Dir]bool{},
		report: &Report{Schema: reportSchema, World: c.Spec.World, Planned: c.Runs, Runs: []Run{}}}
	s.report.Note = c.Spec.EmulationNote()
	started := 0
	c.pool().Run(ctx, func() campaign.Job {
		if started == c.Runs {
			return nil
		}
		spec := c.Spec
		spec.Seed += uint64(started)
		spec.InSeries = c.Runs > 1
		started++
		return func(ctx context.Context) campaign.Delivery { return s.execute(ctx, spec) }
	})
	for dir := range s.dirs { // of runs that were cancelled, or ended after the series
		s.discard(dir)
	}
	s.report.Interrupted = ctx.Err() != nil
	s.report.Verdict = tally.Word(s.report.ExitStatus())
	return s.report, s.err
}

// execute runs one seed. Every run writes its directory, because a run in real time cannot be
// repeated once its verdict is known.
func (s *series) execute(ctx context.Context, spec experiment.Spec) campaign.Delivery {
	dir, err := s.create(spec.Name())
	if err != nil {
		return func() bool { s.err = err; return false }
	}
	dir.NoSync = experiment.Simulated(spec.World)
	began, cpu := time.Now(), cputime.Used()
	options := s.Options
	options.Dir, options.Built = dir, func() { began, cpu = time.Now(), cputime.Used() }
	out, err := experiment.Execute(ctx, spec, options)
	switch {
	case ctx.Err() != nil && (out == nil || out.Verdict != checkers.Broken):
		return nil
	case Refused(dir, out, err): // as the other seeds would be
		return func() bool { s.err = err; return false }
	}
	run := summarize(spec.Seed, out, err)
	if run.Elapsed = time.Since(began); s.pool().Workers() == 1 {
		run.CPU = cputime.Used() - cpu
	}
	return func() bool {
		if run.Status() == tally.Held {
			s.discard(dir)
		} else {
			s.release(dir)
			run.Path = dir.Path()
		}
		s.report.add(run)
		if s.Each != nil {
			s.Each(run)
		}
		return s.KeepGoing || run.Status() == tally.Held || run.Status() == tally.Unknown
	}
}

// Refused reports whether a run ended before it had anything to save in dir.
func Refused(dir *results.Dir, out *trial.Outcome, err error) bool {
	if out != nil || errors.Is(err, harness.ErrStandstill) {
		return false
	}
	logs, _ := os.ReadDir(filepath.Join(dir.Path(), "logs")) // it is missing if no node started
	return len(logs) == 0 || errors.Is(err, errors.ErrUnsupported)
}

func (s *series) create(name string) (*results.Dir, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	dir, err := results.Create(s.Out, name)
	if err == nil {
		s.dirs[dir] = true
	}
	return dir, err
}

// release exempts a directory from removal at the end.
func (s *series) release(dir *results.Dir) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.dirs, dir)
}

func (s *series) discard(dir *results.Dir) {
	s.release(dir)
	_ = os.RemoveAll(dir.Path()) // a directory that remains is harmless
}

// summarize returns what the report keeps of a run. out is nil if the run recorded nothing.
func summarize(seed uint64, out *trial.Outcome, err error) Run {
	run, verdict := Run{Seed: seed}, checkers.Unknown
	if out != nil {
		verdict, run.Ops = out.Verdict, len(out.Run.History.Ops)
		run.Leadership = leadership.Of(out.Run.Account)
		run.CrossCheck = checkers.CrossCheckOf(out.Results)
		for _, r := range out.Broken() {
			run.Broken = append(run.Broken, failure.Of(r))
		}
		for _, r := range out.Results {
			if r.Verdict == checkers.Held {
				run.Held = append(run.Held, r.Claim)
			}
		}
	}
	switch run.Verdict = tally.Word(results.ExitStatus(verdict, err)); run.Status() {
	case tally.Failed:
		run.Reason, _, _ = strings.Cut(err.Error(), "\n")
	case tally.Unknown:
		for _, r := range out.Results {
			if r.Verdict == checkers.Unknown && !r.Informational {
				run.Reason = fmt.Sprintf("%s: %s", r.Claim, r.Reason)
				break
			}
		}
	}
	return run
}
