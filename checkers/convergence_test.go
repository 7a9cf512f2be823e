package checkers

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/minimal"
	"github.com/assay-chaos/assay/checkers/internal/system"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func TestConvergesWhenRead(t *testing.T) {
	h := checktest.Parse(t, "w1@1-2")
	for _, c := range []struct {
		name         string
		alone, read  [][]harness.Replica
		settled      time.Duration // of alone
		readSettled  time.Duration
		alones, want Verdict
	}{
		{"agree by themselves", checktest.ReplicasOf("1", "1"), nil, time.Second, 0, Held, Held},
		{"agree when read", checktest.ReplicasOf("1", "nil"), checktest.ReplicasOf("1", "1"), -1, time.Second, Broken, Held},
		{"differ even then", checktest.ReplicasOf("1", "nil"), checktest.ReplicasOf("1", "nil"), -1, -1, Broken, Broken},
		{"nobody read", checktest.ReplicasOf("1", "nil"), nil, -1, 0, Broken, Unknown},
		{"agreed too late, and nobody read", checktest.ReplicasOf("1", "1"), nil, -1, 0, Broken, Unknown},
		{"one could not be inspected after the reads", checktest.ReplicasOf("1", "nil"), checktest.ReplicasOf("1", "-"), -1, -1, Broken, Unknown},
		{"nothing was inspected", nil, nil, -1, 0, Unknown, Unknown},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := Input{History: h, Replicas: c.alone, Settled: c.settled, ReadBack: c.read, ReadBackSettled: c.readSettled}
			require.Equal(t, c.alones, CheckConverges(in, Budget{}).Verdict)
			r := system.CheckConvergesWhenRead(in, Budget{})
			require.Equal(t, c.want, r.Verdict, r.Reason)
			require.Equal(t, ConvergesWhenRead, r.Claim)
		})
	}
	r := system.CheckConvergesWhenRead(Input{History: h, Replicas: checktest.ReplicasOf("1", "nil"), Settled: -1}, Budget{})
	require.Equal(t, `no client read the keys that differ: replicas differ on 1 of 1 key, first on key "k0": node 0 holds 1 and node 1 holds nothing`, r.Reason)
}

// Keys that differ are a rate, and values side by side a figure.
func TestConvergesFigures(t *testing.T) {
	h := checktest.Parse(t, "w1@1-2/0 w2@1-2/1")
	row := func(second history.Value) []harness.Replica {
		return []harness.Replica{{Present: true, Values: history.List{1, 2}}, {Present: true, Value: second}}
	}
	r := CheckConverges(Input{History: h, Replicas: [][]harness.Replica{row(2), row(3)}, Settled: -1}, Budget{})
	require.Equal(t, "1 of 2 keys broken", r.Rate.String())
	require.Equal(t, "values per key and replica: p50 2, p95 2, p99 2, max 2 values, of 2", r.Figures[0].String())
}

func TestDivergenceShowsTheDelete(t *testing.T) {
	ok, info, fail := history.OK, history.Info, history.Fail
	for name, c := range map[string]struct {
		deletes []history.Outcome // after the writes of 1 and 2
		other   string            // what the second replica holds
		want    []int
	}{
		"no delete":        {nil, "nil", []int{0}},
		"acknowledged":     {[]history.Outcome{info, ok, ok, fail}, "nil", []int{0, 4}},
		"unknown outcome":  {[]history.Outcome{ok, info, info}, "nil", []int{0, 2, 4}},
		"no empty replica": {[]history.Outcome{info}, "2", []int{0, 1}},
	} {
		h := checktest.Parse(t, "w1@1-2 w2@3-4")
		for _, outcome := range c.deletes {
			o := h.Ops[len(h.Ops)-1]
			o.Process++
			o.Call += 2
			o.F, o.Arg, o.Outcome, o.Return = history.Delete, history.Nil, outcome, o.Call+1
			h.Ops = append(h.Ops, o)
		}
		in := Input{History: h, Replicas: checktest.ReplicasOf("1", c.other), Settled: -1}
		results := []Result{CheckConverges(in, Budget{})}
		JudgeOptions{}.Minimize(in, results, MinimizeOptions{})
		require.Equal(t, c.want, results[0].Minimal, name)
	}
}

func TestDivergedFinalReadsShowTheDelete(t *testing.T) {
	h := &history.History{Ops: []history.Op{
		{F: history.Delete, Outcome: history.OK},
		{F: history.Read, Out: history.Nil}, {F: history.Read, Out: 1}, {F: history.Read, Out: 2},
	}}
	require.Equal(t, []int{0, 1, 2}, minimal.FinalReads(h, 0, []int{1, 2}))
	require.Equal(t, []int{2, 3}, minimal.FinalReads(h, 0, []int{2, 3}))
}
