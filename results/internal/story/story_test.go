package story

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/sample"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestStoryGolden(t *testing.T) {
	failed := sample.Run(sample.Held)
	failed.Verdicts = &rundir.Verdicts{Error: "node 3 did not start: exec format error"}
	for name, run := range map[string]*rundir.Run{
		"story-broken.txt":  sample.Run(sample.Broken),
		"story-lost.txt":    sample.Run(sample.Options{Clients: 10, Pause: 18 * time.Millisecond, Lost: true}),
		"story-unknown.txt": sample.Run(sample.Held),
		"story-failed.txt":  failed,
	} {
		t.Run(name, func(t *testing.T) {
			story := Story(run)
			sample.Golden(t, name, story)
			lines := strings.Split(strings.TrimSuffix(story, "\n"), "\n")
			require.LessOrEqual(t, len(lines), 35)
			require.Contains(t, lines[len(lines)-1], "--seed 42", "the command to replay comes last")
		})
	}
}

// What went wrong in a run is told, and why it tested too little is told once.
func TestStoryOfTooLittle(t *testing.T) {
	run := sample.Run(sample.Held)
	run.Account = &harness.Account{Warnings: []string{"the replicas could not be read: disk on fire"}}
	run.Verdicts.Results = checkers.Judge(run.Input(), []checkers.Claim{checkers.Linearizable}, checkers.Budget{}, checkers.JudgeOptions{})
	require.Equal(t, checkers.Unknown, run.Verdicts.Results[0].Verdict)
	story := strings.Join(strings.Fields(Story(run)), " ")
	require.Contains(t, story, "Warning: the replicas could not be read: disk on fire")
	require.Contains(t, story, "the run did not test enough")
	require.Equal(t, 1, strings.Count(story, run.Verdicts.Results[0].Reason))
}

// told returns the sentences of a violation that is made of all operations of a
// small history on one key.
func told(h *history.History) []string {
	r := checkers.Result{Claim: checkers.Linearizable, Verdict: checkers.Broken}
	h.Keys = []string{"x"}
	for i := range h.Ops {
		h.Ops[i].Process, h.Ops[i].Node = int32(i), -1
		r.Ops = append(r.Ops, i)
	}
	var out []string
	t := Tell(&rundir.Run{History: h}, &r, 10, 10)
	for _, s := range t.Steps {
		out = append(out, s.Text)
	}
	return out
}

// A clause that says why is only there when the operations prove it.
func TestContradictions(t *testing.T) {
	const ok, fail, info = history.OK, history.Fail, history.Info
	for name, c := range map[string]struct {
		ops  []history.Op
		want string // of the last operation
	}{
		"older than an acknowledged write": {
			[]history.Op{sample.Write(1, 0, 1, ok), sample.Write(2, 2, 3, ok), sample.Read(1, 44, 45)},
			"client 2 read 1, although 2 had been acknowledged 41 ms earlier"},
		"the writes were concurrent, so their order is open": {
			[]history.Op{sample.Write(1, 0, 10, ok), sample.Write(2, 2, 3, ok), sample.Read(1, 44, 45)},
			"client 2 read 1"},
		"absent after a write": {
			[]history.Op{sample.Write(1, 0, 1, ok), sample.Read(history.Nil, 4, 5)},
			"client 1 read nothing, although 1 had been acknowledged 3 ms earlier"},
		"new then old, while the write is in flight": {
			[]history.Op{sample.Write(1, 0, 1, ok), sample.Write(2, 2, 50, ok), sample.Read(2, 3, 4), sample.Read(1, 6, 7)},
			"client 3 read 1, 2 ms after client 2 had read 2"},
		"from nowhere": {
			[]history.Op{sample.Write(1, 0, 1, ok), sample.Read(7, 4, 5)},
			"client 1 read 7, which no operation had written"},
		"from a failed write": {
			[]history.Op{sample.Write(1, 0, 1, fail), sample.Read(1, 4, 5)},
			"client 1 read 1, although writing it had failed"},
		"from the future": {
			[]history.Op{sample.Read(1, 0, 1), sample.Write(1, 4, 5, ok)},
			"client 1 wrote 1"},
		"the write may still come": {
			[]history.Op{sample.Write(1, 0, 1, ok), sample.Write(2, 2, 3, info), sample.Read(1, 44, 45)},
			"client 2 read 1"},
		"an unknown write of the old value may have come late": {
			[]history.Op{sample.Write(1, 0, 1, info), sample.Write(2, 2, 3, ok), sample.Read(1, 44, 45)},
			"client 2 read 1"},
		"touching intervals are concurrent": {
			[]history.Op{sample.Write(1, 0, 1, ok), sample.Write(2, 2, 3, ok), sample.Read(1, 3, 5)},
			"client 2 read 1"},
		"a value written twice says nothing": {
			[]history.Op{sample.Write(1, 0, 1, ok), sample.Write(2, 2, 3, ok), sample.Write(1, 2, 60, ok), sample.Read(1, 44, 45)},
			"client 3 read 1"},
	} {
		t.Run(name, func(t *testing.T) {
			got := told(&history.History{Ops: c.ops})
			require.Equal(t, c.want, got[len(got)-1])
		})
	}
	got := told(&history.History{Ops: []history.Op{sample.Read(1, 0, 1), sample.Write(1, 4, 5, ok)}})
	require.Equal(t, "client 0 read 1, 3 ms before any write of it began", got[0])
}

func TestFinalReadsHaveTheirTime(t *testing.T) {
	run := &rundir.Run{History: &history.History{Keys: []string{"x"}},
		Replicas: &rundir.Replicas{Reads: [][]harness.Replica{{{Present: true, Value: 45}}}}}
	require.Equal(t, "At the end node 0 returned 45.", finalReads(run, 0))

	run.Account = &harness.Account{FinalReadsFrom: 62e9, FinalReadsTo: 62.25e9}
	require.Equal(t, "At the end (62.000–62.250 s) node 0 returned 45.", finalReads(run, 0))
}

func TestEndStates(t *testing.T) {
	run := &rundir.Run{History: &history.History{Keys: []string{"x"}}, Replicas: &rundir.Replicas{States: [][]harness.Replica{
		{{Present: true, Value: 7}}, nil, {{}}}}}
	require.Equal(t, "At the end node 0 held 7, node 1 could not be read, node 2 held nothing.", endStates(run, 0))
	run.Replicas.States = [][]harness.Replica{{{Elsewhere: true}}, {{Present: true, Value: 7}}, {{}}, {{Present: true, Value: 7}}}
	require.Equal(t, "At the end node 1 held 7, node 2 held nothing, node 3 held 7.", endStates(run, 0))
}

func TestDecimalsFor(t *testing.T) {
	require.Equal(t, 3, DecimalsFor([]int64{1 * sample.MS, 2 * sample.MS, 2 * sample.MS}))
	require.Equal(t, 6, DecimalsFor([]int64{1 * sample.MS, 1*sample.MS + 2000}))
	require.Equal(t, 9, DecimalsFor([]int64{1, 2}))
	require.Equal(t, 9, DecimalsFor([]int64{5, 5}))
}

func TestFaultSummaryNamesEveryScheduledKind(t *testing.T) {
	schedule, err := nemesis.Encode([]harness.Episode{{For: time.Second, Fault: &nemesis.Power{Kill: nemesis.Kill{Targets: []int{0}}}}})
	require.NoError(t, err)

	for list, want := range map[string]string{
		"": "power", "none": "power", "kill": "power", "power:torn,kill": "power:torn,kill", "all": "all",
	} {
		require.Equal(t, want, FaultSummary(&rundir.Test{Plan: rundir.Plan{Nemesis: list}, Schedule: schedule}), list)
	}
	require.Equal(t, "no fault", FaultSummary(&rundir.Test{Schedule: []byte("[]")}))
}
