package matrix

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/results/trial"
)

// campaign is a matrix while it is made, one setting after the other.
type campaign struct {
	*Config
	crew   *crew
	prices [][]priceRun // by setting

	// The crew's lock guards what follows.
	m     *results.Matrix
	ready []bool // by setting: its cells are final, but for the paths of counterexamples
	shown int    // settings that Show was told of
	ran   Progress

	began   bool  // a run had results
	refused error // why the first could not even begin
	stop    context.CancelFunc
}

// run fills the matrix. An error means that it could not be carried out.
func (p *campaign) run(ctx context.Context, rows []row, cells []*cell) error {
	fit := len(tried(cells))
	p.ran.Of = fit * p.Runs
	runs := p.ran.Of + fit // and one counterexample a cell, more or less
	for i := range rows {
		p.prices = append(p.prices, p.priceRuns(&rows[i]))
		runs += len(p.prices[i])
	}
	p.ready = make([]bool, len(rows))
	p.crew = newCrew(p.workers(), len(rows), p.tell)
	p.crew.expect(runs)
	p.crew.locked(p.show)

	working, stop := context.WithCancel(ctx)
	defer stop()
	p.stop = stop
	errs := make([]error, len(rows))
	var wg sync.WaitGroup
	for i := range rows {
		wg.Go(func() {
			if errs[i] = p.setting(working, i, cells[i*len(p.Mixes):][:len(p.Mixes)]); errs[i] != nil {
				stop()
			}
		})
	}
	wg.Wait()
	if err := p.saveFailedStart(p.refused); err != nil {
		return errors.Join(p.refused, err)
	}
	if err := cmp.Or(p.refused, errors.Join(errs...)); err != nil {
		return err
	}
	p.m.Rows = slices.DeleteFunc(p.m.Rows, func(r results.Row) bool {
		return !slices.Contains(p.m.Claims, r.Group) && !slices.ContainsFunc(r.Cells, func(c results.Cell) bool { return c.Broken > 0 })
	})
	p.m.Tested, p.m.Interrupted = tested(cells), ctx.Err() != nil
	var err error
	p.m.Prices, err = priceTable(rows, p.prices)
	return err
}

// saveFailedStart keeps the logs of a simulated run that did not start. Its error then names their directory.
func (p *campaign) saveFailedStart(runErr error) error {
	if p.Out == "" {
		return nil
	}
	_, err := trial.SaveFailedStart(runErr, p.Out)
	return err
}

// tell reports how far the matrix is.
func (p *campaign) tell(done, total int) {
	if p.Progress != nil {
		p.ran.Work = float64(done) / float64(total)
		p.Progress(p.ran)
	}
}

// show reports the settings that are complete, up to the first that is not.
func (p *campaign) show() {
	for p.shown < len(p.ready) && p.ready[p.shown] {
		p.shown++
	}
	if p.Show != nil {
		p.Show(p.m, p.shown)
	}
}

// see ends the matrix if its first run could not even begin. What a world lacks, such as an
// engine or a program that builds, every run would lack.
func (p *campaign) see(r *judged) {
	if p.began = p.began || r.results != nil; !p.began && r.err != nil && p.refused == nil && p.Base.World != experiment.Sim {
		p.refused = r.err
		p.stop()
	}
}

// one does run i of a cell.
func (p *campaign) one(ctx context.Context, cl *cell, i int) judged {
	r := p.runCell(ctx, cl, i)
	p.crew.locked(func() {
		p.ran.Runs++
		p.see(&r)
	})
	return r
}

// setting does all runs of one setting. Its cells are shown before its counterexamples are
// kept and its prices measured.
func (p *campaign) setting(ctx context.Context, i int, cells []*cell) (err error) {
	fit := tried(cells)
	p.crew.do(ctx, i, len(fit)*p.Runs, func(j int) {
		cl, k := fit[j/p.Runs], j%p.Runs
		cl.runs[k] = p.one(ctx, cl, k)
	})
	if p.Insist {
		p.insist(ctx, i, fit)
	}
	for _, cl := range fit {
		for _, r := range slices.Backward(cl.runs) { // a cell reports its last failure
			if r.err != nil && ctx.Err() == nil {
				err = errors.Join(err, p.saveFailedStart(r.err))
				break
			}
		}
	}
	if err != nil {
		return err
	}
	var examples []*example
	p.crew.locked(func() {
		if examples, err = p.fill(cells); err == nil && ctx.Err() == nil {
			p.ready[i] = true
			p.show()
		}
	})
	if err != nil {
		return err
	}
	p.crew.expect(len(examples) - len(fit))
	errs := make([]error, len(examples))
	p.crew.do(ctx, i, len(examples), func(j int) { errs[j] = p.keep(ctx, examples[j]) })
	p.crew.do(ctx, i, len(p.prices[i]), func(j int) { p.prices[i][j].run(ctx) })
	return errors.Join(errs...)
}

// example is a run to keep as a counterexample. Cells share it if it was the first to break
// the claim of each.
type example struct {
	witness
	cell *cell
	of   []*results.Cell
}

// fill fills the rows of a setting, and returns the counterexamples they need.
func (p *campaign) fill(cells []*cell) ([]*example, error) {
	var examples []*example
	for i := range p.m.Rows {
		r := &p.m.Rows[i]
		if r.Name != cells[0].row.label {
			continue
		}
		r.Cells = make([]results.Cell, len(cells))
		for j, cl := range cells {
			e, err := p.entry(cl, checkers.Claim(r.Group))
			if err != nil {
				return nil, err
			}
			if r.Cells[j] = e; e.Broken == 0 || p.Out == "" {
				continue
			}
			w := cl.first[checkers.Claim(r.Group)]
			at := slices.IndexFunc(examples, func(x *example) bool { return x.cell == cl && x.run == w.run })
			if at < 0 {
				at, examples = len(examples), append(examples, &example{cell: cl, witness: w})
			}
			examples[at].of = append(examples[at].of, &r.Cells[j])
		}
	}
	for _, cl := range cells {
		cl.first = nil // the rest is not kept
	}
	return examples, nil
}

// keep makes the run directory of a counterexample. That there was no time for it is no error.
func (p *campaign) keep(ctx context.Context, x *example) error {
	path, err := p.counterexample(ctx, x.cell, x.witness)
	x.out = nil // its history need not wait for the others
	if ctx.Err() != nil {
		return nil
	}
	p.crew.locked(func() {
		for _, c := range x.of {
			c.Path = path
		}
	})
	return err
}
