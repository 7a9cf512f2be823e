package matrix

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign/leadership"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// sweep fills a matrix from the runs of a series. Every cell gets one run first. Simulated rows are then completed in
// order, so that each can be shown early. Rows in real time take turns.
type sweep struct {
	*Config
	m       *results.Matrix
	series  planner.Series
	rows    []*rowRuns
	leaders map[string]*harness.Leadership // by setting

	allowance planner.Allowance

	shown      int // rows that Show has received
	progress   Progress
	anyResults bool  // some run has started
	hasExample bool  // some cell has been given a counterexample
	startErr   error // of the first row that could not start
	err        error
	priceErr   error // unlike err, it leaves the verdicts valid
}

// rowRuns is the state of one row.
type rowRuns struct {
	*row
	cells   []*cell // parallel to the columns
	prices  []priceRun
	started bool // one of its runs has recorded a history
	filled  bool // its cells in the matrix are final, except for the paths of counterexamples

	pricesEnded int
}

// run fills the matrix. An error means that it could not be carried out.
func (w *sweep) run(ctx context.Context, rows []row, cells []*cell) error {
	w.series = planner.Series{Ledger: w.m.Ledger, Pool: w.pool(), InTurns: !experiment.Simulated(w.Base.World)}
	w.series.Pool.Drain = true
	if w.brief() {
		w.allowance.Rows = len(rows)
		w.series.Admits = w.allowance.Admits
	}

	w.leaders = map[string]*harness.Leadership{}
	var prices [][]priceRun
	for own := range slices.Chunk(cells, len(cells)/len(rows)) {
		prices = append(prices, w.addRow(ctx, own).prices)
	}
	w.show()
	w.series.Run(ctx)
	w.series.Conclude(ctx)
	for _, r := range w.rows {
		w.fill(r)
	}
	w.m.Rows = slices.DeleteFunc(w.m.Rows, func(r results.Row) bool {
		return !slices.Contains(w.m.Claims, r.Group) &&
			!slices.ContainsFunc(r.Cells, func(c results.Cell) bool { return c.Broken > 0 })
	})
	for _, setting := range slices.Sorted(maps.Keys(w.leaders)) {
		if sum := w.leaders[setting]; sum != nil {
			w.m.Notes = append(w.m.Notes, setting+": "+leadership.Describe(sum))
		}
	}
	all := w.m.Ledger.AllCells()
	w.m.Tested, w.m.CrossCheck, w.m.Interrupted = tested(all), all.CrossCheck, w.m.Ledger.Interrupted
	w.m.Untested = w.untested(rows, all)
	w.priceErr = w.enterCosts(w.m, rows, prices)
	w.noteIgnoredQuorums()
	if !w.anyResults {
		return cmp.Or(w.err, w.startErr)
	}
	return w.err
}

// addRow requests the runs and the costs of a row.
func (w *sweep) addRow(ctx context.Context, cells []*cell) *rowRuns {
	w.expectFaults(w.m.Ledger, cells)
	if w.Claims == nil && len(w.Workloads) < 2 {
		planner.ExpectUncheckable(w.m.Ledger, cells[0].row.scope(), cells[0].row.spec)
	}
	r := &rowRuns{row: &cells[0].row, prices: w.priceRuns(&cells[0].row)}
	r.cells = slices.DeleteFunc(cells, func(cl *cell) bool { return !slices.Contains(w.Mixes, cl.mix) })
	w.rows = append(w.rows, r)
	for _, cl := range tried(r.cells) {
		request := w.request(cl, r.cells)
		if w.brief() {
			w.limit(&request)
		}
		request.Each = func(run planner.Result) bool {
			if !run.Cell.Extra {
				w.noteOrdinary(r, cl, &run)
			}
			return w.note(ctx, r, &run)
		}
		cl.plan = w.series.Add(request)
	}
	for i := range r.prices {
		w.requestPrice(ctx, r, &r.prices[i])
	}
	if w.series.Done(r.scope()) {
		w.fill(r)
	}
	return r
}

func (w *sweep) noteOrdinary(r *rowRuns, cl *cell, run *planner.Result) {
	if out := run.Outcome; out != nil {
		t := out.Record()
		r.started = true
		w.anyResults, cl.firstHash = true, cmp.Or(cl.firstHash, out.Hash)
		w.leaders[t.Setting] = leadership.Sum(w.leaders[t.Setting], leadership.Of(out.Run.Account))
		if note := t.Emulated.Note(t.Workload); note != "" && !slices.Contains(w.m.Notes, note) {
			w.m.Notes = append(w.m.Notes, note)
		}
	}
	// A missing engine or a rejected setting would fail the other runs of the row too.
	if !r.started && !experiment.WorldNamed(w.Base.World).StateMachines {
		w.startErr = cmp.Or(w.startErr, run.Err)
		w.series.Abandon(r.scope())
	}
	if w.Insist && inDoubt(cl.plan, w.m.Ledger.Cells[run.Cell]) {
		cl.plan.AddRuns(1)
	}
}

// note handles any run of a row, and shows the row after its last one.
func (w *sweep) note(ctx context.Context, r *rowRuns, run *planner.Result) (proceed bool) {
	ordinary := run.Cell.Name != "" && !run.Cell.Extra
	if w.Observe != nil && !run.Ignored && (ordinary || len(run.Failures()) > 0) {
		w.Observe(run.Spec, run.Outcome, run.Err)
	}

	if at := slices.Index(w.m.Columns, run.Cell.Name); at >= 0 {
		w.progress.Runs++
		w.noteFailures(ctx, r.cells[at], run)
	}
	if w.err == nil && w.series.Done(r.scope()) {
		w.fill(r)
		w.show()
	}
	w.progress.Of = w.progress.Runs + w.series.Left()
	w.progress.Work = max(w.progress.Work, float64(w.progress.Runs)/float64(max(1, w.progress.Of)))
	if w.Progress != nil {
		w.Progress(w.progress)
	}
	return w.err == nil
}

// show reports the rows that are complete, up to the first that is not.
func (w *sweep) show() {
	for w.shown < len(w.rows) && w.rows[w.shown].filled {
		w.shown++
	}
	if w.Show != nil {
		w.Show(w.m, w.shown)
	}
}

// fill enters the cells of a row into the matrix, and requests their counterexamples.
func (w *sweep) fill(of *rowRuns) {
	if of.filled {
		return
	}
	of.filled = true
	examples := map[*planner.Result][]*results.Cell{}
	for i := range w.m.Rows {
		r := &w.m.Rows[i]
		if r.Name != of.label {
			continue
		}
		r.Cells = make([]results.Cell, len(of.cells))
		for j, cl := range of.cells {
			e, err := w.entry(w.m.Ledger, cl, checkers.Claim(r.Group))
			r.Cells[j], w.err = e, cmp.Or(w.err, err)
			noteGap(w.m.Ledger, cl, r.Group, e)
			if witness := cl.witnesses[checkers.Claim(r.Group)]; w.wantsExample(e, witness) {
				examples[witness] = append(examples[witness], &r.Cells[j])
				w.hasExample = true
			}
		}
	}
	for witness, cells := range examples {
		w.link(witness, cells)
	}
	for _, cl := range of.cells {
		clear(cl.witnesses) // release the histories
	}
}
