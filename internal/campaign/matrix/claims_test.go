package matrix

import (
	"context"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// cellOf returns the cell of a claim in the first row that has it.
func cellOf(t *testing.T, m *results.Matrix, claim checkers.Claim, column string) results.Cell {
	t.Helper()
	i := slices.IndexFunc(m.Rows, func(r results.Row) bool { return r.Group == string(claim) })
	require.GreaterOrEqual(t, i, 0, claim)
	require.Contains(t, m.Columns, column)
	return m.Rows[i].Cells[slices.Index(m.Columns, column)]
}

func TestUnmentionedClaimsAreShownAndDecideNothing(t *testing.T) {
	c := exceptClock(t, "one-one", "partition")
	c.Base.Subject.Settings[0].Promises = []subject.Promise{{Claim: checkers.NoLostWrites}}
	c.execute = func(ctx context.Context, s experiment.Spec, o experiment.Options) (*trial.Outcome, error) {
		s.Claims = slices.DeleteFunc(s.Claims, func(c checkers.Claim) bool { return c == checkers.Converges })
		return experiment.Execute(ctx, s, o)
	}
	m, err := Run(t.Context(), c)
	require.NoError(t, err)
	require.Equal(t, checkers.Broken, cellOf(t, m, checkers.FreshReads, "partition").Observed())
	require.Equal(t, results.NotSeen, cellOf(t, m, checkers.Recovers, "partition").State())
	require.Equal(t, checkers.Unknown, cellOf(t, m, checkers.Converges, "partition").Observed())
	require.Equal(t, results.ExitHeld, m.ExitStatus())
}
