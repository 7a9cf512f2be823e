package etcd

import (
	"cmp"
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/etcdreport"
)

type exchange struct {
	call, end int64
	in        etcdreport.Request
	out       *etcdreport.Response
}

func historyOf(key string, all []exchange) *history.History {
	h := &history.History{Model: etcdreport.Model, Keys: []string{key}}
	text := func(v any) history.Value {
		b, _ := json.Marshal(v)
		h.Texts = append(h.Texts, string(b))
		return history.Value(len(h.Texts) - 1)
	}
	for i, x := range all {
		o := history.Op{F: history.Update, Process: int32(i), Call: x.call, Return: x.end, Arg: text(x.in), Out: history.Nil}
		if x.out != nil {
			o.Outcome, o.Out = history.OK, text(x.out)
		}
		h.Ops = append(h.Ops, o)
	}
	return h
}

// put is of unknown outcome if its revision is 0.
func put(key, value string, revision int64) exchange {
	x := exchange{in: etcdreport.Request{Type: etcdreport.TypeTxn}}
	x.in.Txn.OperationsOnSuccess = []etcdreport.Action{{Type: etcdreport.ActionPut, Put: etcdreport.Put{Key: key, Value: etcdreport.Value{Value: value}}}}
	if revision > 0 {
		x.out = &etcdreport.Response{Revision: revision, Txn: etcdreport.TxnResult{Results: make([]etcdreport.Result, 1)}}
	}
	return x
}

// get finds nothing if modified is 0.
func get(key, value string, modified, revision int64) exchange {
	x := exchange{in: etcdreport.Request{Type: etcdreport.TypeRange, Range: etcdreport.Range{Start: key}}, out: &etcdreport.Response{Revision: revision}}
	if modified > 0 {
		x.out.Range = etcdreport.Result{Count: 1, KVs: []etcdreport.KV{{Key: key, Value: etcdreport.Value{Value: value}, ModRevision: modified}}}
	}
	return x
}

func (x exchange) asOf(revision int64) exchange {
	x.in.Range.Revision = revision
	return x
}

func TestDecide(t *testing.T) {
	const held, broken, unknown = verdict.Held, verdict.Broken, verdict.Unknown
	first := put("a", "1", 2)
	for name, c := range map[string]struct {
		all         []exchange
		whole, part verdict.Verdict
	}{
		"a read of a write":      {[]exchange{first, get("a", "1", 2, 2)}, held, held},
		"a stale read":           {[]exchange{first, get("a", "", 0, 1)}, broken, broken},
		"a revision twice":       {[]exchange{first, put("b", "2", 2)}, broken, broken},
		"another value":          {[]exchange{first, get("a", "7", 2, 2)}, broken, broken},
		"a lost key":             {[]exchange{first, put("b", "2", 3), get("a", "", 0, 3)}, broken, broken},
		"an unknown outcome":     {[]exchange{first, put("a", "2", 0), get("a", "2", 3, 3)}, held, held},
		"applied twice":          {[]exchange{first, put("a", "2", 0), get("a", "2", 4, 4)}, broken, unknown},
		"requested too late":     {[]exchange{first, get("a", "2", 3, 3), put("a", "2", 0)}, broken, unknown},
		"the past":               {[]exchange{first, put("a", "2", 3), get("a", "1", 2, 3).asOf(2)}, held, held},
		"the present as past":    {[]exchange{first, put("a", "2", 3), get("a", "2", 3, 3).asOf(2)}, broken, broken},
		"a store that was there": {[]exchange{get("a", "1", 5, 9)}, unknown, unknown},
		"no answer":              {[]exchange{put("a", "1", 0)}, unknown, unknown},
	} {
		for i := range c.all {
			c.all[i].call, c.all[i].end = int64(2*i), int64(2*i+1)
		}
		require.Equal(t, c.whole, Decide(historyOf(etcdreport.AllClients, c.all), verdict.Budget{}).Verdict, name)
		require.Equal(t, c.part, Decide(historyOf("", c.all), verdict.Budget{}).Verdict, name)
	}
	r := Decide(historyOf(etcdreport.AllClients, []exchange{first, put("b", "2", 0), put("b", "3", 0), get("a", "1", 2, 4)}), verdict.Budget{Work: 1})
	require.Equal(t, unknown, r.Verdict)
	require.Contains(t, r.Why, "budget")
}

// randomRequest returns a request with the answer of a store, but for the revision.
func randomRequest(rng *rand.Rand, s store, value string) exchange {
	key := string(rune('a' + rng.IntN(3)))
	x := put(key, value, 1)
	action := &x.in.Txn.OperationsOnSuccess[0]
	switch rng.IntN(7) {
	case 0:
		kv := s.get(key)
		return get(key, kv.Value.Value, kv.ModRevision, 0)
	case 1:
		x = get("a", "", 0, 0)
		x.in.Range.End, x.in.Range.Limit, x.out.Range.Count = "z", 2, int64(len(s.entries))
		for _, e := range s.entries[:min(2, len(s.entries))] {
			x.out.Range.KVs = append(x.out.Range.KVs, e.KV)
		}
	case 2:
		*action = etcdreport.Action{Type: etcdreport.ActionDelete}
		action.Delete.Key, x.out.Txn.Results[0].Deleted = key, min(1, s.get(key).Version)
	case 3:
		x.in.Txn.Conditions = []etcdreport.Condition{{Key: key, ExpectedRevision: s.revision * rng.Int64N(2)}}
		if s.fails(x.in.Txn.Conditions[0]) {
			x.out.Txn = etcdreport.TxnResult{Failure: true}
		}
	case 4:
		x = exchange{in: etcdreport.Request{Type: etcdreport.TypeLeaseRevoke}, out: &etcdreport.Response{}}
		x.in.LeaseRevoke.LeaseID = 1
	case 5:
		action.Put.LeaseID = 1
	}
	return x
}

// randomReport is that of a store which, if it is faulty, sometimes goes back to an earlier state.
func randomReport(rng *rand.Rand, n int, faulty bool) []exchange {
	all, states := []exchange{get("a", "", 0, 1)}, []store{emptyStore()}
	for i := range int64(n) {
		s := states[len(states)-1]
		if old := states[rng.IntN(len(states))]; faulty && rng.IntN(4) == 0 {
			s = []store{old, {s.revision, old.entries}, {s.revision + 1, s.entries}}[rng.IntN(3)]
		}
		x := randomRequest(rng, s, strconv.FormatInt(i, 10))
		next, _ := s.apply(x.in, nil)
		x.call, x.end, x.out.Revision = 2*i+5-rng.Int64N(5), 2*i+5+rng.Int64N(5), next.revision
		if rng.IntN(n) < 2 {
			x.out, x.end, next = nil, history.Never, []store{s, next}[rng.IntN(2)]
		}
		all, states = append(all, x), append(states, next)
	}
	slices.SortStableFunc(all, func(a, b exchange) int { return cmp.Compare(a.call, b.call) })
	return all
}

// linearizable tries every order.
func linearizable(s store, left []exchange) bool {
	for i, x := range left {
		if slices.ContainsFunc(left, func(y exchange) bool { return y.end < x.call }) {
			continue
		}
		if next := step(s, x.in, x.out); next != nil && linearizable(next[0], slices.Concat(left[:i], left[i+1:])) {
			return true
		}
	}
	return len(left) == 0
}

func TestAgreesWithEveryOrder(t *testing.T) {
	rng, count := rand.New(rand.NewPCG(1, 2)), map[verdict.Verdict]int{}
	for range 4000 {
		all := randomReport(rng, 7, true)
		h := historyOf(etcdreport.AllClients, all)
		r := Decide(h, verdict.Budget{})
		count[r.Verdict]++
		require.Equal(t, linearizable(emptyStore(), all), r.Verdict == verdict.Held, "%s: %v", r.Why, h.Texts)
		var part []exchange
		for _, i := range slices.Concat(r.Proof, r.Order) {
			part = append(part, all[i])
		}
		if r.Verdict == verdict.Broken {
			require.Equal(t, verdict.Broken, Decide(historyOf(etcdreport.AllClients, part), verdict.Budget{}).Verdict, r.Why)
			continue
		}
		for i := range part {
			part[i].call, part[i].end = int64(i), int64(i)
		}
		require.True(t, linearizable(emptyStore(), part), "the witness")
		some := slices.DeleteFunc(all, func(exchange) bool { return rng.IntN(3) == 0 })
		require.NotEqual(t, verdict.Broken, Decide(historyOf("", some), verdict.Budget{}).Verdict, "a part of %v", h.Texts)
	}
	require.Zero(t, count[verdict.Unknown])
	require.Greater(t, min(count[verdict.Held], count[verdict.Broken]), 1000)
}

func BenchmarkDecide(b *testing.B) {
	h := historyOf(etcdreport.AllClients, randomReport(rand.New(rand.NewPCG(1, 2)), 100_000, false))
	for b.Loop() {
		require.Equal(b, verdict.Held, Decide(h, verdict.Budget{}).Verdict)
	}
}
