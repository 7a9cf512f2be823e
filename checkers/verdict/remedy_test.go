package verdict

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/code"
)

func TestEveryUnknownCodeHasARemedy(t *testing.T) {
	for c := range code.Unknowns {
		r := Result{Claim: Tested, Verdict: Unknown, Code: c}
		require.NotEmpty(t, r.Remedy(), c)

		r.Verdict = Held
		require.Empty(t, r.Remedy(), c)
	}
}

func TestTheMainCauseChoosesTheRemedy(t *testing.T) {
	for _, cause := range []Cause{
		ShortTimeout, IncompleteRun, NoConcurrency, UnverifiedFaults, TooFewOperations, IdleClients, UnobservedWrites,
		StalledHarness,
	} {
		r := Result{Claim: Tested, Verdict: Unknown, Code: code.Untested, Causes: []Cause{cause, NoConcurrency}}
		require.NotEmpty(t, cause.Remedy(), cause)
		require.Equal(t, cause.Remedy(), r.Remedy())
	}

	dependent := Result{Claim: Linearizable, Verdict: Unknown, Code: code.Untested}
	require.Empty(t, dependent.Remedy())
}
