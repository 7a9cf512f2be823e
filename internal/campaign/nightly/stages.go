package nightly

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/base/warm"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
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
	huntSeeds     = 600_000
	realTimeSeeds = 900_000
)

// A step gets a percentage of the search time that is left when it starts.
type step struct {
	run     func(ctx context.Context, until time.Time) error
	percent int
}

// steps plans the nightly run. Real-time runs come first, because their length is the hardest to predict.
func (n *night) steps(ctx context.Context) (steps []step) {
	if world := n.realTime(); world != "" {
		steps = n.realTimeSteps(ctx, world)
	}
	if world := n.simulated(); world != "" {
		n.expect(world, huntPart, n.cfg.Settings, "")
		n.expect(world, matrixPart, n.cfg.plainSettings(), "")
		series := n.plan(ctx, world)
		planned, further := n.runs(series, world, false), n.runs(series, world, true)
		steps = append(steps, []step{{planned, 100}, {further, 25}, {n.hunt, 35}, {n.runMatrix, 90}, {further, 100}}...)
	}
	return steps
}

// realTimeShare is the percentage of the search that the planned runs in real time may take from a simulator.
const realTimeShare = 65

// realTimeSteps give every setting its aimed runs before any has a hunt or further seeds.
func (n *night) realTimeSteps(ctx context.Context, world string) []step {
	series := n.plan(ctx, world)
	planned := n.runs(series, world, false)
	further := func(ctx context.Context, until time.Time) error {
		if series.Left() > 0 {
			return nil
		}
		return n.runs(series, world, true)(ctx, until)
	}
	hunts := func(ctx context.Context, until time.Time) error {
		if series.Left() > 0 {
			until = n.cfg.now() // This only enters them as omissions.
		}
		return n.huntInRealTime(ctx, until)
	}

	if n.simulated() == "" {
		return []step{{planned, 100}, {hunts, 100}, {further, 100}}
	}
	return []step{{planned, realTimeShare}, {hunts, 20}, {further, 20}}
}

// The parts of a nightly run that have runs of their own.
const huntPart, matrixPart = "hunts", "the claims matrix"

func part(world, name, row string) ledger.Series {
	return ledger.Part(ledger.Scope{World: world, Setting: row}, ledger.Feature, name)
}

func (n *night) expect(world, name string, rows []string, obstacle string) {
	for _, row := range rows {
		n.ledger.Plan(part(world, name, row), ledger.Plan{Obstacle: obstacle})
	}
}

// runStages searches for failures, and examines them.
func (n *night) runStages(parent context.Context) (err error) {
	ctx, abort := context.WithCancelCause(parent)
	defer abort(nil)
	ctx, release := warm.With(ctx)
	defer release()

	n.abort = abort
	bounded, cancel := n.withDeadline(ctx, n.deadline())
	defer cancel()
	steps := n.steps(bounded)
	n.replay(bounded, n.until(20))
	for _, s := range steps {
		if err == nil && ctx.Err() == nil {
			share := n.left(n.searchEnd()) / 100 * time.Duration(s.percent)
			err = s.run(bounded, n.cfg.now().Add(share))
			n.checkpoint()
		}
	}
	n.triage(parent)
	// Half of the time that the triage did not need goes to further seeds, whose failures may need the rest.
	if spare := n.left(n.searchEnd()) > n.cfg.Budget/10; spare && err == nil && n.simulated() != "" {
		err = steps[len(steps)-1].run(bounded, n.share(n.searchEnd(), 2))
		n.triage(parent)
	}
	return cmp.Or(parent.Err(), context.Cause(ctx), err)
}

// runs returns a step that continues the series of a world, with or without its further runs.
func (n *night) runs(series *planner.Series, world string, further bool) func(context.Context, time.Time) error {
	return func(ctx context.Context, until time.Time) error {
		_, end := n.begin(world)
		defer end()
		series.Admits = func(run *planner.Run) bool {
			switch run.Priority {
			case planner.Needed:
				return n.fitsAtAll(&run.Spec)
			case planner.Further:
				return further && n.fits(&run.Spec, until)
			}
			return n.fits(&run.Spec, until)
		}
		series.Run(ctx)
		return nil
	}
}

// begin returns a stage, and a function that adds the time since now to it.
func (n *night) begin(name string) (stage *Stage, end func()) {
	stage, began := n.summary.stage(name), n.cfg.now()
	return stage, func() { stage.Took += n.cfg.now().Sub(began) }
}

// maxMatrixRuns bounds the runs per cell.
const maxMatrixRuns = 20

// runMatrix makes the claims matrix with as many runs per cell as there is time for. If time is
// short, it leaves out the clusters of five nodes. Its runs are counted and saved like all others.
func (n *night) runMatrix(ctx context.Context, until time.Time) error {
	base := n.simulatedBase
	cfg := matrix.Config{
		Base: base, Settings: n.cfg.plainSettings(), Mixes: matrix.Mixes(base.World),
		Workers: n.cfg.Workers, Prices: true, DefaultNodes: true,
	}
	cfg.Base.Seed = n.seed(matrixSeeds)
	overrides := n.cfg.overrideMatrix(&cfg)
	affordable := int(n.left(until) / n.pace())
	for _, cfg.Nodes = range [][]int{{3, 5}, {3}} {
		rows := len(n.cfg.Settings) * len(cfg.Nodes)
		// Measuring a row's latency and availability costs about nine runs.
		if cfg.Runs = min((affordable-9*rows)/(rows*len(cfg.Mixes)), maxMatrixRuns); cfg.Runs > 0 {
			break
		}
	}
	if cfg.Runs < 1 {
		return nil
	}
	flags := append([]string{"--seed", fmt.Sprint(cfg.Base.Seed), "--runs", fmt.Sprint(cfg.Runs)}, overrides...)
	if len(cfg.Nodes) == 1 && cfg.Quorums == nil {
		flags = append(flags, "--nodes", "3")
		n.expect(base.World, matrixPart+" on five nodes", cfg.Settings, "")
	}
	cfg.Command = results.JoinCommand(slices.Concat(results.CommandWith("matrix"), base.Subject.FileFlag(), flags))
	return n.sweep(ctx, cfg)
}

// sweep runs and saves a matrix. It stops at the end of the search if the matrix is slower than estimated.
func (n *night) sweep(ctx context.Context, cfg matrix.Config) error {
	_, end := n.begin(matrixStage)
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
		r := n.classify(bounded, planner.Run{Spec: s}, out, err)
		r.Series = part(s.World, matrixPart, s.Setting) // The series of that world decides the same cells.
		r.Cell.Group, r.Cell.Extra = matrixStage, true
		n.enter(ctx, &r, nil)
		n.canaries.see(&r)
	}
	m, err := matrix.Run(bounded, cfg)
	if m == nil {
		return fmt.Errorf("the matrix: %w", err)
	}
	for series, count := range m.Ledger.Counts {
		if count.Runs < count.Planned {
			n.expect(series.World, "the end of "+matrixPart, []string{series.Setting}, "")
		}
	}
	return m.Save(n.dir)
}

func (n *night) runsDir() string { return filepath.Join(n.dir, "runs") }
