package checkers

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/system"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// apart makes a history with a partition of n0 from n1 and n2, from 1,000 on, in
// which the given parts of 100 reads and 100 writes at each side are served.
func apart(near, far float64) *history.History {
	h := &history.History{Keys: []string{"x"}, Faults: []history.Fault{{ID: 1, Kind: "partition", Detail: "one: n0 | n1 n2", Nodes: []int{0, 1, 2},
		Partition: &history.Partition{Among: []int{0, 1, 2}, Links: []history.Link{{From: 0, To: 1}, {From: 0, To: 2}, {From: 1, To: 0}, {From: 2, To: 0}}},
		Start:     900, End: 5000, Effect: history.Proof{OK: true, At: 1000}, Recovery: history.Proof{OK: true, At: 5000}}}}
	for i := range 200 {
		for node, part := range []float64{far, near, near} {
			o := history.Op{F: history.F(1 + i%2), Call: int64(1000 + i), Return: int64(1005 + i), Node: int16(node), Process: int32(node), Outcome: history.OK}
			if float64(i) >= part*200 {
				o.Outcome = history.Fail
			}
			h.Ops = append(h.Ops, o)
		}
	}
	return h
}

func TestServesBySide(t *testing.T) {
	for _, c := range []struct {
		name      string
		near, far float64
		opts      SideOptions
		want      Verdict
	}{
		{"majority serves, minority refuses", 1, 0, SideOptions{Read: 2, Write: 2}, Held},
		{"minority serves too", 1, 1, SideOptions{Read: 2, Write: 2}, Broken},
		{"majority refuses", 0.5, 0, SideOptions{Read: 2, Write: 2}, Broken},
		{"any node serves", 1, 1, SideOptions{Read: 1, Write: 1}, Held},
		{"any node should serve", 1, 0, SideOptions{Read: 1, Write: 1}, Broken},
		{"nobody can serve", 0, 0, SideOptions{Read: 3, Write: 3}, Held},
		{"a minority may read", 1, 0, SideOptions{Read: 2, Write: 2, MayRead: 1}, Held},
		{"but not write", 1, 1, SideOptions{Read: 2, Write: 2, MayRead: 1}, Broken},
		{"nothing is predicted", 1, 0, SideOptions{}, Unknown},
		{"too few operations", 1, 0, SideOptions{Read: 2, Write: 2, MinOps: 1000}, Unknown},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := system.ServesBySideWith(c.opts)(Input{History: apart(c.near, c.far)}, Budget{})
			require.Equal(t, c.want, r.Verdict, r.Reason)
			require.NotEmpty(t, r.Reason)
		})
	}
	r := system.ServesBySideWith(SideOptions{Read: 2, Write: 2})(Input{History: apart(1, 1)}, Budget{})
	require.Equal(t, "2 of 4 sides broken: in fault 1 n0 served 100.0 % of 100 reads, but should not: the quorum is 2", r.Reason)
	r = system.ServesBySideWith(SideOptions{Read: 2, Write: 2})(Input{History: apart(1, 0)}, Budget{})
	require.Equal(t, "availability matches the quorums: n0 served 0.0 % of 100 reads, n0 served 0.0 % of 100 writes, n1 n2 served 100.0 % of 200 reads, n1 n2 served 100.0 % of 200 writes", r.Reason)

	// The side of one node serves reads, and no writes.
	reads := apart(1, 1)
	for i := range reads.Ops {
		if o := &reads.Ops[i]; o.Node == 0 && o.F != history.Read {
			o.Outcome = history.Fail
		}
	}
	for may, want := range map[int]Verdict{0: Broken, 1: Held, 2: Broken} {
		r = system.ServesBySideWith(SideOptions{Read: 2, Write: 2, MayRead: may})(Input{History: reads}, Budget{})
		require.Equal(t, want, r.Verdict, "MayRead %d: %s", may, r.Reason)
	}
	r = system.ServesBySideWith(SideOptions{Read: 2, Write: 2, MayRead: 1})(Input{History: apart(0, 0)}, Budget{})
	require.Equal(t, 2, r.Violations, "a side that is large enough has to serve reads too")

	// In two partitions, each too short to tell of the side with one node.
	for _, far := range []float64{0, 1} {
		h := apart(1, far)
		again := h.Faults[0]
		h.Faults[0].End = 1104
		again.ID, again.Start, again.Effect.At = 2, 1105, 1105
		h.Faults = append(h.Faults, again)
		r = system.ServesBySideWith(SideOptions{Read: 2, Write: 2, MinOps: 60})(Input{History: h}, Budget{})
		require.Equal(t, 6, r.Checked)
		if far == 0 {
			require.Equal(t, Held, r.Verdict, r.Reason)
		} else {
			require.Contains(t, r.Reason, "in several partitions sides of 1 node served 100.0 % of 97 reads, but should not: the quorum is 2")
		}
	}

	h := apart(1, 0)
	h.Faults[0].Effect.OK = false
	require.Empty(t, system.AvailabilityBySide(Input{History: h}), "it was not proved")
	h = apart(1, 0)
	h.Faults = append(h.Faults, history.Fault{ID: 2, Kind: "pause", Start: 1000, End: 1099})
	rows := system.AvailabilityBySide(Input{History: h})
	require.Len(t, rows, 2)
	require.Equal(t, 50, rows[0].Reads.Total(), "what another fault may have touched does not count")
	h.Faults = h.Faults[1:]
	require.Empty(t, system.AvailabilityBySide(Input{History: h}))
}

// A side that serves is accused only where the cut was there all the while.
func TestServesBySideRestsOnProvedCuts(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(in *Input)
		want   Verdict
	}{
		{"cut until it was healed", func(*Input) {}, Broken},
		{"the cut ended half-way", func(in *Input) {
			in.History.Faults[0].InForce = history.Proof{At: 4900, Evidence: "n0→n1 delivered"}
		}, Unknown},
		{"nobody looked again", func(in *Input) { in.History.Faults[0].InForce = history.Proof{} }, Unknown},
		{"not verified to be healed", func(in *Input) { in.History.Faults[0].Recovery = history.Proof{} }, Unknown},
		{"an agent was lost", func(in *Input) { in.Account.Losses = []harness.Loss{{What: "the agent of n0 ended"}} }, Unknown},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := Input{History: apart(1, 1), Account: &harness.Account{Nodes: 3, Members: []int{0, 1, 2}, Clients: 3}}
			in.History.Faults[0].InForce = history.Proof{OK: true, At: 4900, Evidence: "nothing passed"}
			c.change(&in)
			r := Judge(in, []Claim{ServesBySide}, Budget{}, JudgeOptions{Sides: SideOptions{Read: 2, Write: 2}})[1]
			require.Equal(t, c.want, r.Verdict, r.Reason)
		})
	}
}

func TestServesBySideIgnoresTheTimeOfARestart(t *testing.T) {
	check := system.ServesBySideWith(SideOptions{Read: 2, Write: 2})
	in := Input{History: apart(0.5, 0), Account: &harness.Account{}}
	cut := &in.History.Faults[0]
	cut.InForce = history.Proof{OK: true, At: cut.End}
	require.Equal(t, Broken, check(in, Budget{}).Verdict)
	in.Account.Rejoins = []harness.Rejoin{{Node: 1, From: cut.Start, To: cut.End}}
	require.Equal(t, Unknown, check(in, Budget{}).Verdict)
}
