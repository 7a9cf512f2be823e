package eventual

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

func check(h *history.History) verdict.Result {
	return CheckCounters(verdict.Options{Model: verdict.ModelPNCounter})(verdict.Input{History: h}, verdict.Budget{})
}

// oracle tries every choice of additions for a read.
func oracle(ops []history.Op, read history.Op, final bool, sum history.Value) bool {
	if len(ops) == 0 {
		return sum == read.Out
	}
	o := ops[0]
	may := o.F == history.Add && o.Outcome != history.Fail && o.Call <= read.Return
	must := may && final && o.Outcome == history.OK && o.Return < read.Call
	return may && oracle(ops[1:], read, final, sum+o.Arg) || !must && oracle(ops[1:], read, final, sum)
}

func randomHistory(r *rand.Rand) *history.History {
	h := &history.History{Keys: []string{""}}
	unit, sum := history.Value(1+r.IntN(3)), history.Value(0)
	for i, n := 0, 2+r.IntN(9); i < n; i++ {
		o := history.Op{F: history.Read, Process: int32(i), Call: int64(2 * i), Return: int64(2*i + r.IntN(5)), Outcome: history.OK, Out: sum}
		switch {
		case i < n-1 && r.IntN(3) > 0:
			o.F, o.Arg, o.Out = history.Add, unit*history.Value(r.IntN(14)-4), history.Nil
			o.Outcome = []history.Outcome{history.OK, history.OK, history.OK, history.Info, history.Fail}[r.IntN(5)]
			if o.Outcome == history.OK || r.IntN(3) == 0 {
				sum += o.Arg
			}
		case r.IntN(4) == 0:
			o.Out += history.Value(r.IntN(9) - 4)
		}
		if o.F == history.Read && r.IntN(2) == 0 {
			o.SetFinal()
		}
		h.Ops = append(h.Ops, o)
	}
	return h
}

func TestAgreesWithOracle(t *testing.T) {
	r, verdicts := rand.New(rand.NewPCG(3, 1)), make(map[verdict.Verdict]int)
	for range 20_000 {
		h := randomHistory(r)
		wrong, acknowledged, converged := 0, int64(-1), false
		for _, o := range h.Ops {
			if o.F == history.Add && o.Outcome == history.OK && o.Arg != 0 {
				acknowledged = max(acknowledged, o.Return)
			}
		}
		for _, o := range h.Ops {
			if o.F == history.Read && !oracle(h.Ops, o, o.Final(), 0) {
				wrong++
			}
			converged = converged || o.F == history.Read && acknowledged >= 0 && o.Call > acknowledged && oracle(h.Ops, o, true, 0)
		}
		res := check(h)
		verdicts[res.Verdict]++
		require.Equal(t, wrong, res.Violations, "%s: %+v", res.Reason, h.Ops)
		require.Equal(t, wrong > 0, res.Verdict == verdict.Broken)
		require.True(t, converged || res.Verdict != verdict.Held, "%s: %+v", res.Reason, h.Ops)
		if last := h.Ops[len(h.Ops)-1]; wrong == 0 && last.Final() && acknowledged >= 0 && last.Call > acknowledged {
			require.Equal(t, verdict.Held, res.Verdict, "%s: %+v", res.Reason, h.Ops)
		}
		if wrong > 0 {
			part := &history.History{Keys: h.Keys}
			for _, i := range Evidence(h, res.Ops) {
				part.Ops = append(part.Ops, h.Ops[i])
			}
			require.Equal(t, res.Rule, check(part).Rule)
		}
	}
	for _, v := range []verdict.Verdict{verdict.Held, verdict.Broken, verdict.Unknown} {
		require.Greater(t, verdicts[v], 2000, v)
	}
}

// inTurn makes a history of acknowledged additions, a lagging read and a correct final read.
func inTurn(adds []history.Value, lagging history.Value) *history.History {
	h, sum := &history.History{Keys: []string{""}}, history.Value(0)
	for _, delta := range adds {
		h.Ops, sum = append(h.Ops, history.Op{F: history.Add, Arg: delta, Out: history.Nil}), sum+delta
	}
	h.Ops = append(h.Ops, history.Op{F: history.Read, Out: lagging}, history.Op{F: history.Read, Out: sum})
	h.Ops[len(h.Ops)-1].SetFinal()
	for i := range h.Ops {
		h.Ops[i].Call, h.Ops[i].Return, h.Ops[i].Outcome = int64(2*i), int64(2*i+1), history.OK
	}
	return h
}

func TestLargeAdditions(t *testing.T) {
	var powers []history.Value // of three: all 2^24 sums differ
	sum := history.Value(0)
	for p := history.Value(1); len(powers) < 24; p *= 3 {
		powers, sum = append(powers, p), sum+p
	}
	require.Equal(t, verdict.Held, check(inTurn(powers, sum-27-1)).Verdict, "it lags by two additions")
	require.Equal(t, verdict.Broken, check(inTurn(powers, sum-2)).Verdict)
	require.Equal(t, verdict.Unknown, check(inTurn(powers, powers[22])).Verdict, "too many sums to decide")
	require.Equal(t, verdict.Unknown, check(inTurn([]history.Value{math.MaxInt64, math.MaxInt64}, 0)).Verdict, "an overflow")
}
