package matrix

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
)

func aimedAt(setting string, claim checkers.Claim, mix string) Config {
	return Config{Base: Base(sut.Subject()), Settings: []string{setting}, Nodes: []int{5}, Runs: 2, Aim: true,
		Claims: []checkers.Claim{claim}, Mixes: []Mix{MixOf(mix)}}
}

func TestAimedRunsSaveCounterexamples(t *testing.T) {
	testsize.Long(t)
	for _, c := range []Config{
		aimedAt("majority-query-tag", checkers.Linearizable, "none"),
		aimedAt("write-one-read-all", checkers.FreshReads, "partition,replace"),
		aimedAt("read-repair-only", checkers.Converges, "pause"),
		aimedAt("causal-siblings", checkers.Available, "none"),
	} {
		c.Out = t.TempDir()
		m, err := Run(t.Context(), c)
		require.NoError(t, err)
		cell := m.Rows[0].Cells[0]
		require.NotEmpty(t, cell.Aim, c.Settings)
		require.Equal(t, c.Runs, cell.Runs-cell.Aimed)
		require.Greater(t, m.Ledger.Total().Runs, c.Runs*len(m.Columns), "aimed runs count")
		saved, err := results.Load(cell.Path) // saving has replayed the run
		require.NoError(t, err)
		require.Equal(t, c.Claims[0], results.Broken(saved)[0].Claim)
	}
}

func TestAimedRunsKeepPinnedFlagsAndReportCrashes(t *testing.T) {
	c := aimedAt("abd", checkers.Available, "pause")
	c.Runs, c.Pinned = 1, []string{"rate"}
	var rates []float64
	c.execute = func(ctx context.Context, s experiment.Spec, o experiment.Options) (*trial.Outcome, error) {
		rates = append(rates, s.Rate)
		out, err := blind(checkers.Available)(ctx, s, o)
		for i := range out.Results {
			if r := &out.Results[i]; r.Claim == checkers.NoCrash && s.MoveEvery > 0 {
				r.Verdict = checkers.Broken
			}
		}
		return out, err
	}
	m, err := Run(t.Context(), c)
	require.NoError(t, err)
	require.Equal(t, []float64{c.Base.Rate, c.Base.Rate, c.Base.Rate, c.Base.Rate}, rates)
	require.Equal(t, results.NotSeen, cellOf(t, m, checkers.Available, "pause").State())
	require.Equal(t, results.Surprise, cellOf(t, m, checkers.NoCrash, "pause").State())
	require.Equal(t, results.ExitBroken, m.ExitStatus())
}

func TestNoResurrectionGetsDeletes(t *testing.T) {
	for setting, want := range map[string]checkers.Verdict{"one-one": checkers.Broken, "abd": checkers.Held} {
		m, err := Run(t.Context(), aimedAt(setting, checkers.NoResurrections, "partition"))
		require.NoError(t, err)
		require.Equal(t, want, m.Rows[0].Cells[0].Observed(), setting)
	}
}

func TestCellsOfARowShareIdenticalAimedRuns(t *testing.T) {
	c := aimedAt("abd", checkers.Linearizable, "partition,pause")
	c.Mixes = append(c.Mixes, MixOf("partition"), MixOf("pause"))
	c.Nodes, c.Runs = []int{3}, 1
	m, err := Run(t.Context(), c)
	require.NoError(t, err)
	scope := ledger.Scope{World: experiment.Sim, Setting: m.Settings[0]}
	aimed := ledger.Part(scope, ledger.Runs, "lagging-replica")
	aimed.Situation = "a replica that misses many writes"
	require.Equal(t, 2, m.Ledger.Counts[aimed].Runs)
}
