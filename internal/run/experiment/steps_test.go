package experiment_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

func TestStepsFollowTheLoad(t *testing.T) {
	for _, rate := range []float64{20, 200} {
		s := spec("abd", "kill:part=left@0s-2ms@until=15-writes@then=agreed", 1)
		s.Rate = rate
		out, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.NoError(t, err)
		require.Empty(t, out.Run.Account.MissedStep)
		require.Len(t, out.Run.Account.QuietWaits, 1)
		fault, missed := out.Run.History.Faults[0], 0
		for _, op := range out.Run.History.Ops {
			if op.F == history.Write && op.Outcome == history.OK && fault.Start <= op.Call && op.Return <= fault.End {
				missed++
			}
		}
		require.GreaterOrEqual(t, missed, 15)
		require.Less(t, missed, 30)
	}
}

func TestRunWithAMissedStepIsUndecided(t *testing.T) {
	out, err := experiment.Execute(t.Context(), spec("abd", "kill:part=left-right@0s-2ms@until=serving", 1), experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, checkers.Unknown, out.Verdict)
	require.Contains(t, out.Result(checkers.Tested).Reason, "no write was acknowledged")
}

func TestStepsDoNotDependOnTheClaims(t *testing.T) {
	s := spec("abd", "kill:part=left@0s-2ms@until=15-writes@then=agreed", 1)
	all, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	s.Claims = []checkers.Claim{checkers.Linearizable}
	one, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, all.Run.History.Ops, one.Run.History.Ops)
}

func TestHitWaitsForACallToMeetTheDisk(t *testing.T) {
	s := spec("abd", "disk:hang:part=lead@0s-2ms@until=hit@patient", 1)
	s.Rate = 2
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	require.True(t, out.Run.History.Faults[0].Felt().OK, out.Story())
}
