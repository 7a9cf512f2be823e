package matrix

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
)

func TestOneExampleIsSaved(t *testing.T) {
	saved := func(one bool) int {
		c := Config{
			Base: Base(sut.Subject()), Settings: []string{"one-one", "read-repair-only"}, Mixes: []Mix{MixOf("partition")},
			Claims: []checkers.Claim{checkers.Linearizable}, Runs: 2, Out: t.TempDir(), OneExample: one,
		}
		_, err := Run(t.Context(), c)
		require.NoError(t, err)
		dirs, err := os.ReadDir(c.Out)
		require.NoError(t, err)
		return len(dirs)
	}
	require.Equal(t, 1, saved(true))
	require.Greater(t, saved(false), 1)
}

func TestBrokenPromiseAlwaysHasItsExample(t *testing.T) {
	w := sweep{Config: &Config{Out: "out", OneExample: true}, hasExample: true}
	require.True(t, w.wantsExample(results.Cell{Broken: 1, Expected: results.Holds}, new(planner.Result)))
	require.False(t, w.wantsExample(results.Cell{Broken: 1, Expected: results.Breaks}, new(planner.Result)))
}
