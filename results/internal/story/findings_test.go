package story

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestFeedAnswersFirst(t *testing.T) {
	figures := []checkers.Figure{{Name: verdict.StableAfter, N: 90, Max: 400}, {Name: verdict.MissingAfter, N: 10, Max: 17000}}
	run := &rundir.Run{Test: rundir.Test{Plan: rundir.Plan{Workload: "feed"}}, Verdicts: &rundir.Verdicts{
		Results: []checkers.Result{{Claim: checkers.NoLostWrites, Figures: figures}},
		Agreement: &rundir.Agreement{
			Fault: "partition", Agreed: true, After: 900 * time.Millisecond, Resolution: 150 * time.Millisecond, MostKeys: 216,
		},
	}}
	require.Equal(t, []string{
		"The slowest of 100 posts took at least 17 s to reach every follower; 10 had not arrived when a follower last looked.",
		"Replicas agreed again 900 ms after the last fault (partition) healed, or up to 150 ms sooner; up to 216 keys differed.",
	}, Findings(run))
}

func TestBalanceTellsACacheFromTheStore(t *testing.T) {
	nodes := func(values ...history.Value) (rows [][]harness.Replica) {
		for _, v := range values {
			rows = append(rows, []harness.Replica{{Present: v != history.Nil, Value: v}})
		}
		return rows
	}

	for want, replicas := range map[string]rundir.Replicas{
		"The caches were stale, not the store: 1 of 1": {States: nodes(1, 2), ReadBack: nodes(2, 2)},
		"The store has not converged: 1 of 1":          {States: nodes(1, 2), Reads: nodes(1, 2)},
		"No cache was stale":                           {States: nodes(history.Nil, 2), Reads: nodes(2, 2)},
	} {
		require.Contains(t, staleBalances(&replicas), want)
	}
}
