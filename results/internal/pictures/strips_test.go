package pictures

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestReach(t *testing.T) {
	bit := history.Proof{OK: true}
	run := &rundir.Run{History: &history.History{
		Phases: []history.Phase{{Name: "before", End: 5}, {Name: "faults", Start: 5, End: 100}},
		Faults: []history.Fault{
			{Kind: "partition", Detail: "in vain", Start: 12, End: 18, Partition: &history.Partition{Links: []history.Link{{From: 0, To: 1}}}},
			{Kind: "partition", Detail: "one", Start: 10, End: 20, Effect: bit, Partition: &history.Partition{
				Links: []history.Link{{From: 0, To: 1}, {From: 1, To: 0}, {From: 0, To: 2}, {From: 2, To: 0}}}},
			{Kind: "partition", Detail: "one-way", Start: 30, End: 40, Effect: bit, Partition: &history.Partition{Links: []history.Link{{From: 2, To: 1}}}},
			{Kind: "kill", Detail: "n1", Nodes: []int{1}, Start: 50, End: 60, Effect: bit},
			{Kind: "clock", Detail: "n0", Nodes: []int{0}, Start: 70, End: 80},
		},
	}}
	p := DrawReach(run)
	var got []string
	for _, r := range p.Rows {
		for _, b := range r.Bars {
			text := r.Label + " " + b.Class
			if b.Unproved {
				text += ", not proved"
			}
			got = append(got, text)
		}
	}
	require.Equal(t, []string{"node 0 ↔ 1 cut", "node 0 ↔ 1 half, not proved", "node 0 ↔ 2 cut", "node 1 down", "node 1 ↔ 2 half"}, got, "what is not proved is on top")
	require.Less(t, p.Rows[0].Bars[0].X, p.Rows[3].Bars[0].X, "later is farther right")
	require.Contains(t, p.Rows[3].Bars[0].Title, "no traffic from 2 to 1")

	run.History.Faults = run.History.Faults[4:]
	require.Nil(t, DrawReach(run), "a clock cuts nobody off")
}

func TestReachTellsHowWell(t *testing.T) {
	p := DrawReach(&rundir.Run{History: &history.History{Faults: []history.Fault{{
		Kind: "link", Detail: "loss 20 %: four links", End: 100,
		Impaired: []history.Link{{From: 1, To: 0}, {From: 0, To: 1}, {From: 0, To: 2}, {From: 3, To: 0}},
		Effect:   history.Proof{OK: true}, InForce: history.Proof{Evidence: "none of 9 was lost"},
	}}}})
	var got []string
	for _, r := range p.Rows {
		require.Len(t, r.Bars, 1)
		require.True(t, r.Bars[0].Unproved, "it was set, and nobody felt it")
		require.Contains(t, r.Bars[0].Title, "none of 9 was lost")
		got = append(got, r.Bars[0].Label)
	}
	require.Equal(t, []string{"↔ loss 20 %", "→ loss 20 %", "← loss 20 %"}, got)
}

func TestReachShowsNodesThatAreDownForTheirDisks(t *testing.T) {
	p := DrawReach(&rundir.Run{History: &history.History{Faults: []history.Fault{
		{Kind: "disk", Detail: "slow n0 +20 ms", Nodes: []int{0}, End: 100},
		{Kind: "disk", Detail: "truncate n1 by 9 bytes", Nodes: []int{1}, End: 100},
	}}})
	require.Len(t, p.Rows, 1)
	require.Equal(t, "node 1", p.Rows[0].Label)
}

func TestDivergenceShowsOnlyWhatWasMeasured(t *testing.T) {
	h := &history.History{Phases: []history.Phase{{End: 1000}}, Faults: []history.Fault{{Start: 300, End: 600}}}
	draw := func(samples ...harness.Sample) *Strips {
		return DrawDivergence(&rundir.Run{History: h,
			Replicas: &rundir.Replicas{Samples: samples, States: make([][]harness.Replica, 3)}})
	}
	type at = harness.Sample
	require.Nil(t, DrawDivergence(&rundir.Run{History: h}))
	require.Nil(t, draw(at{At: 10, Uncompared: true}, at{At: 20, Unread: 2}, at{At: 1000}))

	p := draw(at{At: 1000}, at{At: 1010})
	require.Contains(t, p.Description, "not compared while the clients ran")
	require.Empty(t, p.Chart.Empty)
	require.Contains(t, draw(at{At: 100}, at{At: 700}).Description, "not compared during a fault")

	p = draw(at{At: 400}, at{At: 410, Differ: 7, Unread: 1}, at{At: 420, Uncompared: true}, at{At: 430}, at{At: 440},
		at{At: 1000, Differ: 2})
	require.Regexp(t, "In 5 samples .* 7 keys, and on 2 keys in the last", p.Description)
	require.True(t, p.HasUnread)
	require.Regexp(t, "^(M[^ML]+L[^ML]+){2}$", p.Line, "the line stops at a failed sample and at a long gap")
	require.Regexp(t, "^M[^M]+$", p.Dots)
}

func TestNarrowBandKeepsTheGist(t *testing.T) {
	for detail, want := range map[string]string{
		"loss 30 %: clients→n1 clients→n2": "#4 loss 30 %",
		"truncate n1 by 674 bytes":         "#4 truncate",
		"n0 n1 n2 n3 n4 n5 n6 n7":          "#4",
	} {
		require.Equal(t, want, fitGist("#4", &history.Fault{Detail: detail}, 120))
	}
}
