package nightly

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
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
	settleSeeds   = 550_000
	huntSeeds     = 600_000
	realTimeSeeds = 900_000
)

// runStages searches for failures. Each stage gets a percentage of the search time that is left when
// it starts. Real-time runs come first, because their length is the hardest to predict.
func (n *night) runStages(parent context.Context) error {
	type step struct {
		run     func(ctx context.Context, until time.Time) error
		percent int
	}
	// The first round of simulate needs no share of its own.
	steps := []step{{n.simulate, 0}, {n.aim, 25}, {n.hunt, 35}, {n.runMatrix, 90}, {n.simulate, 100}}
	switch {
	case n.simulated() == "" && n.cfg.Budget >= n.realHuntBudget():
		steps = []step{{n.runInRealTime, 30}, {n.huntInRealTime, 100}}
	case n.simulated() == "":
		steps = []step{{n.runInRealTime, 100}}
		n.omitRealHunts()
	case n.realTime() != "" && n.cfg.Budget >= n.realHuntBudget():
		steps = slices.Insert(steps, 0, step{n.runInRealTime, 25}, step{n.huntInRealTime, 20})
	case n.realTime() != "":
		steps = slices.Insert(steps, 0, step{n.runInRealTime, 35})
		n.omitRealHunts()
	}
	ctx, cancel := n.withDeadline(parent, n.deadline())
	defer cancel()
	n.replay(ctx, n.until(20))
	for _, s := range steps {
		if ctx.Err() != nil {
			if n.aimedLate {
				n.ledger.Omit("the stages after the aimed runs, for lack of time")
			} else if parent.Err() == nil {
				n.ledger.Gap("a run did not end in time, so the later stages were not run; raise --for")
			}
			return parent.Err()
		}
		share := n.left(n.searchEnd()) / 100 * time.Duration(s.percent)
		if err := s.run(ctx, n.cfg.now().Add(share)); err != nil {
			return err
		}
		n.checkpoint()
	}
	if ctx.Err() != nil && parent.Err() == nil {
		n.ledger.Omit("the end of the last run, for lack of time")
	}
	return parent.Err()
}

// resume spends half of the time that the triage did not need on further seeds, whose failures may need the rest.
func (n *night) resume(ctx context.Context) error {
	bounded, cancel := n.withDeadline(ctx, n.deadline())
	defer cancel()
	err := n.simulate(bounded, n.share(n.searchEnd(), 2))
	n.triage(ctx)
	return cmp.Or(err, ctx.Err())
}

// begin returns a stage, and a function that adds the time since now to it.
func (n *night) begin(name string) (stage *Stage, end func()) {
	stage, began := n.summary.stage(name), n.cfg.now()
	return stage, func() { stage.Took += n.cfg.now().Sub(began) }
}

// simulate runs fresh seeds until the time is up. The first round, which has each setting under each
// mix, may use the time of later stages.
func (n *night) simulate(ctx context.Context, until time.Time) error {
	stage, end := n.begin(n.simulated())
	defer end()
	began, first, planned := n.cfg.now(), n.next, n.next
	var latest time.Duration
	pool := campaign.PoolFor(n.simulated(), n.cfg.Workers)
	pool.Drain = true
	pool.Run(ctx, func() campaign.Job {
		i, lastStart := planned, n.within(until).Add(-latest/2)
		planned++
		if i < n.round() {
			lastStart = n.searchEnd()
		}
		return func(ctx context.Context) campaign.Delivery {
			if !n.cfg.now().Before(lastStart) {
				return nil
			}
			r := n.execute(ctx, n.fresh(i), experiment.Options{Reach: true})
			r.ordinary = true
			return func() bool {
				if i < n.round() {
					n.require(r.spec)
				}
				n.enter(ctx, stage, &r)
				if r.Stopped || i != n.next { // The series has ended.
					return false
				}
				if r.out != nil {
					n.canaries.see(&r)
					n.survey.see(i, r.out)
				}
				n.next, latest = i+1, r.took
				n.progress("simulator: %s, %s",
					textfmt.Plural(n.next, "run"), textfmt.Plural(len(n.summary.Failures), "failure"))
				return true
			}
		}
	})
	if n.next > first {
		n.pace = max(1, n.cfg.now().Sub(began)/time.Duration(n.next-first))
	}
	n.settle(ctx, stage)
	return nil
}

// round returns the number of fresh runs that cover all settings and mixes on one size of cluster.
func (n *night) round() int { return len(n.cfg.Settings) * len(matrix.Mixes(n.simulated())) }

// reportCoverage lists the settings and mixes that the fresh runs did not reach.
func (n *night) reportCoverage() {
	mixes := matrix.Mixes(n.simulated())
	rest := textfmt.List(n.cfg.Settings[n.next%n.round()/len(mixes):])
	switch n.next / n.round() {
	case 0:
		n.ledger.Gap("there was no time to simulate every mix of faults for %s; raise --for", rest)
		n.ledger.Omit("all mixes on five nodes, for lack of time")
	case 1:
		n.ledger.Omit("some mixes on five nodes, for lack of time: %s", rest)
	}
	for i, mix := range mixes {
		var unfit []string
		for j, setting := range n.cfg.Settings {
			if mix.Nemesis != "" && n.fresh(j*len(mixes)+i).Nemesis == "" {
				unfit = append(unfit, setting)
			}
		}
		if unfit != nil {
			n.ledger.Omit("%s faults, which do not apply to %s", mix.Name, textfmt.List(unfit))
		}
	}
}

// fresh returns the i-th simulated run. The mixes of faults, the settings and the cluster sizes take turns.
func (n *night) fresh(i int) experiment.Spec {
	s, sizes := n.base(), []int{3, 5}
	mixes := matrix.Mixes(s.World)
	s.Seed = n.seed(i)
	s.Nemesis, i = mixes[i%len(mixes)].Nemesis, i/len(mixes)
	s.Nodes = sizes[i/len(n.cfg.Settings)%len(sizes)]
	n.cfg.choose(&s, n.cfg.Settings[i%len(n.cfg.Settings)])
	if s.Nemesis == "" {
		n.cfg.override(&s, "nemesis")
	} else {
		n.cfg.override(&s)
	}
	if s.Adjust(experiment.DefaultNodes | experiment.DropFaults); s.Unfit() {
		s.Nemesis = "" // no fault of the mix applies
	}
	s.Claims = []checkers.Claim{experiment.AllClaims}
	s.Adjust(experiment.AddNodes)
	return s
}

// maxMatrixRuns bounds the runs per cell.
const maxMatrixRuns = 20

// runMatrix makes the claims matrix with as many runs per cell as there is time for. If time is
// short, it leaves out the clusters of five nodes. Its runs are counted and saved like all others.
func (n *night) runMatrix(ctx context.Context, until time.Time) error {
	base := n.base()
	cfg := matrix.Config{
		Base: base, Settings: n.cfg.plainSettings(), Mixes: matrix.Mixes(base.World),
		Workers: n.cfg.Workers, Prices: true, DefaultNodes: true,
	}
	cfg.Base.Seed = n.seed(matrixSeeds)
	overrides := n.cfg.overrideMatrix(&cfg)
	affordable := int(n.left(until) / n.pace)
	for _, cfg.Nodes = range [][]int{{3, 5}, {3}} {
		rows := len(n.cfg.Settings) * len(cfg.Nodes)
		// Measuring a row's latency and availability costs about nine runs.
		if cfg.Runs = min((affordable-9*rows)/(rows*len(cfg.Mixes)), maxMatrixRuns); cfg.Runs > 0 {
			break
		}
	}
	if cfg.Runs < 1 {
		n.ledger.Omit("the claims matrix, for lack of time")
		return nil
	}
	flags := append([]string{"--seed", fmt.Sprint(cfg.Base.Seed), "--runs", fmt.Sprint(cfg.Runs)}, overrides...)
	if len(cfg.Nodes) == 1 && cfg.Quorums == nil {
		flags = append(flags, "--nodes", "3")
		n.ledger.Omit("the claims matrix on five nodes, for lack of time")
	}
	cfg.Command = results.JoinCommand(slices.Concat(results.CommandWith("matrix"), base.Subject.FileFlag(), flags))
	return n.sweep(ctx, cfg)
}

// sweep runs and saves a matrix. It stops at the end of the search if the matrix is slower than estimated.
func (n *night) sweep(ctx context.Context, cfg matrix.Config) error {
	stage, end := n.begin(matrixStage)
	defer end()
	bounded, stop := context.WithCancel(ctx)
	defer stop()
	cfg.Progress = func(p matrix.Progress) {
		n.progress("matrix: %s", p)
		if n.left(n.searchEnd()) == 0 {
			stop()
		}
	}
	cfg.Observe = func(s experiment.Spec, out *trial.Outcome, err error) {
		r := newExecuted(bounded, planner.Run{Spec: s}, out, err)
		n.enter(ctx, stage, &r)
		if out != nil {
			n.canaries.see(&r)
		}
	}
	m, err := matrix.Run(bounded, cfg)
	if m == nil {
		return fmt.Errorf("the matrix: %w", err)
	}
	if m.Interrupted && ctx.Err() == nil {
		n.ledger.Omit("the end of the claims matrix, for lack of time")
	}
	n.settle(ctx, stage)
	return m.Save(n.dir)
}

func (n *night) runsDir() string { return filepath.Join(n.dir, "runs") }
