package matrix

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// The ranges of a matrix's parameters. Package experiment checks those of its runs.
var (
	runsRange = rangecheck.Range[int]{Flag: "runs", Least: 1, Most: mostRuns}
	gridRange = rangecheck.Range[int]{Flag: "grid", Most: experiment.MaxNodes, Or: "0: no grid"}
)

// mostRuns is how many runs a matrix can have in all: about a day's work, and their
// results are kept in memory to the end.
const mostRuns = 1_000_000

// bounds returns an error for a parameter that is out of range.
func (c *Config) bounds() error {
	if len(c.Settings) == 0 {
		return errors.New("no setting was given: choose at least one with --setting")
	}
	if err := rangecheck.First(runsRange.Check(c.Runs), gridRange.Check(c.Grid), experiment.Workers.Check(c.Workers)); err != nil {
		return err
	}
	if err := c.checkQuorums(); err != nil {
		return err
	}
	for i, m := range c.Mixes {
		if slices.ContainsFunc(c.Mixes[:i], func(o Mix) bool { return o.Name == m.Name }) {
			return fmt.Errorf("the mix %s is listed twice: list each mix once", m.Name)
		}
	}
	// Seeds count up from the first.
	return rangecheck.Range[uint64]{Flag: "seed", Most: math.MaxUint64 - uint64(c.Runs)}.Check(c.Base.Seed)
}

// affordable returns an error if the matrix needs too much time or memory.
func (c *Config) affordable(rows []row, workers int) error {
	if cells := len(rows) * len(c.Mixes); cells > mostRuns/c.Runs {
		return fmt.Errorf("--runs %d in %d cells exceeds the limit of %d runs: use at most %d, or fewer cells",
			c.Runs, cells, mostRuns, mostRuns/cells)
	}
	for i := range rows {
		if err := rows[i].spec.FitsMemory(workers); err != nil {
			return err
		}
	}
	return nil
}
