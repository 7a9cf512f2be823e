package violation

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func TestLocate(t *testing.T) {
	h := &history.History{Ops: []history.Op{{Call: 1, Return: 5, Node: 2}, {Call: 7, Return: history.Never, Node: 1}}}
	a := &harness.Account{Crashes: []harness.Crash{{At: 1, Outage: true}, {At: 2, Reconfigured: true}, {At: 3, Node: 1}}}
	for name, c := range map[string]struct {
		result checkers.Result
		want   Moment
	}{
		"excused crashes": {checkers.Result{Claim: checkers.NoCrash}, Moment{Crash, 3, []int{1}}},
		"no return":       {checkers.Result{Ops: []int{0, 1}}, Moment{Operations, 7, []int{1, 2}}},
		"minimized":       {checkers.Result{Ops: []int{0, 1}, Minimal: []int{0}}, Moment{Operations, 5, []int{2}}},
		"damaged file":    {checkers.Result{Ops: []int{-1, 2}}, Moment{}},
	} {
		require.Equal(t, c.want, Locate(h, a, &c.result), name)
	}
}

func TestSuspects(t *testing.T) {
	const s = 1e9
	h := &history.History{Ops: []history.Op{{Return: 5 * s}, {Return: 22 * s}, {Return: 29 * s}}}
	a := &harness.Account{Planned: []harness.PlannedFault{{}}} // the first never began
	for id, start := range []int64{10 * s, 20 * s, 30 * s} {
		h.Faults = append(h.Faults, history.Fault{ID: id, Start: start, End: start + 3*s, Effect: history.Proof{OK: true}})
		a.Planned = append(a.Planned, harness.PlannedFault{ID: &id})
	}
	suspects := func(claim checkers.Claim, op int) []int {
		return Suspects(h, a, &checkers.Result{Claim: claim, Ops: []int{op}})
	}
	require.Empty(t, suspects(checkers.Linearizable, 0))
	require.Equal(t, []int{2, 1}, suspects(checkers.Linearizable, 2))
	require.Equal(t, []int{2, 3, 1}, suspects(checkers.NoLostWrites, 1))
	require.Equal(t, []int{3, 2, 1}, suspects(checkers.NoLostWrites, 2), "the next fault has lost the write")
}
