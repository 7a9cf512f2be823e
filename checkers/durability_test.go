package checkers_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	. "github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// step is an operation on the only key. Steps follow each other.
type step struct {
	f              history.F
	arg, arg2, out history.Value
	outcome        history.Outcome
	txn            history.Txn
}

func historyOf(steps ...step) *history.History {
	h := &history.History{Keys: []string{"x"}}
	for i, s := range steps {
		if s.txn != nil {
			s.f, s.arg, s.out = history.Transact, history.Value(len(h.Txns)), history.Value(len(h.Txns))
			h.Txns = append(h.Txns, s.txn)
		}
		h.Ops = append(h.Ops, history.Op{F: s.f, Arg: s.arg, Arg2: s.arg2, Out: s.out, Outcome: s.outcome,
			Process: int32(i), Call: int64(10 * i), Return: int64(10*i + 5)})
	}
	return h
}

func TestLostWritesOfEveryDatatype(t *testing.T) {
	const ok, info, fail = history.OK, history.Info, history.Fail
	do := func(f history.F, arg history.Value, outcome history.Outcome) step {
		return step{f: f, arg: arg, out: history.Nil, outcome: outcome}
	}
	got := func(f history.F, out history.Value) step { return step{f: f, out: out, outcome: ok} }
	txn := func(f history.F, v history.Value, outcome history.Outcome) step {
		return step{txn: history.Txn{{F: f, Value: v}}, outcome: outcome}
	}
	move := func(from, to int, amount history.Value, outcome history.Outcome) step {
		return step{f: history.Transfer, arg: history.Accounts(from, to), arg2: amount, outcome: outcome}
	}
	list := func(values ...history.Value) harness.Replica {
		return harness.Replica{Present: values != nil, Values: values}
	}
	one := func(v history.Value) harness.Replica { return harness.Replica{Present: true, Value: v} }
	unanswered := harness.Replica{Elsewhere: true, Unanswered: true}
	type answers = []harness.Replica
	appends := []step{txn(history.Append, 1, ok), txn(history.Append, 2, ok), txn(history.Append, 3, info), txn(history.Append, 4, fail)}
	adds := []step{got(history.Read, 0), do(history.Add, 1, ok), do(history.Add, 1, ok), do(history.Add, 1, info)}
	queued := []step{do(history.Enqueue, 1, ok), do(history.Enqueue, 2, ok), do(history.Enqueue, 3, ok), do(history.Enqueue, 4, info), got(history.Dequeue, 1)}
	moves := []step{move(0, 1, 5, ok), move(1, 2, 1, info), move(2, 0, 3, fail)}
	held := []step{do(history.Acquire, 0, ok)}

	for name, c := range map[string]struct {
		steps []step
		reads answers
		want  Verdict
		lost  int
	}{
		"appends, without the indeterminate one": {appends, answers{list(1, 2)}, Held, 0},
		"appends, with the indeterminate one":    {appends, answers{list(1, 2, 3)}, Held, 0},
		"appends, one node lags":                 {appends, answers{list(1), list(1, 2)}, Held, 0},
		"an append is gone":                      {appends, answers{list(1, 3), list(1, 3)}, Broken, 1},
		"a silent node may have the append":      {appends, answers{list(1), unanswered}, Unknown, 0},
		"the list was not read back":             {appends, answers{unanswered}, Unknown, 0},
		"an indeterminate commit came last":      {[]step{txn(history.Write, 1, info), txn(history.Write, 2, ok)}, answers{one(1)}, Held, 0},
		"a committed write is gone":              {[]step{txn(history.Write, 1, ok), txn(history.Write, 2, ok)}, answers{one(1)}, Broken, 1},
		"an aborted write is no excuse":          {[]step{txn(history.Write, 1, ok), txn(history.Write, 2, fail)}, answers{one(2)}, Broken, 1},

		"a counter without the indeterminate addition": {adds, answers{one(2)}, Held, 0},
		"a counter with it":                            {adds, answers{one(3)}, Held, 0},
		"a counter is too low":                         {adds, answers{one(0), one(0)}, Broken, 2},
		"nodes may each have a part of a counter":      {adds, answers{one(1), one(0)}, Unknown, 0},
		"a counter is garbage":                         {adds, answers{one(history.Garbage)}, Broken, 2},
		"a subtraction is gone":                        {[]step{got(history.Read, 0), do(history.Add, -2, ok)}, answers{one(0)}, Broken, 1},

		"a queue is drained at two nodes":     {queued, answers{list(2), list(3)}, Held, 0},
		"an element is gone":                  {queued, answers{list(3, 4)}, Broken, 1},
		"an indeterminate removal took it":    {append(queued[:5:5], do(history.Dequeue, 0, info)), answers{list(3)}, Held, 0},
		"an indeterminate removal takes one":  {append(queued[:5:5], do(history.Dequeue, 0, info)), answers{list()}, Broken, 1},
		"an indeterminate probe took it":      {queued, answers{list(history.Other, 3)}, Held, 0},
		"the drain did not reach the element": {queued, answers{{Present: true, Values: history.List{2}, Unanswered: true}}, Unknown, 0},

		"a record is there":         {[]step{{f: history.Send, arg: 7, outcome: ok}}, answers{list(0, 7)}, Held, 0},
		"an offset is not a record": {[]step{{f: history.Send, arg: 0, outcome: ok}}, answers{list(0, 8)}, Broken, 1},
		"a new identifier":          {[]step{got(history.Generate, 1)}, answers{list(2)}, Held, 0},
		"the same identifier":       {[]step{got(history.Generate, 1)}, answers{list(1)}, Broken, 1},
		"no identifier":             {[]step{got(history.Generate, 1)}, answers{list(history.Other)}, Unknown, 0},
		"a higher maximum":          {[]step{do(history.Raise, 5, ok), do(history.Raise, 9, info)}, answers{one(9)}, Held, 0},
		"a lower maximum":           {[]step{do(history.Raise, 5, ok), do(history.Raise, 3, ok)}, answers{one(3)}, Broken, 1},

		"a permit is still held":       {held, answers{list(1)}, Held, 0},
		"a held permit is free":        {held, answers{list(1, 1)}, Broken, 1},
		"it may have been released":    {append(held[:1:1], do(history.Release, 0, info)), answers{list(1, 1)}, Held, 0},
		"the free permit was refused":  {held, answers{list()}, Unknown, 0},
		"without the open transfer":    {moves, answers{list(5, 15, 10)}, Held, 0},
		"with the open transfer":       {moves, answers{list(5, 14, 11)}, Held, 0},
		"sorted by an older version":   {moves, answers{list(5, 11, 14)}, Unknown, 0},
		"a transfer is gone":           {moves, answers{list(10, 9, 11)}, Broken, 1},
		"the whole bank is gone":       {moves, answers{list()}, Broken, 1},
		"money went the opposite way":  {moves, answers{list(15, 5, 10)}, Broken, 1},
		"nodes disagree on the ledger": {moves, answers{list(10, 9, 11), list(10, 10, 10)}, Unknown, 0},
	} {
		t.Run(name, func(t *testing.T) {
			in := Input{History: historyOf(c.steps...)}
			for _, answer := range c.reads {
				in.FinalReads = append(in.FinalReads, answers{answer})
			}
			opts := JudgeOptions{Linearizable: Options{Permits: 2, Balances: history.List{10, 10, 10}}}
			r := Check(in, []Claim{NoLostWrites}, Budget{}, opts)[0]
			require.Equal(t, c.want, r.Verdict, r.Reason)
			require.Equal(t, c.lost, r.Lost, r.Reason)
			require.Equal(t, c.want != Held, len(opts.Missing(in.History, in.FinalReads)) > 0, "the runner reads it again")
		})
	}
}

func TestClaimsThatImplyDurability(t *testing.T) {
	for name, c := range map[string]struct {
		replicas, reads [][]harness.Replica
		caches          bool
		durable, linear Verdict
	}{
		"nothing is known of the end":        {nil, nil, false, Unknown, Held},
		"it is there":                        {checktest.ReplicasOf("2", "2"), checktest.ReplicasOf("2", "~"), false, Held, Held},
		"it is gone":                         {checktest.ReplicasOf("1", "1"), checktest.ReplicasOf("1", "1"), false, Broken, Broken},
		"it is gone, in an older directory":  {checktest.ReplicasOf("1", "1"), nil, false, Broken, Broken},
		"only an unreachable replica has it": {checktest.ReplicasOf("1", "2"), checktest.ReplicasOf("1", "1"), false, Held, Broken},
		"one answer lacks it, one is absent": {nil, checktest.ReplicasOf("1", "-"), false, Unknown, Broken},
		"one node answers out of date":       {nil, checktest.ReplicasOf("2", "1"), false, Held, Broken},
		"nobody answers":                     {nil, checktest.ReplicasOf("-", "-"), false, Unknown, Unknown},
		"it is gone, and reads are refused":  {checktest.ReplicasOf("1", "1"), checktest.ReplicasOf("-", "-"), false, Broken, Unknown},
		"only a cache has it":                {checktest.ReplicasOf("2", "2"), checktest.ReplicasOf("1", "1"), true, Broken, Broken},
		"the caches are stale":               {checktest.ReplicasOf("1", "1"), nil, true, Unknown, Held},
	} {
		t.Run(name, func(t *testing.T) {
			in := Input{History: checktest.Parse(t, "w1@1-2 r1@3-4 w2@5-6"), Replicas: c.replicas, FinalReads: c.reads}
			all := Check(in, []Claim{NoLostWrites, Linearizable, Sequential}, Budget{}, JudgeOptions{Durability: DurabilityOptions{Caches: c.caches}})
			require.Equal(t, c.durable, all[0].Verdict, all[0].Reason)
			require.Equal(t, c.linear, all[1].Verdict, all[1].Reason)
			require.Equal(t, Held, all[2].Verdict, "it allows a stale read")
		})
	}
	require.True(t, ImpliesDurability(StrictSerializable))
	require.True(t, ImpliesDurability(SnapshotIsolation.Strict()))
	require.False(t, ImpliesDurability(Serializable))
}

// Where the isolation level allows lost updates, a transfer may overwrite another.
func TestLostUpdatesAreNoLostTransfers(t *testing.T) {
	move := step{f: history.Transfer, arg: history.Accounts(0, 1), arg2: 1, outcome: history.OK}
	opts := JudgeOptions{Linearizable: Options{Balances: history.List{10, 10}}, Durability: DurabilityOptions{LostUpdates: true}}
	judge := func(found history.List, steps ...step) Verdict {
		in := Input{History: historyOf(steps...), FinalReads: [][]harness.Replica{{{Present: true, Values: found}}}}
		return Check(in, []Claim{NoLostWrites}, Budget{}, opts)[0].Verdict
	}
	require.Equal(t, Unknown, judge(history.List{9, 11}, move, move))
	require.Equal(t, Held, judge(history.List{9, 11}, move))
	require.Equal(t, Broken, judge(history.List{10, 10}, move))
}

// The verdict on a final read must be the one that the same read gets as the last operation of the history.
func TestFinalReadsAreReads(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 0))
	comebacks := 0
	for range 3000 {
		steps := []step{{f: history.Write, arg: 1, out: history.Nil, outcome: history.OK}}
		written := history.Value(1)
		anyValue := func() history.Value { return 1 + history.Value(rng.IntN(int(written))) }
		for range 4 {
			next := step{f: history.Read, out: anyValue(), outcome: history.OK}
			if rng.IntN(2) == 0 {
				written++
				outcome := []history.Outcome{history.OK, history.Info}[rng.IntN(2)]
				next = step{f: history.Write, arg: written, out: history.Nil, outcome: outcome}
			}
			steps = append(steps, next)
		}
		final := anyValue()
		check := func(in Input) Result { return Check(in, []Claim{Linearizable}, Budget{}, JudgeOptions{})[0] }
		want := check(Input{History: historyOf(append(steps, step{f: history.Read, out: final, outcome: history.OK})...)})
		got := check(Input{History: historyOf(steps...), FinalReads: [][]harness.Replica{{{Present: true, Value: final}}}})
		require.Equal(t, want.Verdict, got.Verdict, "%v, then %d: %s", steps, final, got.Reason)
		if strings.Contains(got.Reason, "a final read returned") {
			comebacks++
		}
	}
	require.Positive(t, comebacks)
}
