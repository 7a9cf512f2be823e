package matrix

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
)

// A matrix that is interrupted has all of the settings that were shown, with their
// counterexamples and prices, and of the others the runs that were done.
func TestInterrupted(t *testing.T) {
	testsize.Long(t)
	mixes, err := ParseMixes("none,clock")
	require.NoError(t, err)
	c := Config{Base: Base(sut.Subject()), Settings: []string{"one-one", "majority-lww", "abd", "caspaxos"}, Mixes: mixes, Runs: 3,
		Claims: []checkers.Claim{checkers.Linearizable}, Prices: true, Out: t.TempDir(), Workers: 2}
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	var shown []int
	c.Show = func(m *results.Matrix, n int) {
		shown = append(shown, n)
		if n == 0 {
			require.Equal(t, c.Settings, m.Settings)
			return
		}
		require.Equal(t, 3, m.Rows[n-1].Cells[1].Runs)
		if n == 2 {
			interrupt()
		}
	}
	m, err := Run(ctx, c)
	require.ErrorIs(t, err, context.Canceled)
	require.Equal(t, []int{0, 1, 2}, shown)
	require.Equal(t, results.ExitInterrupted, m.ExitStatus())
	require.DirExists(t, m.Rows[0].Cells[0].Path)
	require.Equal(t, "one-one", m.Prices.Rows[0].Name)
	require.Equal(t, 1, m.Rows[3].Cells[0].Runs, "every cell has a run before any row is completed")
}

// What the first run of all cannot even begin with, the others would lack too.
func TestFirstRunRefused(t *testing.T) {
	cfg := Config{Base: Base(sut.Subject()), Settings: []string{"abd"}, Mixes: Mixes(experiment.Docker), Runs: 3, Workers: 1}
	cfg.Base.World = experiment.Docker
	runs, none := 0, errors.New("there is no engine")
	cfg.execute = func(context.Context, experiment.Spec, experiment.Options) (*trial.Outcome, error) {
		runs++
		return nil, none
	}
	m, err := Run(t.Context(), cfg)
	require.ErrorIs(t, err, none)
	require.Nil(t, m)
	require.Equal(t, 1, runs)
}

func TestASettingThatCannotStartDoesNotEndTheMatrix(t *testing.T) {
	mixes, err := ParseMixes("none")
	require.NoError(t, err)
	cfg := Config{Base: Base(sut.Subject()), Settings: []string{"one-one", "abd"}, Mixes: mixes, Runs: 2, Workers: 1}
	cfg.Base.World = experiment.Docker
	cfg.execute = func(ctx context.Context, s experiment.Spec, o experiment.Options) (*trial.Outcome, error) {
		if s.Setting == "one-one" {
			return nil, errors.New("node 0 rejects its quorums")
		}
		s.World = experiment.Sim
		return experiment.Execute(ctx, s, o)
	}
	m, err := Run(t.Context(), cfg)
	require.NoError(t, err)
	require.Equal(t, 2, m.Rows[1].Cells[0].Runs)
	require.NotEqual(t, results.ExitHeld, m.ExitStatus())
}
