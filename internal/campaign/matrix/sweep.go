package matrix

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/leadership"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// sweep is the source of a matrix's runs. It goes through the rows in order, so that each can be
// shown as soon as possible. A row has five steps: the runs of its cells, further runs while a
// canary is in doubt, aimed runs and cost runs, runs for unmet obligations, and its saved counterexamples.
type sweep struct {
	*Config
	m    *results.Matrix
	rows []*rowRuns

	begun     int            // rows whose runs were queued
	queue     []campaign.Job // runs of the latest row
	followUps []campaign.Job // later steps of earlier rows, which go first

	shown       int // rows that Show has received
	progress    Progress
	done, total int  // jobs
	anyResults  bool // some run has started
	err         error
	priceErr    error // unlike err, it leaves the verdicts valid
}

// rowRuns is the state of one row.
type rowRuns struct {
	cells    []*cell
	prices   []priceRun
	aims     rowAims
	setting  string
	leader   *harness.Leadership // the sum over its runs
	waiting  int                 // runs of cells that were queued and not delivered
	extended bool                // its aimed runs and cost runs were queued
	filled   bool                // its cells in the matrix are final, except for the paths of counterexamples
}

// run fills the matrix. An error means that it could not be carried out.
func (w *sweep) run(ctx context.Context, rows []row, cells [][]*cell) error {
	var prices [][]priceRun
	for i := range rows {
		r := &rowRuns{cells: cells[i], prices: w.priceRuns(&rows[i])}
		w.rows, prices = append(w.rows, r), append(prices, r.prices)
		for _, cl := range tried(r.cells) {
			w.progress.Of += len(cl.runs)
			w.total += len(cl.runs) + 1 // about one counterexample per cell
		}
		w.total += len(r.prices)
	}
	w.show()
	pool := w.pool()
	pool.Drain = true
	pool.Run(ctx, func() campaign.Job { return w.next(ctx) })
	if ctx.Err() != nil {
		w.m.Ledger.Interrupt()
	}
	for _, r := range w.rows {
		if !r.filled { // the matrix ended early
			_, err := w.fill(r.cells)
			w.err = cmp.Or(w.err, err)
		}
	}
	w.m.Rows = slices.DeleteFunc(w.m.Rows, func(r results.Row) bool {
		return !slices.Contains(w.m.Claims, r.Group) &&
			!slices.ContainsFunc(r.Cells, func(c results.Cell) bool { return c.Broken > 0 })
	})
	w.noteLeaders()
	w.m.Tested, w.m.Interrupted = tested(slices.Concat(cells...)), w.m.Ledger.Interrupted
	w.priceErr = w.enterCosts(w.m, rows, prices)
	w.noteIgnoredQuorums()
	return w.err
}

func (w *sweep) next(ctx context.Context) (job campaign.Job) {
	for w.err == nil {
		switch {
		case len(w.followUps) > 0:
			job, w.followUps = w.followUps[0], w.followUps[1:]
			return job
		case len(w.queue) > 0:
			job, w.queue = w.queue[0], w.queue[1:]
			return job
		case w.begun == len(w.rows):
			return nil
		}
		r := w.rows[w.begun]
		w.begun++
		for _, cl := range r.cells {
			for i := range cl.runs {
				w.queue = append(w.queue, w.cellJob(r, cl, i))
			}
		}
		w.advance(ctx, r)
	}
	return nil
}

// noteLeaders adds a note on the leader changes of each setting that has a leader.
func (w *sweep) noteLeaders() {
	sums := map[string]*harness.Leadership{}
	for _, r := range w.rows {
		if r.leader != nil {
			sums[r.setting] = leadership.Sum(sums[r.setting], r.leader)
		}
	}
	for _, setting := range slices.Sorted(maps.Keys(sums)) {
		w.m.Notes = append(w.m.Notes, setting+": "+leadership.Describe(sums[setting]))
	}
}

// counted wraps a delivery with the progress report.
func (w *sweep) counted(deliver func()) campaign.Delivery {
	return func() bool {
		deliver()
		if w.done++; w.Progress != nil {
			w.progress.Work = float64(w.done) / float64(w.total)
			w.Progress(w.progress)
		}
		return w.err == nil
	}
}

// enter counts an ordinary or extra run of a cell.
func (w *sweep) enter(cl *cell, run *judged) {
	w.progress.Runs++
	w.m.CrossCheck.Add(checkers.CrossCheckOf(run.results))
	if cl.exploratory {
		w.m.Ledger.AddIgnored(cl.row.scope(), cl.mix.Name)
	} else {
		w.m.Ledger.Add(run.verdict)
	}
}

func (w *sweep) cellJob(r *rowRuns, cl *cell, i int) campaign.Job {
	r.waiting++
	return func(ctx context.Context) campaign.Delivery {
		s := w.spec(cl.row, cl.mix, i)
		run, out := w.runSpec(ctx, cl, i, planner.Run{Spec: s})
		if !run.done {
			return nil
		}
		return w.counted(func() {
			w.enter(cl, &run)
			if out != nil {
				t := out.Record()
				r.setting, r.leader = t.Setting, leadership.Sum(r.leader, leadership.Of(out.Run.Account))
				if note := t.Emulated.Note(t.Workload); note != "" && !slices.Contains(w.m.Notes, note) {
					w.m.Notes = append(w.m.Notes, note)
				}
			}
			cl.runs[i] = run
			if w.Observe != nil && !cl.exploratory {
				w.Observe(s, out, run.err)
			}
			w.noteViolations(ctx, cl, witness{i, &run, s, out})
			if w.err != nil {
				return
			}
			// A missing engine or a failed build would fail every other run too.
			w.anyResults = w.anyResults || out != nil
			if !w.anyResults && !experiment.WorldNamed(w.Base.World).StateMachines {
				w.err = errors.Join(run.err, w.saveFailedStart(run.err))
				return
			}
			r.waiting--
			w.advance(ctx, r)
		})
	}
}

// noteViolations records the claims that a run is the first of its cell to break, and announces the promises
// among them.
func (w *sweep) noteViolations(ctx context.Context, cl *cell, x witness) {
	var promises []checkers.Claim
	for _, r := range x.run.results {
		promised := x.run.verdict.Verdict(r.Claim) == checkers.Broken
		first, seen := cl.first[r.Claim]
		if seen && promised { // a run with fewer faults may be the first to break it as a promise
			seen = first.run.verdict.Verdict(r.Claim) == checkers.Broken
		}
		if seen || !x.run.breaks(r.Claim) {
			continue
		}
		cl.first[r.Claim] = x
		if promised {
			promises = append(promises, r.Claim)
		}
	}
	if promises != nil {
		w.announce(ctx, cl, x, promises)
	}
}

// announce saves and reports a run that broke promises, even after an interrupt.
func (w *sweep) announce(ctx context.Context, cl *cell, x witness, promises []checkers.Claim) {
	run := x.run
	if run.dir == nil && w.Out != "" {
		var err error
		run.dir, err = w.saveRun(context.WithoutCancel(ctx), cl, x)
		w.err = cmp.Or(w.err, err)
	}
	where := cl.row.label
	if x.spec.Nodes > cl.row.spec.Nodes { // an aimed run has enlarged the cluster
		where += " on " + textfmt.Plural(x.spec.Nodes, "node")
	}
	line := fmt.Sprintf("BROKEN  %s: %s under %s, seed %d",
		checkers.ListClaims(promises), where, cl.mix.Name, x.spec.Seed)
	if run.dir != nil {
		line += "; see " + run.dir.Path()
	}
	if w.Announce != nil {
		w.Announce(line)
	}
}

// saveRun repeats a simulated run to write its directory.
func (w *sweep) saveRun(ctx context.Context, cl *cell, x witness) (*results.Dir, error) {
	name := cl.name(w.Config, x.number) // the same matrix gives the same table, so its directories keep their names
	o := campaign.SaveOptions{Root: w.Out, Name: func(*experiment.Spec) string { return name }, Replace: true}
	complete := x.run.err == nil
	if complete {
		o.Run.Known = x.out
	}
	saved, err := w.save(ctx, x.spec, o)
	failedAsBefore := !complete && saved.Outcome != nil
	if err != nil && !failedAsBefore {
		return nil, fmt.Errorf("running %s again for its counterexample: %w", name, err)
	}
	return saved.Dir, nil
}

// advance queues the next step of a row once its runs are delivered.
func (w *sweep) advance(ctx context.Context, r *rowRuns) {
	if r.waiting > 0 || w.err != nil {
		return
	}
	var jobs []campaign.Job
	for _, cl := range tried(r.cells) {
		if w.Insist && w.inDoubt(cl) {
			cl.runs = append(cl.runs, judged{})
			jobs = append(jobs, w.cellJob(r, cl, len(cl.runs)-1))
		}
	}
	var prices []campaign.Job
	if jobs == nil && !r.extended {
		r.extended = true
		jobs = w.aimWide(ctx, r)
		for i := range r.prices {
			prices = append(prices, w.priceJob(r, &r.prices[i]))
		}
	}
	if r.waiting == 0 && r.aims.narrow != nil {
		jobs = w.aimedJobs(r, r.aims.narrow)
		r.aims.narrow = nil
	}
	if r.waiting == 0 {
		jobs = w.supplement(r)
	}
	if r.waiting == 0 {
		prices = w.cutClients(r)
	}
	w.followUps = slices.Concat(w.followUps, jobs, prices)
	w.progress.Of += len(jobs)
	w.total += len(jobs)
	if r.waiting == 0 {
		w.err = w.finish(r)
	}
}

// finish shows a row, and queues its counterexamples.
func (w *sweep) finish(r *rowRuns) error {
	for _, cl := range r.cells {
		var last error // a cell reports its last failure
		for _, run := range cl.runs {
			last = cmp.Or(run.err, last)
		}
		if err := w.saveFailedStart(last); err != nil {
			return err
		}
	}
	examples, err := w.fill(r.cells)
	if err != nil {
		return err
	}
	r.filled = true
	w.show()
	w.total += len(examples) - len(tried(r.cells))
	for _, x := range examples {
		w.followUps = append(w.followUps, w.exampleJob(x))
	}
	return nil
}

// saveFailedStart saves the logs of a simulated run that did not start. Its error then names their directory.
func (w *sweep) saveFailedStart(runErr error) (err error) {
	if w.Out != "" {
		_, err = trial.SaveFailedStart(runErr, w.Out)
	}
	return err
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

// example is a run to save as a counterexample. Cells share it if it was the first to break the
// claim of each.
type example struct {
	witness
	cell *cell
	of   []*results.Cell
}

// fill enters the cells of one row into the matrix, and returns the counterexamples that they need.
func (w *sweep) fill(cells []*cell) (examples []*example, err error) {
	for i := range w.m.Rows {
		r := &w.m.Rows[i]
		if r.Name != cells[0].row.label {
			continue
		}
		r.Cells = make([]results.Cell, len(cells))
		for j, cl := range cells {
			if r.Cells[j], err = w.entry(cl, checkers.Claim(r.Group)); err != nil {
				return nil, err
			}
			noteGap(w.m.Ledger, cl, r.Group, r.Cells[j])
			if r.Cells[j].Broken == 0 || w.Out == "" {
				continue
			}
			first := cl.first[checkers.Claim(r.Group)]
			if dir := first.run.dir; dir != nil {
				r.Cells[j].Path = filepath.ToSlash(dir.Path())
				continue
			}
			at := slices.IndexFunc(examples, func(x *example) bool { return x.cell == cl && x.run == first.run })
			if at < 0 {
				at = len(examples)
				examples = append(examples, &example{witness: first, cell: cl})
			}
			examples[at].of = append(examples[at].of, &r.Cells[j])
		}
	}
	for _, cl := range cells {
		cl.first = nil // release the histories
	}
	return examples, nil
}

func (w *sweep) exampleJob(x *example) campaign.Job {
	return func(ctx context.Context) campaign.Delivery {
		dir, err := w.saveRun(ctx, x.cell, x.witness)
		x.out = nil // release the history
		if err != nil && ctx.Err() != nil {
			return nil
		}
		return w.counted(func() {
			if err != nil {
				w.err = cmp.Or(w.err, err)
				return
			}
			for _, c := range x.of {
				c.Path = filepath.ToSlash(dir.Path())
			}
		})
	}
}
