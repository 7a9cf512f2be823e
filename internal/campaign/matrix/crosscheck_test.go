package matrix

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/store/sut"
)

func TestPorcupineSamplesEveryCell(t *testing.T) {
	var sum checkers.CrossCheck
	c := Config{Base: Base(sut.Subject()), Settings: []string{"one-one", "abd", "caspaxos"}, Mixes: Mixes(experiment.Sim),
		Runs: 1, Claims: []checkers.Claim{checkers.Linearizable}}
	c.Observe = func(s experiment.Spec, out *trial.Outcome, err error) {
		if assert.NoError(t, err) {
			counts := checkers.CrossCheckOf(out.Results)
			assert.Positive(t, counts.Agreed, s.Name())
			sum.Add(counts)
		}
	}
	m, err := Run(t.Context(), c)
	require.NoError(t, err)
	require.True(t, sum.Sampled)
	require.Equal(t, sum, m.CrossCheck)
}
