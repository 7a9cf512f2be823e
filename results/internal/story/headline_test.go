package story

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/sample"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestHeadline(t *testing.T) {
	run := &rundir.Run{History: &history.History{Keys: []string{"x"}, Ops: []history.Op{
		sample.Write(1, 0, 1, history.OK), sample.Write(2, 2, 3, history.OK), sample.Read(1, 44, 45),
	}}}
	run.History.Ops[2].Process = 3
	r := checkers.CheckModel(run.History, checkers.ModelRegister, checkers.Options{}, checkers.Budget{})
	require.Equal(t, "Stale read: client 3 read 1, but 2 had been acknowledged 41 ms earlier.", Headline(run, &r))
	require.Equal(t, "Stale read: "+r.Reason+".", Headline(&rundir.Run{}, &r), "without a history")
	r.Code = ""
	require.Equal(t, r.Reason, Headline(run, &r), "stored without a code")
}

func TestHeadlineOfLostWrite(t *testing.T) {
	run := &rundir.Run{
		History:  &history.History{Keys: []string{"x"}, Ops: []history.Op{sample.Write(2, 0, 1, history.OK)}},
		Replicas: &rundir.Replicas{States: [][]harness.Replica{{{}}}},
	}
	run.History.Ops[0].Process = 3
	r := checkers.Result{Claim: checkers.NoLostWrites, Verdict: checkers.Broken, Code: "lost-write", Ops: []int{0}, Lost: 1, Reason: "the details"}
	require.Equal(t, "Lost write: client 3 wrote 2, but the write is missing at the end. 1 acknowledged write lost.", Headline(run, &r))
	run.Replicas = nil
	require.Equal(t, "Lost write: the details.", Headline(run, &r), "without final states, only the reason explains the loss")
}
