package matrix

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// cell is one row under one mix of faults. The ledger has its results.
type cell struct {
	row     row
	mix     Mix
	kinds   []string // of its faults
	applies bool
	// exploratory means that the verdict ignores the cell; see [Config.explores].
	exploratory bool

	plan      *planner.Plan
	firstHash string                             // of the history of its first run
	failed    *planner.Result                    // the first run that could not be carried out
	witnesses map[checkers.Claim]*planner.Result // the counterexample of each broken claim
}

// cells returns a cell for each row and mix.
func (c *Config) cells(rows []row) (cells []*cell) {
	for _, r := range rows {
		for _, m := range c.Mixes {
			cells = append(cells, &cell{
				row: r, mix: m, kinds: kindsOf(new(c.spec(r, m))), applies: c.applies(r, m),
				exploratory: c.explores(m, r), witnesses: map[checkers.Claim]*planner.Result{},
			})
		}
	}
	return cells
}

// tried returns the cells that have runs.
func tried(cells []*cell) []*cell {
	return xslices.Filter(cells, func(cl *cell) bool { return cl.applies })
}

func (cl *cell) key(extra bool) ledger.Cell {
	return ledger.Cell{Group: cl.row.label, Name: cl.mix.Name, Extra: extra}
}

// kindsOf returns the distinct kinds of fault of a run.
func kindsOf(s *experiment.Spec) []string {
	faults, _ := s.FaultList() // an invalid list fails the run
	return xslices.SortedSet(xslices.Map(faults, func(f nemesis.Spec) string { return f.Kind }))
}

// includes reports whether the cell's verdict is about any fault of some kinds.
func (cl *cell) includes(kinds []string) bool {
	restricted := strings.ContainsAny(cl.mix.Nemesis, ":@")
	missing := func(kind string) bool { return restricted || !slices.Contains(cl.kinds, kind) }
	return cl.applies && !cl.exploratory && !slices.ContainsFunc(kinds, missing)
}

// cellFor returns the cell that shows a run: the one with the fewest faults that include the run's, or else found.
func cellFor(s *experiment.Spec, cells []*cell, found *cell) *cell {
	kinds := kindsOf(s)
	for _, cl := range cells {
		if cl.includes(kinds) && (found == nil || len(cl.kinds) < len(found.kinds)) {
			found = cl
		}
	}
	return found
}

// entry returns what the ledger has on a claim in a cell.
func (c *Config) entry(l *ledger.Ledger, cl *cell, claim checkers.Claim) (results.Cell, error) {
	s := c.spec(cl.row, cl.mix)
	ordinary, extra := l.Cells[cl.key(false)], l.Cells[cl.key(true)]
	x, err := s.Expect(claim)
	switch brokenPromises := ordinary.Claims[claim].Broken.Count + extra.Claims[claim].Broken.Count; {
	case x.Holds && cl.exploratory:
		x = subject.Expectation{Reason: "a promise covers the loss of a node's data only if --nemesis names that mix"}
	case !x.Holds && !cl.exploratory && brokenPromises > 0:
		x = subject.Expectation{Holds: true, Reason: "a run broke it without the faults that its promise excepts"}
	}
	v := ordinary.On(claim)
	e := results.Cell{
		Expected: results.Breaks, Note: x.Reason, Enough: Enough(&s, claim), Ops: ordinary.Ops,
		Runs: ordinary.Runs - ordinary.Failed, Broken: v.Broken.Count, Failed: ordinary.Failed + extra.Failed,
	}
	e.Unknown = e.Runs - e.Broken - v.Held.Count
	if x.Holds && c.isIncidental(claim) { // The cell shows the runs that decided it, which are mostly aimed ones.
		e.Aimed = extra.On(claim).Held.Count
		e.Runs -= e.Unknown
		e.Unknown = 0
		v = ledger.Verdicts{}
	}
	if x.Holds {
		e.Expected = results.Holds
	}
	if e.Broken == 0 && e.State() != results.Silent {
		if !x.Holds { // The count of a promise is that of --runs, and the ledger has the further evidence.
			e.Aimed = extra.On(claim).Held.Count
		}
		if witness := cl.witnesses[claim]; witness != nil {
			e.Broken, e.Aim = 1, cmp.Or(witness.Flags, "another seed")
			e.Aimed++
		}
		e.Runs += e.Aimed
	}
	if cl.failed != nil {
		e.Cause = fmt.Sprintf("seed %d failed: %v", cl.failed.Seed, cl.failed.Err)
	} else if v.Unknown().Count > 0 {
		e.Cause = fmt.Sprintf("seed %d: %s", v.Unknown().Seed, v.Unknown().Reason)
	}
	if e.Cause != "" && e.Broken == 0 { // otherwise the cause does not explain the cell's verdict
		e.Note += ". " + e.Cause
	}
	return e, err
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

// tested describes how much some runs tested.
func tested(all ledger.Sum) string {
	text := textfmt.Plural(all.Runs, "run") + " including the aimed ones, " + textfmt.Plural(all.Ops, "operation")
	if all.Undecided > 0 { // The ledger reports undecided aimed runs as omissions.
		text += "; " + textfmt.Plural(all.Undecided, "ordinary run") + " undecided"
	}
	separator := "; faults that took effect and were healed: "
	for _, kind := range slices.Sorted(maps.Keys(all.Healed)) {
		text += separator + textfmt.Count(all.Healed[kind].Count) + " " + kind
		separator = ", "
	}
	return text
}
