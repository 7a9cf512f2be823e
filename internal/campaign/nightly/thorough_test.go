package nightly

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/run/trial"
)

func TestBoundsRestOnTestedRuns(t *testing.T) {
	var s survey
	require.Empty(t, s.bounds(Cell{}).sentence())
	for i := range 200 {
		tested := checkers.Result{Claim: checkers.Tested, Verdict: []checkers.Verdict{checkers.Held, checkers.Unknown}[i%2]}
		s.see(i, &trial.Outcome{Results: []checkers.Result{tested}, Run: &harness.Result{History: new(history.History)}})
	}
	require.Contains(t, s.bounds(Cell{}).sentence(), "breaks a promise at most 3.0 %")
	require.NotContains(t, s.bounds(Cell{Broken: 1}).sentence(), "promise")
}

func TestWeakBoundsAreOmitted(t *testing.T) {
	require.Empty(t, (&Thoroughness{Runs: 1, Novelty: 1, Rate: 0.95}).sentence())
	require.Equal(t, " After 300 simulated runs with new seeds, another such run breaks a promise at most 1.0 % "+
		"of the time (95 % confidence).", (&Thoroughness{Runs: 300, Novelty: 1, Rate: 0.01}).sentence())
}
