//go:build chaos

package experiment_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// requireHeld requires that the claims of a run in real time are held: the given ones, or else all that count.
//
// A machine that stalls the test process leaves a gap in the history, for which assay rightly withholds its verdict.
// If the run has measured such a stall and has no other flaw, each checker must still have held on its evidence.
func requireHeld(t *testing.T, out *trial.Outcome, claims ...checkers.Claim) {
	t.Helper()

	var results []checkers.Result
	for _, claim := range claims {
		results = append(results, out.Result(claim))
	}
	if results == nil {
		results = xslices.Filter(out.Results, func(r checkers.Result) bool { return !r.Informational })
	}
	require.NotEmpty(t, results)

	onlyStalled := slices.Equal(out.Result(checkers.Tested).Causes, []verdict.Cause{verdict.StalledHarness})
	for _, r := range results {
		withheld := r.Code == checkers.Overloaded || (r.Code == checkers.Untested && onlyStalled)
		if !withheld {
			require.Equal(t, checkers.Held, r.Verdict, "%s: %s", r.Claim, r.Reason)
		}
	}
}
