package matrix

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
)

// request describes a cell to the planner. row has all cells of its row.
func (c *Config) request(cl *cell, row []*cell) planner.Request {
	stated := slices.DeleteFunc(c.stated(&cl.row.spec), c.isIncidental)
	r := planner.Request{
		Spec:       c.spec(cl.row, cl.mix),
		Series:     ledger.Series{Scope: cl.row.scope(), Extra: cl.exploratory},
		SeriesName: func(*experiment.Spec) string { return cl.mix.Name },
		Stated:     checkers.SortClaims(append(stated, checkers.NoCrash)),
		Pinned:     c.Pinned,
		AnyFault:   c.ExtendMixes && nemesis.IsAll(cl.mix.Nemesis) && !c.named(cl.row, cl.mix),
		Budget:     planner.Budget{Runs: c.Runs},
		Execute:    func(ctx context.Context, run planner.Run) planner.Result { return c.runIn(ctx, cl, row, run) },
	}
	if !c.DefaultNodes {
		r.Pinned = append(slices.Clip(r.Pinned), "nodes")
	}
	if !c.requires(cl.row, cl.mix) {
		r.DefaultFaults = "all"
	}
	// Runs of servers are too costly to repeat each scenario with a part of its faults.
	wider := func(other *cell) bool { return len(other.kinds) > len(cl.kinds) && other.includes(cl.kinds) }
	if c.Aim && (experiment.WorldNamed(c.Base.World).StateMachines || !slices.ContainsFunc(row, wider)) {
		r.Rounds = planner.RoundsFor(c.Base.World, c.Runs)
	}
	if c.added[cl.mix] && losesData(cl.mix) {
		r.Runs = max(c.Runs/5, min(c.Runs, 4)) // four tolerate one undecided run
		// No step loses a node's data.
		r.Scenarios = slices.DeleteFunc(slices.Clone(catalogue.FirstRound(c.Base.World)), (*catalogue.Entry).HasSteps)
	}
	return r
}

// runIn executes a run that a cell has requested. A run in real time cannot be repeated, so it is saved at once.
func (c *Config) runIn(ctx context.Context, cl *cell, row []*cell, run planner.Run) planner.Result {
	name := fmt.Sprintf("%s-%s-%d", cl.row.file, c.fileName(cl.mix), run.Spec.Seed)
	if run.Entry != nil { // Several aimed runs may have one seed.
		name += fmt.Sprintf("-%d", run.Index)
		cl = cellFor(&run.Spec, row, cl)
	}
	o := experiment.Options{Building: c.Building, FailFastOnAll: true}
	if c.Building != nil { // Notices say why a start is slow.
		o.Logf = func(format string, args ...any) { c.Building(fmt.Sprintf(format, args...)) }
	}
	var out *trial.Outcome
	var err error
	if !experiment.Simulated(c.Base.World) && c.Out != "" {
		o.Dir, err = results.Create(c.Out, name)
	}
	if err == nil {
		out, err = c.execute(ctx, run.Spec, o)
	}
	r := run.Classify(ctx, out, err)
	r.Name, r.Dir = name, o.Dir
	r.Cell, r.Ignored = cl.key(run.Entry != nil || run.Flags != ""), cl.exploratory
	return r
}

// expectFaults enters the default faults that the cells of a row leave out.
func (c *Config) expectFaults(l *ledger.Ledger, cells []*cell) {
	s := cells[0].row.spec
	var kinds, lists []string
	if !slices.Contains(c.Pinned, "nemesis") {
		lists = append(lists, planner.DefaultFaults(&s, false, ""))
	}
	for _, cl := range cells {
		if c.added[cl.mix] {
			continue
		}
		lists = append(lists, cl.mix.Nemesis)
		if cl.applies {
			kinds = append(kinds, cl.kinds...)
		}
	}
	s.Nemesis = strings.Join(xslices.SortedSet(kinds), ",")
	for _, list := range lists {
		planner.ExpectFaults(l, s, list)
	}
}
