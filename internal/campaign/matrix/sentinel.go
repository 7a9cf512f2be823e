package matrix

import (
	"context"
	"reflect"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// A canary (sentinel) is a cell whose claim is not promised, and is broken by most runs. If no run breaks it, a
// fault or a checker has stopped working, so the cells that hold are no evidence either.

// Enough is after how many runs like that of s it is no chance that none broke the
// claim; 0 where nobody knows how often they do.
func Enough(s *experiment.Spec, c checkers.Claim) int {
	if !likeMeasured(s) {
		return 0
	}
	_, rate := s.Measured(c)
	return rate.Enough()
}

// likeMeasured reports whether the measured violation rates of Base apply to a run. The run may differ only in
// its seed, its checks and the key of [experiment.Spec.Measured]. Even a heavier load may break a claim less
// often, because more operations succeed.
func likeMeasured(s *experiment.Spec) bool {
	like := Base(s.Subject)
	like.Seed, like.Nemesis, like.Claims, like.Budget = s.Seed, s.Nemesis, s.Claims, s.Budget
	like.Setting, like.Nodes, like.N, like.R, like.W = s.Setting, s.Nodes, s.N, s.R, s.W
	return reflect.DeepEqual(&like, s)
}

// inDoubt reports whether the ordinary runs of a cell have ended, and left a canary unbroken, possibly by chance.
func inDoubt(p *planner.Plan, runs ledger.Sum) bool {
	return runs.Runs == p.Runs && slices.ContainsFunc(p.Spec.Claims, func(claim checkers.Claim) bool {
		return runs.Runs < Enough(&p.Spec, claim) && runs.On(claim).Broken.Count == 0
	})
}

// Measured is how often a cell was broken, under the name that the
// subject's table has for it.
type Measured struct {
	Key string
	subject.Rate
}

// Measure reports how often runs broke what theory does not promise, in the order of
// the table: as far as the subject's table goes, and c.Runs runs more of each cell of
// which it knows too little. Run i of a cell has the seed first + i. One that could
// not tell counts as one that broke nothing.
func Measure(ctx context.Context, c Config, first uint64) ([]Measured, error) {
	c.applyDeprecated()
	rows, err := c.rows()
	if err != nil {
		return nil, err
	}
	c.execute, c.Aim = experiment.Execute, false
	cells := c.cells(rows)
	series := planner.Series{Ledger: new(ledger.Ledger), Pool: c.pool()}
	for _, cl := range cells {
		known, enough := c.known(cl)
		cl.row.spec.Seed = first + uint64(known)
		if !enough {
			request := c.request(cl, nil)
			request.Series.Extra, request.Each = true, func(planner.Result) bool { return true }
			series.Add(request)
		}
	}
	series.Run(ctx)
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	var out []Measured
	for _, claim := range c.claims(rows) {
		for _, cl := range cells {
			if !slices.Contains(c.judged(&cl.row), claim) {
				continue
			}
			e, err := c.entry(series.Ledger, cl, claim)
			if err != nil {
				return nil, err
			}
			if e.Expected == results.Holds {
				continue
			}
			s := c.spec(cl.row, cl.mix)
			key, known := s.Measured(claim)
			known.Broken += e.Broken
			known.Runs += e.Runs + e.Failed
			out = append(out, Measured{key, known})
		}
	}
	return out, nil
}

// known returns how many runs of a cell were measured, and whether they suffice to identify its canaries.
func (c *Config) known(cl *cell) (runs int, enough bool) {
	enough = true
	s := c.spec(cl.row, cl.mix)
	for _, claim := range s.Claims {
		if x, err := s.Expect(claim); err != nil || x.Holds {
			continue
		}
		_, r := s.Measured(claim)
		runs = max(runs, r.Runs)
		enough = enough && !r.Vague()
	}
	return runs, enough
}
