package story

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results/rundir"
)

// shrunkRun has a stale read through node 1, and more faults than a report selects from other runs.
func shrunkRun(broken checkers.Result) *rundir.Run {
	const s = int64(1e9)
	h := &history.History{Keys: []string{"x"}, Ops: []history.Op{
		{F: history.Write, Arg: 1, Node: 1, Call: 2 * s, Return: 3 * s, Outcome: history.OK},
		{F: history.Read, Out: history.Nil, Process: 1, Node: 1, Call: 8 * s, Return: 9 * s, Outcome: history.OK},
	}}
	for id, f := range []history.Fault{
		{Kind: "pause", Nodes: []int{2}, Start: 0, End: s},
		{Kind: "kill", Nodes: []int{1}, Start: 4 * s, End: 5 * s},
		{Kind: "power", Nodes: []int{0}, Start: 5 * s, End: 6 * s},
		{Kind: "kill", Nodes: []int{2}, Start: 6 * s, End: 7 * s},
	} {
		f.ID = id
		h.Faults = append(h.Faults, f)
	}

	broken.Verdict = checkers.Broken
	return &rundir.Run{
		Test: rundir.Test{Small: true}, History: h, Verdicts: &rundir.Verdicts{Results: []checkers.Result{broken}},
	}
}

func TestEveryFaultOfAShrunkRunIsAStep(t *testing.T) {
	run := shrunkRun(checkers.Result{Claim: checkers.Linearizable, Ops: []int{0, 1}})
	report := Story(run)
	require.Regexp(t, `1\. .* pause #0.*\n  2\. .* wrote 1.*\n  3\. .* kill #1.*\n  4\. .* power #2.*\n  5\. .* kill #3.*\n  6\. .* read`, report)
	require.NotContains(t, report, "during  ")

	described := Describe(run, checkers.Linearizable).Steps
	require.Len(t, described, 6)
	require.Contains(t, described[3], "5.000–6.000 s: power #2")

	operations, because := Violation(run, &run.Verdicts.Results[0])
	require.Equal(t, []int{2, 6}, []int{operations[0].Number, operations[1].Number})
	require.Regexp(t, "step 2 had ended .* before step 6 began", because)
}

func TestFaultsAreStepsWithoutOperations(t *testing.T) {
	for _, claim := range []checkers.Claim{checkers.NoCrash, checkers.Recovers} {
		run := shrunkRun(checkers.Result{Claim: claim, Key: -1, Reason: "node 1 failed"})
		require.Regexp(t, `1\. .* pause #0.*\n  2\. .* kill #1.*\n  3\. .* power #2.*\n  4\. .* kill #3`, Story(run))
		require.Len(t, Describe(run, claim).Steps, 4)
	}
}

func TestDescriptionOfACrashHasTheOutageOfAnotherNode(t *testing.T) {
	run := shrunkRun(checkers.Result{Claim: checkers.NoCrash, Key: -1})
	run.Test.Small = false
	run.Account = &harness.Account{Crashes: []harness.Crash{{Node: 1, At: 5_500_000_000}}}
	steps := Describe(run, checkers.NoCrash).Steps
	require.Len(t, steps, 2)
	require.Contains(t, steps[0], "kill #1")
	require.Contains(t, steps[1], "power #2")
}

func TestLongCounterexampleKeepsItsLostElement(t *testing.T) {
	h := &history.History{Keys: []string{"q"}}
	r := checkers.Result{Claim: checkers.NoLostElements, Verdict: checkers.Broken}
	add := func(o history.Op) {
		o.Call = int64(10 * len(h.Ops))
		o.Return = o.Call + 1
		r.Ops = append(r.Ops, len(h.Ops))
		h.Ops = append(h.Ops, o)
	}
	add(history.Op{F: history.Enqueue, Arg: 77, Outcome: history.OK})
	for range mostStorySteps {
		add(history.Op{F: history.Dequeue, Out: history.Nil, Outcome: history.Info})
	}
	add(history.Op{F: history.Dequeue, Out: history.Nil, Outcome: history.OK})

	steps := Steps(&rundir.Run{History: h}, &r)
	require.Contains(t, steps[0].Text, "enqueued 77")
	require.Contains(t, steps[len(steps)-1].Text, "no removal had returned 77")
}
