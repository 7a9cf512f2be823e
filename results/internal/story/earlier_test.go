package story

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestFaultsThatPrecedeAViolation(t *testing.T) {
	const s = int64(1e9)
	h := &history.History{
		Keys: []string{"k"},
		Ops: []history.Op{
			{F: history.Write, Arg: 1, Call: 0, Return: s / 1000, Outcome: history.OK},
			{F: history.Write, Arg: 2, Call: 3 * s, Return: 3*s + s/1000, Outcome: history.OK},
			{F: history.Read, Node: 1, Call: 7 * s, Return: 7*s + s/1000, Outcome: history.Fail},
			{F: history.Read, Node: 3, Call: 20 * s, Return: 20*s + s/1000, Outcome: history.Fail},
		},
		Faults: []history.Fault{
			{ID: 0, Kind: "pause", Nodes: []int{2}, Start: s, End: 2 * s},
			{ID: 1, Kind: "power", Nodes: []int{2}, Start: 3 * s, End: 4 * s},
			{ID: 2, Kind: "kill", Nodes: []int{1}, Start: 5 * s, End: 6 * s},
			{ID: 3, Kind: "kill", Nodes: []int{2}, Start: 8 * s, End: 9 * s},
			{ID: 4, Kind: "partition", Nodes: []int{0}, Start: 10 * s, End: 11 * s, Partition: &history.Partition{Links: []history.Link{{From: 0, To: 1}}}},
			{ID: 5, Kind: "clock", Nodes: []int{0}, Start: 12 * s, End: 13 * s},
		},
	}
	account := &harness.Account{
		Planned: []harness.PlannedFault{{ID: new(1), Lost: &harness.DataLoss{Files: []harness.LostFile{{Node: 2, Name: "wal", Bytes: 1200}}}}},
		Crashes: []harness.Crash{{Node: 2, At: 5 * s}},
	}
	const power = `power #1, 3.000–4.000 s, on node 2`
	const lost = `; lost: 1,200 bytes of "wal" on node 2`
	converges := checkers.Result{Claim: checkers.Converges}
	for _, c := range []struct {
		name   string
		result checkers.Result
		held   []history.Value
		want   []string
	}{
		{"one replica lags", converges, []history.Value{2, 2, 1}, []string{power, "kill #3, 8.000–9.000 s, on node 2"}},
		{"with the writes as a counterexample", checkers.Result{Claim: checkers.Converges, Minimal: []int{0, 1}}, []history.Value{2, 2, 1}, []string{"kill #3, 8.000–9.000 s, on node 2"}},
		{"most replicas lag", converges, []history.Value{2, 1, 1}, []string{power, "kill #2, 5.000–6.000 s, on node 1", "kill #3, 8.000–9.000 s, on node 2", "partition #4, 10.000–11.000 s, on node 1"}},
		{"values that no write explains", converges, []history.Value{7, 7, 8}, []string{power, "kill #3, 8.000–9.000 s, on node 2"}},
		{"a node does not serve", checkers.Result{Claim: checkers.Recovers, Key: -1, Ops: []int{2}}, nil, []string{"kill #2, 5.000–6.000 s, on node 1"}},
		{"a node that had no fault", checkers.Result{Claim: checkers.Recovers, Key: -1, Ops: []int{3}}, nil, []string{"clock #5, 12.000–13.000 s, not on node 3"}},
		{"a crash", checkers.Result{Claim: checkers.NoCrash, Key: -1, Reason: "it panicked"}, nil, []string{power + lost}},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.result.Verdict = checkers.Broken
			run := &rundir.Run{History: h, Account: account, Replicas: &rundir.Replicas{}, Verdicts: &rundir.Verdicts{Results: []checkers.Result{c.result}}}
			for _, v := range c.held {
				run.Replicas.States = append(run.Replicas.States, []harness.Replica{{Present: true, Value: v}})
			}
			telling := Tell(run, &c.result, 8, 2)
			got, label := telling.Earlier, "preceded by  "
			if c.result.Minimal != nil {
				got, label = telling.Later, "followed by  "
			}
			require.Equal(t, c.want, got)
			require.Contains(t, Story(run), label+c.want[0])
		})
	}
}

func TestUnavailabilityIsNotPrecededByALaterFault(t *testing.T) {
	const s = int64(1e9)
	h := &history.History{
		Phases: []history.Phase{{Name: history.PhaseBefore, End: s}, {Name: history.PhaseFaults, Start: s, End: 3 * s}},
		Faults: []history.Fault{{Kind: "clock", Nodes: []int{0}, Start: s, End: 2 * s}},
		Keys:   []string{"k"},
	}
	for i := range int64(30) {
		h.Ops = append(h.Ops, history.Op{F: history.Read, Call: i * s / 10, Return: i*s/10 + 1})
	}

	for failsFrom, want := range map[int64][]string{0: nil, s: {"clock #0, 1.000–2.000 s"}} {
		for i := range h.Ops {
			h.Ops[i].Outcome = history.OK
			if h.Ops[i].Call >= failsFrom {
				h.Ops[i].Outcome = history.Fail
			}
		}

		r := checkers.Check(checkers.Input{History: h}, []checkers.Claim{checkers.Available}, checkers.Budget{}, checkers.JudgeOptions{})[0]
		require.Equal(t, checkers.Broken, r.Verdict, r.Reason)
		require.Equal(t, want, Tell(&rundir.Run{History: h}, &r, 8, 2).Earlier)
	}
}

func TestALostWriteIsFollowedByItsFault(t *testing.T) {
	const ms = int64(1e6)
	run := &rundir.Run{
		History: &history.History{
			Keys:   []string{"k"},
			Ops:    []history.Op{{F: history.Write, Arg: 1, Call: ms, Return: 2 * ms, Outcome: history.OK}},
			Faults: []history.Fault{{Kind: "power", Nodes: []int{0}, Start: 10 * ms, End: 20 * ms}},
		},
		Replicas: &rundir.Replicas{Reads: [][]harness.Replica{{{}}, nil, {{}}, {{Elsewhere: true}}}},
	}
	telling := Tell(run, &checkers.Result{Claim: checkers.Linearizable, Verdict: checkers.Broken, Lost: 1, Ops: []int{0}}, 8, 2)
	require.Equal(t, Step{Op: noOp, When: "0.010–0.020 s", Text: "power #0", Number: 2}, telling.Sequence[1])
	require.Contains(t, ViolationStory(run, telling.Result, 80), "not as verified causes")
	require.Equal(t, "At the end clients read nothing.", telling.Ending)
}

func TestFailedWriteIsNamedBeforeLaterFaults(t *testing.T) {
	const s = int64(1e9)
	hits := &harness.DiskHits{Hits: []harness.DiskHit{{Effect: harness.WriteFailed, File: "wal", Offset: 7, Calls: 1}}}
	run := &rundir.Run{
		History: &history.History{
			Keys: []string{"k"},
			Ops:  []history.Op{{F: history.Read, Call: 9 * s, Return: 10 * s, Outcome: history.Fail}},
			Faults: []history.Fault{
				{ID: 0, Kind: "disk", Nodes: []int{0}, Start: s, End: 2 * s},
				{ID: 1, Kind: "pause", Nodes: []int{0}, Start: 3 * s, End: 4 * s},
				{ID: 2, Kind: "memory", Nodes: []int{0}, Start: 5 * s, End: 6 * s},
			},
		},
		Account: &harness.Account{Planned: []harness.PlannedFault{{ID: new(0), Hits: hits}},
			Crashes: []harness.Crash{{At: 7 * s}}},
	}
	for _, r := range []checkers.Result{{Claim: checkers.Recovers, Key: -1, Ops: []int{0}}, {Claim: checkers.NoCrash, Key: -1}} {
		r.Verdict = checkers.Broken
		require.Equal(t, []string{
			`disk #0, 1.000–2.000 s, on node 0; hit: 1 failed write of "wal" on node 0, first at offset 7`,
			"memory #2, 5.000–6.000 s, on node 0",
		}, Tell(run, &r, 8, 2).Earlier, r.Claim)
	}
}
