package matrix

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
)

func (r *row) scope() ledger.Scope { return ledger.Scope{World: r.spec.World, Setting: r.label} }

// newPlanner returns the planner of a cell's promises. Its ledger has the obligations of that cell alone.
func (c *Config) newPlanner(cl *cell) *planner.Planner {
	r := c.request(cl)
	r.Spec.Claims = append(c.stated(&cl.row.spec), checkers.NoCrash)
	r.Spec.Promised = true
	if !c.named(cl.row, cl.mix) || nemesis.IsAll(cl.mix.Nemesis) {
		r.DefaultFaults = "all"
	}
	return planner.New(new(ledger.Ledger), r)
}

// plan enters the obligations of a matrix, and returns the cells of each row, parallel to the columns. It
// adds a column where a promise needs fewer faults than a mix has. Only the rows that need it have runs there.
func (c *Config) plan(m *results.Matrix, cells []*cell, mixes int) (rows [][]*cell) {
	for own := range slices.Chunk(cells, mixes) {
		given := slices.DeleteFunc(slices.Clone(own), func(cl *cell) bool { return c.addedDiskLoss(cl.mix) })
		c.omitFaults(m.Ledger, given)
		m.Ledger.Merge(obligationsOf(own))
		added := c.narrowCells(tried(given), wanted(tried(given)))
		for _, cl := range added {
			if !slices.Contains(m.Columns, cl.mix.Name) {
				m.Columns = append(m.Columns, cl.mix.Name)
			}
		}
		rows = append(rows, slices.Concat(own, added))
	}
	for i, own := range rows {
		rows[i] = nil
		for _, name := range m.Columns {
			found := &cell{row: own[0].row, mix: Mix{Name: name}}
			if at := slices.IndexFunc(own, func(cl *cell) bool { return cl.mix.Name == name }); at >= 0 {
				found = own[at]
			}
			rows[i] = append(rows[i], found)
		}
	}
	return rows
}

// obligationsOf returns a ledger with the obligations of the cells on which the verdict depends.
func obligationsOf(cells []*cell) *ledger.Ledger {
	var l ledger.Ledger
	for _, cl := range tried(cells) {
		if !cl.exploratory {
			l.Merge(cl.planner.Ledger)
		}
	}
	return &l
}

// wanted returns the obligations of a row that need further cells. One that only a default asks for does
// so if the setting lists its claim, and no cell with a fault promises that. The ledger names the others.
func wanted(cells []*cell) []ledger.Obligation {
	l := obligationsOf(cells)
	unserved := l.Unmet()
	var listed []checkers.Claim
	for _, cl := range cells {
		unserved = planner.Unserved(cl.planner.Spec, unserved)
		deployed, _ := cl.row.spec.Deployed() // the row was validated
		listed = deployed.Claimed
	}
	served := map[checkers.Claim]bool{}
	for _, o := range l.Unmet() {
		if o.Fault != ledger.NoFault && !slices.Contains(unserved, o) {
			served[o.Claim] = true
		}
	}
	return slices.DeleteFunc(unserved, func(o ledger.Obligation) bool {
		neglected := slices.Contains(listed, o.Claim) && !served[o.Claim]
		return l.Evidence[o].Need != ledger.Required && !neglected
	})
}

// narrowCells returns cells that serve the obligations with some of the faults of a row's cells.
func (c *Config) narrowCells(cells []*cell, unserved []ledger.Obligation) (added []*cell) {
	for _, cl := range cells {
		for _, s := range planner.Cover(cl.planner.Spec, unserved) {
			added = append(added, c.newCell(cl.row, MixOf(s.Nemesis)))
			unserved = planner.Unserved(s, unserved)
		}
	}
	return added
}

// supplement returns an ordinary run with fewer faults, for an obligation that no mix of a row serves and no aimed run
// has met; see [Config.ExtendMixes].
func (w *sweep) supplement(r *rowRuns) []campaign.Job {
	if !w.ExtendMixes || !experiment.Simulated(w.Base.World) {
		return nil
	}
	unserved := slices.DeleteFunc(w.m.Ledger.Unmet(), func(o ledger.Obligation) bool {
		return o.Scope != r.cells[0].row.scope()
	})
	cells := slices.DeleteFunc(tried(r.cells), func(cl *cell) bool { return w.addedDiskLoss(cl.mix) })
	for _, cl := range cells {
		unserved = planner.Unserved(cl.planner.Spec, unserved)
	}
	for _, cl := range cells {
		if run, ok := cl.planner.Retry(unserved); ok {
			promised := planner.Promises(&run.Spec)
			unpromised := func(c checkers.Claim) bool { return !promised(c) }
			run.Spec.Claims = slices.DeleteFunc(slices.Clone(run.Spec.Claims), unpromised)
			run.Flags = "--nemesis " + run.Spec.Nemesis
			return []campaign.Job{w.extraJob(r, cl, run)}
		}
	}
	return nil
}

// omitFaults enters the faults that the cells of a row leave out.
func (c *Config) omitFaults(l *ledger.Ledger, cells []*cell) {
	s := cells[0].row.spec
	var kinds []string
	for _, cl := range tried(cells) {
		kinds = append(kinds, cl.kinds...)
	}
	var lists []string
	if !slices.Contains(c.Pinned, "nemesis") {
		lists = append(lists, planner.DefaultFaults(&s, false, ""))
	}
	for _, cl := range cells {
		lists = append(lists, cl.mix.Nemesis)
	}
	slices.Sort(kinds)
	s.Nemesis = strings.Join(slices.Compact(kinds), ",")
	for _, list := range lists {
		planner.OmitFaults(l, s, list)
	}
}

// noteGap enters a cell without a promise that shows a defect of the test.
func noteGap(l *ledger.Ledger, cl *cell, claim string, e results.Cell) {
	switch {
	case cl.exploratory, slices.Contains(cl.row.compared, checkers.Claim(claim)):
	case e.State() == results.Silent:
		l.Gap("%s: %s is no longer broken under %s", cl.row.scope(), claim, cl.mix.Name)
	case e.Tried() && e.Failed == 0 && e.Observed() == checkers.Unknown && e.Expected != results.Holds:
		l.Gap("%s: too few runs decided %s under %s", cl.row.scope(), claim, cl.mix.Name)
	}
}
