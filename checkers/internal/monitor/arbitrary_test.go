package monitor_test

import (
	"cmp"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// The oracle of agree_test.go trusts package models, and its histories are nearly right. Those
// here come from no server, and the brute force lets an unknown operation have any output.

var extremes = history.List{math.MaxInt64, math.MaxInt64 - 1, history.Garbage + 1, -1, 0, 1, 1 << 32, -1 << 40, 7}

const offsets = checktest.Offsets

// arbitrary returns a few operations with many equal times, extreme values and unknown outcomes.
func arbitrary(model string, r *rand.Rand) *history.History {
	functions := cmp.Or(map[string][2]history.F{
		verdict.ModelStack: {history.Push, history.Pop}, verdict.ModelLog: {history.Send, history.Poll},
		verdict.ModelUniqueIDs: {history.Generate, history.Generate}, verdict.ModelSemaphore: {history.Acquire, history.Release},
		verdict.ModelMaxRegister: {history.Raise, history.Read},
	}[model], [2]history.F{history.Enqueue, history.Dequeue})
	h := &history.History{Ops: make([]history.Op, 2+r.IntN(len(extremes)-1))}
	now, values, kinds, unknown := r.Int64N(2)<<62, r.Perm(len(extremes)), 2+r.IntN(16), r.IntN(7)
	seen := history.List{history.Nil}
	for i := range h.Ops {
		now += r.Int64N(3)
		o := &h.Ops[i]
		*o = history.Op{F: functions[r.IntN(2)], Process: int32(i), Call: now, Return: now + r.Int64N(1<<r.IntN(4)), Out: history.Nil, Outcome: history.OK}
		if o.F == functions[0] {
			o.Arg = extremes[values[i%kinds]]
			seen = append(seen, o.Arg)
		}
		switch {
		case r.IntN(10) < unknown:
			o.Outcome = history.Info
		case r.IntN(12) == 0:
			o.Outcome = history.Fail
		case o.F == history.Generate:
			o.Out = o.Arg
		case o.F == history.Send:
			o.Out = history.Value(r.IntN(offsets))
		case o.F == history.Poll:
			o.Arg, o.Arg2, o.Out = history.Value(r.IntN(offsets)), history.Value(r.IntN(4)), history.Value(len(h.Lists))
			var records history.List
			for offset := o.Arg; offset < offsets; offset++ {
				if v := seen[r.IntN(len(seen))]; v != history.Nil && r.IntN(2) == 0 {
					records = append(records, offset, v)
				}
			}
			h.Lists = append(h.Lists, records)
		case o.F.Removes() || o.F == history.Read:
			o.Out = seen[r.IntN(len(seen))]
		}
	}
	return h
}

func bruteForce(model string, h *history.History) verdict.Verdict {
	precedes := func(ops []history.Op, a, b int) bool { return ops[a].End() < ops[b].Call }
	return checktest.VerdictOf(checktest.ObjectOf(verdict.Options{Model: model}, h).Linearizable(h.Ops, precedes))
}

func TestDecisionsAgreeOnArbitraryHistories(t *testing.T) {
	for _, model := range verdict.Structures() {
		n, r := checktest.Share(2, checktest.Small{})
		broken := 0
		for range n {
			h := arbitrary(model, r.Rand)
			in := verdict.Input{History: h}
			got := checkerOf(model)(in, verdict.Budget{})
			require.Equal(t, bruteForce(model, h), got.Verdict, "%s: %s: %v %v", model, got.Reason, h.Ops, h.Lists)
			_, err := linear.Witness(h, verdict.Options{Model: model}, verdict.Budget{})
			require.Equal(t, got.Verdict == verdict.Held, err == nil, "%s: %v: %v %v", model, err, h.Ops, h.Lists)
			if got.Verdict == verdict.Broken {
				broken++
				require.Equal(t, verdict.Broken, bruteForce(model, minimized(t, model, in, got).Input.History), "%s: %v %v", model, h.Ops, h.Lists)
			}
		}
		require.Greater(t, min(broken, n-broken), n/20, model)
	}
}
