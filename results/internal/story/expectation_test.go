package story

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestExpectation(t *testing.T) {
	promised := []rundir.Theory{{Claim: checkers.Linearizable, Promised: true, Reason: "quorums overlap"}}
	unpromised := []rundir.Theory{{Claim: checkers.Linearizable, Reason: "clocks differ"}}
	for _, c := range []struct {
		verdict checkers.Verdict
		theory  []rundir.Theory
		want    string
	}{
		{checkers.Broken, promised, "linearizable is broken. Unexpected, because quorums overlap."},
		{checkers.Broken, unpromised, "linearizable is broken. As expected: clocks differ."},
		{checkers.Broken, nil, "linearizable is broken. Unexpected, because the test requires linearizable to hold."},
		{checkers.Held, promised, "As expected, every checked claim held."},
		{checkers.Held, unpromised, "Every checked claim held, but nothing promises linearizable."},
		{checkers.Unknown, promised, "Not a pass, because “linearizable” is undecided: out of time"},
	} {
		run := &rundir.Run{Verdicts: &rundir.Verdicts{Verdict: c.verdict,
			Results: []checkers.Result{{Claim: checkers.Linearizable, Verdict: c.verdict, Reason: "out of time"}}}}
		run.Test.World, run.Test.Theory = "sim", c.theory
		require.Equal(t, c.want, Expectation(run))
	}
}

func TestACrashAtBootIsReportedWithoutEmptyFacts(t *testing.T) {
	run := &rundir.Run{
		History: &history.History{Faults: []history.Fault{{Kind: "power", Nodes: []int{0}}}},
		Verdicts: &rundir.Verdicts{Verdict: checkers.Broken, Results: []checkers.Result{
			{Claim: checkers.NoCrash, Verdict: checkers.Broken, Key: -1, Reason: "it exited"},
			{Claim: checkers.Recovers, Verdict: checkers.Broken, Key: -1, Reason: "it never served"},
		}},
	}
	run.Test.World = "program"
	report := Story(run)
	require.Equal(t, 1, strings.Count(report, "preceded by"), report)
	require.Contains(t, report, "\n\nThe run ended before its first operation.\n1 fault")
}
