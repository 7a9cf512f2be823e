package story

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results/rundir"
)

// A run that held what nothing promises says so, in its first line and beside the
// claim, with how often it is seen broken.
func TestHeldButNotPromised(t *testing.T) {
	run := &rundir.Run{History: &history.History{}, Test: rundir.Test{World: "sim", Plan: rundir.Plan{Setting: "majority-query-tag"}, Theory: []rundir.Theory{
		{Claim: checkers.Linearizable, Reason: "a write in flight is at some replicas only", Broken: 5, Runs: 60},
		{Claim: checkers.Recovers, Promised: true, Reason: "all quorums can be reached again"},
	}}, Verdicts: &rundir.Verdicts{Verdict: checkers.Held, Results: []checkers.Result{
		{Claim: checkers.Linearizable, Verdict: checkers.Held, Reason: "7 operations"},
		{Claim: checkers.Recovers, Verdict: checkers.Held, Reason: "every node served"},
	}}}
	story := Story(run)
	require.Contains(t, story, "HELD, NOT PROMISED  majority-query-tag")
	require.Contains(t, story, "Not promised: a write in flight is at some replicas only; it is broken in about 1")
	require.Contains(t, story, "of 12 runs of assay matrix")
	require.NotContains(t, story, "Theory promises each")

	run.Test.Theory = run.Test.Theory[1:]
	story = Story(run)
	require.Contains(t, story, "HELD  majority-query-tag")
	require.Contains(t, story, "Theory promises recovers for", "and says nothing of linearizable")
	run.Verdicts.Results = run.Verdicts.Results[1:]
	require.Contains(t, Story(run), "Theory promises each")
	run.Test.Theory[0].By = "etcd"
	require.Contains(t, Story(run), "\netcd promises each")

	run.Test.Theory = append(run.Test.Theory, rundir.Theory{Claim: checkers.NoForbiddenLog, Promised: true})
	run.Verdicts.Results = append(run.Verdicts.Results, checkers.Result{Claim: checkers.NoForbiddenLog, Verdict: checkers.Held})
	require.Contains(t, Story(run), "\netcd promises recovers for", "the pattern may be the user's")
}

// A node that died explains why it does not serve, and its last words say why.
func TestACrashIsToldBeforeWhatFollowsFromIt(t *testing.T) {
	run := &rundir.Run{History: &history.History{Ops: make([]history.Op, 1)}, Verdicts: &rundir.Verdicts{Verdict: checkers.Broken, Results: []checkers.Result{
		{Claim: checkers.Recovers, Verdict: checkers.Broken, Key: -1, Ops: []int{0}, Reason: "node 2 never served again"},
		{Claim: checkers.NoCrash, Verdict: checkers.Broken, Key: -1, Reason: "node 2 exited with status 2; its log ends: panic: no quorum"},
	}}}
	story := Story(run)
	require.Contains(t, story, "node 2 exited with status 2; its log ends: panic: no quorum\n")
	require.NotContains(t, story, "Why recovers is broken")
}

// Which broken claim is told first follows from what they mean, not from their order.
func TestTheGravestIsToldFirst(t *testing.T) {
	run := &rundir.Run{Verdicts: &rundir.Verdicts{}}
	for _, c := range []checkers.Claim{checkers.Available, checkers.Recovers, checkers.Converges, checkers.NoCrash, checkers.NoLostWrites} {
		run.Verdicts.Results = append(run.Verdicts.Results, checkers.Result{Claim: c, Verdict: checkers.Broken, Ops: []int{0}})
	}
	told := func() (claims []checkers.Claim) {
		for _, r := range BrokenResults(run) {
			claims = append(claims, r.Claim)
		}
		return claims
	}
	require.Equal(t, []checkers.Claim{checkers.NoLostWrites, checkers.NoCrash, checkers.Converges, checkers.Recovers, checkers.Available}, told())
	run.Test.Theory = []rundir.Theory{{Claim: checkers.NoLostWrites}, {Claim: checkers.Converges, Promised: true}}
	require.Equal(t, checkers.NoLostWrites, told()[4], "what nothing promises is no news")
}
