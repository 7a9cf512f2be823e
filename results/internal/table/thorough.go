package table

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/confidence"
)

// Thoroughness says in a sentence how often a promise that held may still break.
// It returns "" if none held in enough runs for a bound.
func (m *Matrix) Thoroughness() string {
	var held []int
	m.each(func(_ *Row, _ string, c *Cell) {
		if c.Expected == Holds && c.Broken == 0 && c.Runs > c.Unknown &&
			confidence.Informative(confidence.Unseen(c.Runs-c.Unknown)) {
			held = append(held, c.Runs-c.Unknown)
		}
	})
	if held == nil {
		return ""
	}
	n := slices.Min(held)
	return fmt.Sprintf("A claim that held in %s may still break in up to %s of runs (95 %% confidence).",
		textfmt.Plural(n, "run"), confidence.Percent(confidence.Unseen(n)))
}
