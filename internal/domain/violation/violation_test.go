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
