package checkers

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

var deliveryClaims = []Claim{NoLostElements, NoDuplicates, NoPhantoms}

// polledLists are what the polls of these tests return.
var polledLists = []history.List{{}, {0, 1}, {0, 1, 1, 2}, {1, 2}, {0, 1, 1, 1}}

// oneByOne makes a history in which no operations overlap.
func oneByOne(ops ...history.Op) *history.History {
	for i := range ops {
		ops[i].Call, ops[i].Return, ops[i].Process = int64(10*i), int64(10*i+5), int32(i)
	}
	return &history.History{Keys: []string{"q"}, Ops: ops, Lists: polledLists}
}

func TestClaimsOfBrokers(t *testing.T) {
	type ops = []history.Op
	op := func(f history.F, arg, arg2, out history.Value) history.Op {
		return history.Op{F: f, Arg: arg, Arg2: arg2, Out: out, Outcome: history.OK}
	}
	enq := func(v history.Value) history.Op { return op(history.Enqueue, v, 0, history.Nil) }
	deq := func(v history.Value) history.Op { return op(history.Dequeue, 0, 0, v) }
	send := func(v, offset history.Value) history.Op { return op(history.Send, v, 0, offset) }
	poll := func(limit, list history.Value) history.Op { return op(history.Poll, 0, limit, list) }
	ended := func(how history.Outcome, o history.Op) history.Op { o.Outcome, o.Out = how, history.Nil; return o }
	empty := deq(history.Nil)
	unanswered := ended(history.Info, empty)
	for name, c := range map[string]struct {
		ops                      ops
		lost, duplicate, phantom Verdict
	}{
		"late and out of order":  {ops{enq(1), enq(2), empty, deq(2), deq(1), empty}, Held, Held, Held},
		"lost":                   {ops{enq(1), enq(2), deq(2), empty}, Broken, Held, Held},
		"not drained":            {ops{enq(1), enq(2), empty, deq(2)}, Unknown, Held, Held},
		"all taken, no drain":    {ops{enq(1), enq(2), deq(2), deq(1)}, Held, Held, Held},
		"lost, then used again":  {ops{enq(1), empty, enq(2), deq(2)}, Broken, Held, Held},
		"drained by a failure":   {ops{enq(1), enq(2), deq(2), {F: history.Dequeue, Outcome: history.Fail, Out: history.Absent}}, Broken, Held, Held},
		"a failure is no drain":  {ops{enq(1), enq(2), deq(2), ended(history.Fail, empty)}, Unknown, Held, Held},
		"left after the drain":   {ops{enq(1), deq(1), empty, enq(2), enq(3), deq(3)}, Unknown, Held, Held},
		"possibly removed":       {ops{enq(1), enq(2), unanswered, deq(2), empty}, Held, Held, Held},
		"most possibly removed":  {ops{enq(1), enq(2), enq(3), unanswered, unanswered, deq(3), empty}, Unknown, Held, Held},
		"more lost than taken":   {ops{enq(1), enq(2), unanswered, empty}, Broken, Unknown, Unknown},
		"delivered twice":        {ops{enq(1), deq(1), deq(1), empty}, Held, Broken, Held},
		"perhaps enqueued twice": {ops{ended(history.Info, enq(1)), enq(1), deq(1), deq(1), empty}, Held, Held, Held},
		"failed and delivered":   {ops{ended(history.Fail, enq(1)), deq(1)}, Unknown, Held, Broken},
		"from the future":        {ops{deq(1), enq(1)}, Unknown, Held, Broken},
		"a stale poll":           {ops{send(1, 0), send(2, 1), poll(9, 1), poll(9, 2)}, Held, Held, Held},
		"a short poll":           {ops{send(1, 0), send(2, 1), poll(9, 2), poll(0, 1)}, Held, Held, Held},
		"truncated":              {ops{send(1, 0), send(2, 1), poll(9, 2), poll(9, 1)}, Broken, Held, Held},
		"skipped":                {ops{send(1, 0), send(2, 1), poll(0, 3)}, Broken, Held, Held},
		"appended twice":         {ops{send(1, 1), poll(9, 4)}, Held, Broken, Held},
		"one offset for two":     {ops{send(2, 0), send(1, 0), poll(9, 1)}, Broken, Broken, Held},
		"never sent":             {ops{send(1, 0), poll(9, 2)}, Held, Held, Broken},
		"one identifier twice":   {ops{op(history.Generate, 0, 0, 7), op(history.Generate, 0, 0, 7)}, Unknown, Broken, Unknown},
	} {
		in := Input{History: oneByOne(c.ops...)}
		require.NoError(t, in.History.Validate(), name)
		got := Check(in, deliveryClaims, Budget{}, JudgeOptions{})
		JudgeOptions{}.Minimize(in, got, MinimizeOptions{})
		for i, want := range []Verdict{c.lost, c.duplicate, c.phantom} {
			require.Equal(t, want, got[i].Verdict, "%s: %s: %s", name, got[i].Claim, got[i].Reason)
			require.Equal(t, want == Broken, len(got[i].Minimal) > 0, "%s: %s", name, got[i].Claim)
		}
	}

	for _, h := range []*history.History{oneByOne(enq(1), empty), oneByOne(send(1, 0), poll(9, 0))} {
		h.Phases = []history.Phase{{Name: history.PhaseFaults, End: 50}, {Name: history.PhaseRecovery, Start: 50, End: 60}}
		require.Equal(t, Unknown, Check(Input{History: h}, deliveryClaims, Budget{}, JudgeOptions{})[0].Verdict, "a fault may hide what is not lost")
	}
}

func TestLinearizableBrokersKeepTheWeakerClaims(t *testing.T) {
	r, linearizable := rand.New(rand.NewPCG(1, 2)), 0
	for n := range 20_000 {
		h := oneByOne(make([]history.Op, 2+r.IntN(4))...)
		for i := range h.Ops {
			o := &h.Ops[i]
			o.F = []history.F{history.Enqueue, history.Dequeue, history.Send, history.Poll}[n%2*2+r.IntN(2)]
			o.Arg, o.Arg2, o.Out = history.Value(r.IntN(3)), history.Value(r.IntN(3)), history.Value(r.IntN(4))
			o.Outcome, o.Return = history.Outcome(min(1, r.IntN(4))), o.Call+5*r.Int64N(6)
			if o.Outcome != history.OK || o.F == history.Enqueue || o.F == history.Dequeue && o.Out == 3 {
				o.Out = history.Nil
			}
		}
		if CheckModel(h, "", Options{}, Budget{}).Verdict == Held {
			linearizable++
			for _, res := range Check(Input{History: h}, deliveryClaims, Budget{}, JudgeOptions{}) {
				require.NotEqual(t, Broken, res.Verdict, res.Reason)
			}
		}
	}
	require.Greater(t, linearizable, 2000)
}
