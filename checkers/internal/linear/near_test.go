package linear

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

func TestNearMissOfAnInversion(t *testing.T) {
	h := &history.History{Ops: []history.Op{
		{F: history.Write, Arg: 1, Call: 0, Return: 5, Outcome: history.OK},
		{F: history.Write, Arg: 2, Call: 10, Return: 90, Outcome: history.OK},
		{F: history.Read, Out: 2, Call: 20, Return: 30, Outcome: history.OK},
		{F: history.Read, Out: 1, Call: 27, Return: 40, Outcome: history.OK},
	}}
	require.Equal(t, []NearMiss{{"read/read", 3}}, NearMisses(h))
}

func TestNearMissIsNegativeIffZonesCross(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	seen := map[bool]int{}
	for range 1000 {
		h, written := &history.History{Keys: []string{"x"}}, 0
		for call := range int64(8) {
			o := history.Op{F: history.Read, Call: call, Return: call + r.Int64N(5), Outcome: history.OK}
			if written == 0 || r.IntN(2) == 0 {
				written++
				o.F, o.Arg = history.Write, history.Value(written)
			} else {
				o.Out = history.Value(1 + r.IntN(written))
			}
			h.Ops = append(h.Ops, o)
		}
		crossed := slices.ContainsFunc(NearMisses(h), func(m NearMiss) bool { return m.Margin < 0 })
		require.Equal(t, DecideZones(h, view.View{Ops: h.Ops}, verdict.Options{}).Verdict == verdict.Broken, crossed, "%+v", h.Ops)
		seen[crossed]++
	}
	require.Greater(t, min(seen[true], seen[false]), 50)
}
