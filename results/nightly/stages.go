package nightly

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/util/textfmt"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/results/hunt"
	"github.com/assay-chaos/assay/results/matrix"
)

// The stages that are not named after their world.
const (
	knownStage  = "known"
	huntStage   = "hunt"
	matrixStage = "matrix"
)

// Each stage draws its seeds from its own range of the date's million.
const (
	matrixSeeds   = 500_000
	huntSeeds     = 600_000
	realTimeSeeds = 900_000
)

// runStages spends the budget. Each stage ends when a given percentage of it is used, so a stage
// inherits the time that earlier ones left.
func (n *night) runStages(ctx context.Context, known []campaign.Known) error {
	type step struct {
		run     func(ctx context.Context, until time.Time) error
		percent int
	}
	var steps []step
	switch {
	case n.simulated() == "":
		steps = []step{{n.runInRealTime, 100}}
	case n.realTime() == "":
		steps = []step{{n.simulate, 30}, {n.hunt, 60}, {n.runMatrix, 92}, {n.simulate, 100}}
	default:
		steps = []step{{n.simulate, 25}, {n.hunt, 45}, {n.runInRealTime, 80}, {n.runMatrix, 92}, {n.simulate, 100}}
	}
	if len(known) > 0 {
		n.replay(ctx, known, n.until(20))
	}
	for _, s := range steps {
		if ctx.Err() != nil {
			break
		}
		if err := s.run(ctx, n.until(s.percent)); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// begin returns a stage, and a function that adds the time since now to it.
func (n *night) begin(name string) (stage *Stage, end func()) {
	stage, began := n.summary.stage(name), n.cfg.now()
	return stage, func() { stage.Took += n.cfg.now().Sub(began) }
}

// simulate runs fresh seeds until the time is up, and saves the failures.
func (n *night) simulate(ctx context.Context, until time.Time) (err error) {
	stage, end := n.begin(n.simulated())
	defer end()
	began, done := n.cfg.now(), 0
	var longest time.Duration
	var failures []executed
	campaign.PoolFor(n.simulated(), n.cfg.Workers).Run(ctx, func() campaign.Job {
		i, lastStart := n.next, until.Add(-longest/2)
		n.next++
		return func(ctx context.Context) campaign.Delivery {
			if !n.cfg.now().Before(lastStart) {
				return nil
			}
			r := n.execute(ctx, n.fresh(i), experiment.Options{Reach: true})
			if r.err != nil && ctx.Err() != nil {
				return nil
			}
			return func() bool {
				if r.out != nil {
					n.canaries.see(&r)
					n.survey.see(i, r.out)
				}
				if stage.add(&r) {
					r.out = nil // saving runs it again
					failures = append(failures, r)
				}
				done, longest = done+1, max(longest, r.took)
				n.progress("simulator: %s, %s of them broke a promise", textfmt.Plural(done, "run"), textfmt.Count(len(failures)))
				return true
			}
		}
	})
	if done > 0 {
		n.pace = n.cfg.now().Sub(began) / time.Duration(done)
	}
	for i := range failures {
		if err := n.save(ctx, stage, &failures[i]); err != nil {
			return err
		}
	}
	return nil
}

// fresh returns the i-th simulated run. The mixes of faults, the settings and the cluster sizes take turns.
func (n *night) fresh(i int) experiment.Spec {
	s, sizes := n.base(), []int{3, 5}
	mixes := matrix.Mixes(s.World)
	s.Seed = n.seed(i)
	s.Nemesis, i = mixes[i%len(mixes)].Nemesis, i/len(mixes)
	s.Setting, i = n.cfg.Settings[i%len(n.cfg.Settings)], i/len(n.cfg.Settings)
	s.Nodes = sizes[i%len(sizes)]
	if s.Adjust(experiment.DefaultNodes | experiment.DropFaults); s.Unfit() {
		s.Nemesis = "" // no fault of the mix applies
	}
	s.Claims = []checkers.Claim{experiment.AllClaims}
	s.Adjust(experiment.AddNodes)
	return s
}

// hunt gives each setting an equal share of the time for a guided search.
func (n *night) hunt(ctx context.Context, until time.Time) error {
	stage, end := n.begin(huntStage)
	defer end()
	for i, setting := range n.cfg.Settings {
		began := n.cfg.now()
		share := until.Sub(began) / time.Duration(len(n.cfg.Settings)-i)
		if share <= 0 || ctx.Err() != nil {
			break
		}
		report, err := n.huntSetting(ctx, setting, began.Add(share))
		if err != nil {
			if ctx.Err() == nil {
				n.summary.Notes = append(n.summary.Notes, fmt.Sprintf("%s was not hunted: %v", setting, err))
			}
			continue
		}
		cell := stage.addHunt(setting, report, n.cfg.now().Sub(began))
		for _, f := range report.Total().Failures {
			r := executed{cell: cell.Name}
			if r.spec, err = f.Spec(n.cfg.Subject); err != nil {
				return err
			}
			if f.Claim != "" {
				r.broken = []checkers.Claim{f.Claim}
			}
			if err := n.save(ctx, stage, &r); err != nil {
				return err
			}
		}
	}
	return nil
}

// huntSetting hunts until the first failure, or until the time is up.
func (n *night) huntSetting(ctx context.Context, setting string, until time.Time) (*hunt.Report, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	cfg := hunt.Usual(n.cfg.Subject, n.simulated())
	cfg.Base = n.cfg.withWaits(cfg.Base)
	cfg.Base.Setting, cfg.Base.Seed, cfg.Base.Promised = setting, n.seed(huntSeeds), true
	cfg.Seeds, cfg.Jobs = realTimeSeeds-huntSeeds, min(n.cfg.Workers, hunt.MostJobs)
	runs := 0
	cfg.Progress = func(*hunt.Report) {
		runs++
		if n.progress("hunt: %s, %s", setting, textfmt.Plural(runs, "run")); !n.cfg.now().Before(until) {
			stop()
		}
	}
	return hunt.Run(ctx, cfg)
}

// runInRealTime runs the settings in turn, in containers or local processes, until the time is up.
func (n *night) runInRealTime(ctx context.Context, until time.Time) error {
	stage, end := n.begin(n.realTime())
	defer end()
	settings := n.linearizableSettings()
	needed := n.cfg.DockerDuration + 30*time.Second
	for i := 0; ctx.Err() == nil; i++ {
		if n.cfg.now().Add(needed).After(until) {
			if i == 0 {
				n.summary.doubt("there was no time for a run %s: one takes about %s, and %s were left; raise --for", experiment.Where(n.realTime()), textfmt.Span(needed), textfmt.Span(n.left(until)))
			}
			break
		}
		s := n.realTimeSpec(settings[i%len(settings)])
		s.Seed = n.seed(realTimeSeeds + i)
		if err := s.Validate(); err != nil {
			n.summary.doubt("%s was not run %s: %v", s.Setting, experiment.Where(s.World), err)
			break
		}
		n.progress("%s: run %d, %s", s.World, i+1, s.Setting)
		took, ok := n.runOnceInRealTime(ctx, stage, s)
		if !ok {
			break
		}
		needed = took + 5*time.Second
	}
	return nil
}

func (n *night) realTimeSpec(setting string) experiment.Spec {
	s := n.cfg.withWaits(experiment.Default(n.cfg.Subject, n.realTime()))
	s.SetDuration(n.cfg.DockerDuration)
	s.Setting, s.Nemesis = setting, n.cfg.DockerNemesis
	s.Adjust(experiment.DefaultNodes | experiment.DropFaults | experiment.AddNodes)
	return s
}

// runOnceInRealTime executes a run that cannot be repeated, so it saves the run as it goes. It
// reports false if no further run can succeed.
func (n *night) runOnceInRealTime(ctx context.Context, stage *Stage, s experiment.Spec) (took time.Duration, ok bool) {
	dir, err := results.Create(n.runsDir(), s.Name())
	if err != nil {
		n.summary.doubt("%v", err)
		return 0, false
	}
	var mu sync.Mutex // Nodes start concurrently.
	notice := func(format string, args ...any) {
		mu.Lock()
		defer mu.Unlock()
		n.progress(format, args...)
	}
	r := n.execute(ctx, s, n.cfg.withSelf(experiment.Options{Dir: dir, Logf: notice}))
	if errors.Is(r.err, docker.ErrNoEngine) || errors.Is(r.err, docker.ErrNoNamespaces) {
		n.summary.doubt("%v", r.err)
		return 0, false
	}
	if ctx.Err() != nil {
		return 0, false
	}
	if stage.add(&r) {
		n.addFailure(stage, &r, dir)
	}
	return r.took, true
}

// linearizableSettings returns the settings that promise linearizability under the real-time faults,
// or all settings if none does. Real-time runs are too long to spend on what is expected to break.
func (n *night) linearizableSettings() (settings []string) {
	for _, name := range n.cfg.Settings {
		s := n.realTimeSpec(name)
		if x, err := s.Expect(checkers.Linearizable); err == nil && x.Holds {
			settings = append(settings, name)
		}
	}
	if settings == nil {
		return n.cfg.Settings
	}
	return settings
}

// maxMatrixRuns bounds the runs per cell.
const maxMatrixRuns = 20

// runMatrix makes the claims matrix with as many runs per cell as there is time for. If time is
// short, it leaves out the clusters of five nodes.
func (n *night) runMatrix(ctx context.Context, until time.Time) error {
	base := n.base()
	cfg := matrix.Config{
		Base: base, Settings: n.cfg.Settings, Mixes: matrix.Mixes(base.World),
		Out: n.runsDir(), Workers: n.cfg.Workers, Prices: true, DefaultNodes: true,
		Progress: func(p matrix.Progress) { n.progress("matrix: %s", p) },
	}
	cfg.Base.Seed = n.seed(matrixSeeds)
	cells := 0
	for _, cfg.Nodes = range [][]int{{3, 5}, {3}} {
		rows := len(cfg.Settings) * len(cfg.Nodes)
		cells = rows * len(cfg.Mixes)
		// A row's prices cost about nine runs, and a quarter of the cells need a counterexample.
		affordable := int(float64(until.Sub(n.cfg.now())) / float64(n.pace))
		if cfg.Runs = min((affordable-9*rows)/(cells+cells/4), maxMatrixRuns); cfg.Runs > 0 {
			break
		}
	}
	if cfg.Runs < 1 {
		n.summary.doubt("there was no time for the matrix: one run per cell takes about %s, and %s were left", textfmt.Span((time.Duration(2*cells) * n.pace).Round(time.Second)), textfmt.Span(n.left(until)))
		return nil
	}
	cfg.Command = results.JoinCommand(slices.Concat(results.CommandWith("matrix"), base.Subject.FileFlag(), []string{"--seed", fmt.Sprint(cfg.Base.Seed), "--runs", fmt.Sprint(cfg.Runs)}))
	began := n.cfg.now()
	m, err := matrix.Run(ctx, cfg)
	if m == nil {
		return fmt.Errorf("the matrix: %w", err)
	}
	n.summary.addMatrix(m, n.cfg.now().Sub(began)) // after an interruption, the part that was done
	return errors.Join(err, m.Save(n.dir))
}

func (n *night) runsDir() string { return filepath.Join(n.dir, "runs") }
