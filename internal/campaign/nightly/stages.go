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

// A step continues the search until a time.
type step func(ctx context.Context, until time.Time) error

// realTimeSteps give every setting its first round before any has a hunt or further seeds.
func (n *night) realTimeSteps(ctx context.Context) []step {
	world := n.realTime()
	if world == "" {
		return nil
	}

	series := n.plan(ctx, world)
	afterPlanned := func(next step) step {
		return func(ctx context.Context, until time.Time) error {
			if series.Left() > 0 {
				until = n.cfg.now() // This only enters the omissions.
			}
			return next(ctx, until)
		}
	}
	return []step{n.runs(series, world, false), afterPlanned(n.huntInRealTime), afterPlanned(n.runs(series, world, true))}
}

// simulatedSteps returns the steps for the first round, and for further seeds. Both are nil without a simulator.
func (n *night) simulatedSteps(ctx context.Context) (planned, further step) {
	world := n.simulated()
	if world == "" {
		return nil, nil
	}

	n.expect(world, huntPart, n.cfg.Settings, "")
	n.expect(world, matrixPart, n.cfg.plainSettings(), "")
	series := n.plan(ctx, world)
	return n.runs(series, world, false), n.runs(series, world, true)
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
	take := func(s step, until time.Time) {
		if err == nil && ctx.Err() == nil {
			err = s(bounded, until)
			n.checkpoint()
		}
	}

	inRealTime := n.realTimeSteps(bounded)
	planned, further := n.simulatedSteps(bounded)
	n.replay(bounded, n.start.Add(n.cfg.Budget/5))

	// Runs in real time come first, because their length is the hardest to predict. They are slow, so they leave a
	// simulator only a third of the time.
	until := n.searchEnd()
	if planned != nil {
		until = until.Add(-n.left(until) / 3)
	}
	for _, s := range inRealTime {
		take(s, until)
	}

	// The verdict depends on the first round. The matrix and the hunts each get half of the time that is then left.
	if planned != nil {
		take(planned, n.searchEnd())
		take(n.runMatrix, n.share(n.searchEnd(), 2))
		take(n.hunt, n.share(n.searchEnd(), 2))
		take(further, n.searchEnd())
	}
	n.triage(parent)

	// Half of the time that the triage did not need goes to further seeds, whose failures may need the rest.
	if further != nil && n.left(n.searchEnd()) > n.cfg.Budget/10 {
		take(further, n.share(n.searchEnd(), 2))
		n.triage(parent)
	}
	return cmp.Or(parent.Err(), context.Cause(ctx), err)
}

// runs returns a step that continues the series of a world, with or without its further runs.
func (n *night) runs(series *planner.Series, world string, further bool) step {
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
