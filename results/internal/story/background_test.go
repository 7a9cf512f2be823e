package story

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestStepsOfALostWriteHaveItsDeleteAndRestarts(t *testing.T) {
	const s = int64(1e9)
	h := &history.History{Keys: []string{"x"}, Ops: []history.Op{
		{F: history.Delete, Call: 0, Return: s, Outcome: history.OK},
		{F: history.Delete, Process: 2, Call: 2 * s, Return: 3 * s, Outcome: history.OK},
		{F: history.Write, Arg: 12, Process: 1, Call: 4 * s, Return: 5 * s, Outcome: history.OK},
	}}
	for id, start := range []int64{0, 6 * s, 8 * s} {
		h.Faults = append(h.Faults, history.Fault{ID: id, Kind: "kill", Nodes: []int{0}, Start: start, End: start + s})
	}
	lost := checkers.Result{Claim: checkers.NoLostWrites, Verdict: checkers.Broken, Ops: []int{2}, Lost: 1}
	run := &rundir.Run{History: h, Replicas: &rundir.Replicas{States: [][]harness.Replica{{{}}, {{}}}}}

	steps := Tell(run, &lost, mostStorySteps, mostStoryFaults).Sequence
	require.Len(t, steps, 3)
	require.Equal(t, []int{1, 2}, []int{steps[0].Op, steps[1].Op})
	require.Contains(t, steps[2].Text, "kill #1")

	older := []harness.Replica{{Present: true, Value: 7}}
	run.Replicas.States = [][]harness.Replica{older, older}
	require.Len(t, Steps(run, &lost), 1, "no delete explains an older value")
}

func TestStepsOfAReturningValueHaveTheRestartBetween(t *testing.T) {
	run := shrunkRun(checkers.Result{Claim: checkers.NoComebacks, Ops: []int{0, 1}})
	run.Test.Small = false
	require.Regexp(t, `1\. .* wrote 1.*\n  2\. .* kill #1.*\n  3\. .* power #2.*\n  4\. .* kill #3.*\n  5\. .* read`, Story(run))
}
