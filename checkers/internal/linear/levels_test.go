package linear

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// tryAll decides by trying every order: an opinion that shares no code with the
// checkers.
func tryAll(h *history.History, model string) bool {
	dead := map[string]bool{}
	var search func(done uint32, state history.List, n history.Value) bool
	search = func(done uint32, state history.List, n history.Value) bool {
		name := fmt.Sprint(done, state, n)
		if dead[name] {
			return false
		}
		open := false
		for i := range h.Ops {
			open = open || done&(1<<i) == 0 && h.Ops[i].Outcome == history.OK
		}
		if !open {
			return true
		}
		for i := range h.Ops {
			o := &h.Ops[i]
			if done&(1<<i) != 0 || o.Outcome == history.Fail {
				continue
			}
			first := true
			for k := range h.Ops {
				p := &h.Ops[k]
				first = first && !(done&(1<<k) == 0 && k != i && p.Outcome == history.OK && p.Return < o.Call)
			}
			if !first {
				continue
			}
			next, m := slices.Clone(state), n
			switch o.F {
			case history.Add:
				next, m = append(next, o.Arg), n+o.Arg
				if model == verdict.ModelSet {
					slices.Sort(next)
					next = slices.Compact(next)
				}
			case history.Transfer:
				from, to := o.Accounts()
				if next[from] < o.Arg2 {
					continue
				}
				next[from] -= o.Arg2
				next[to] += o.Arg2
			case history.Read:
				if o.Out != n {
					continue
				}
			case history.ReadAll:
				var seen history.List
				if o.Out != history.Nil {
					seen = slices.Clone(h.Lists[o.Out])
				}
				if model == verdict.ModelSet {
					slices.Sort(seen)
					seen = slices.Compact(seen)
				}
				if !slices.Equal(seen, state) {
					continue
				}
			}
			if search(done|1<<i, next, m) {
				return true
			}
		}
		dead[name] = true
		return false
	}
	var start history.List
	if model == verdict.ModelBank {
		start = checktest.InitialBalances
	}
	return search(0, start, 0)
}

// The decisions agree with Porcupine and with trying all orders.
func TestCollectionDecisionsAgree(t *testing.T) {
	for _, model := range []string{verdict.ModelSet, verdict.ModelList, verdict.ModelCounter, verdict.ModelBank} {
		t.Run(model, func(t *testing.T) {
			r := checktest.Gathering{Rand: rand.New(rand.NewPCG(9, 7)), Model: model}
			seen, direct := map[verdict.Verdict]int{}, 0
			n := testsize.Pick(1_500, 15_000)
			for range n {
				h := r.History()
				opts := r.Options()
				m, err := models.ModelFor(h, opts)
				require.NoError(t, err)
				require.Equal(t, model, m.Name)
				want := checktest.VerdictOf(tryAll(h, model))
				steps, err := models.Prepare(h, checktest.Whole(h), m, opts)
				require.NoError(t, err)
				require.Equal(t, want, Decide(m, steps, opts, time.Time{}, 0).Verdict, "porcupine on %s", checktest.TellAll(h))
				require.Equal(t, want, bySweep(t, h, m, opts, false, false), "the search on %s", checktest.TellAll(h))
				require.Equal(t, want, bySweep(t, h, m, opts, false, true), "the search, narrow, on %s", checktest.TellAll(h))
				if got := DecideDirectly(h, checktest.Whole(h), m, opts); got.Verdict != verdict.Unknown {
					direct++
					require.Equal(t, want, got.Verdict, "%s: %s on %s", got.rule, got.Why, checktest.TellAll(h))
					require.Equal(t, want == verdict.Broken, len(got.Proof) > 0, "%s", got.Why)
				}
				inOrder := checktest.InProgramOrder(h.Ops, func(ops []history.Op) bool {
					return tryAll(&history.History{Ops: ops, Lists: h.Lists}, model)
				})
				require.Equal(t, checktest.VerdictOf(inOrder), CheckModel(h, model, opts, verdict.Budget{}).Verdict, "%s", checktest.TellAll(h))
				seen[want]++
			}
			require.Greater(t, seen[verdict.Held], n/5)
			require.Greater(t, seen[verdict.Broken], n*2/15)
			switch model {
			case verdict.ModelSet:
				require.Equal(t, n, direct)
			case verdict.ModelList, verdict.ModelCounter:
				require.Greater(t, direct, n*8/15)
			}
		})
	}
}

// The same of banks whose balances at the beginning nobody knows.
func TestBanksOfUnknownBeginningAgree(t *testing.T) {
	r := checktest.Gathering{Rand: rand.New(rand.NewPCG(9, 8)), Model: verdict.ModelBank}
	m, opts := mustModel(t, verdict.ModelBank), verdict.Options{Model: verdict.ModelBank}
	seen, direct := map[verdict.Verdict]int{}, 0
	for range 10_000 {
		h := r.History()
		steps, err := models.Prepare(h, checktest.Whole(h), m, opts)
		require.NoError(t, err)
		want := Decide(m, steps, opts, time.Time{}, 0).Verdict
		require.Equal(t, want, bySweep(t, h, m, opts, false, false), checktest.TellAll(h))
		if got := decideBank(h, checktest.Whole(h), opts); got.Verdict == verdict.Broken {
			direct++
			require.Equal(t, verdict.Broken, want, "%s: %s on %s", got.rule, got.Why, checktest.TellAll(h))
		}
		seen[want]++
	}
	require.Greater(t, seen[verdict.Held], 1000)
	require.Greater(t, direct, 1000)
	t.Logf("%v, %d directly", seen, direct)
}

// Each rule is needed, and says what is wrong.
func TestCollectionRules(t *testing.T) {
	list := func(vs ...history.Value) history.List { return vs }
	add := func(e history.Value, call, ret int64) history.Op {
		return history.Op{F: history.Add, Arg: e, Call: call, Return: ret, Outcome: history.OK}
	}
	lists := []history.List{list(), list(1), list(1, 2), list(2, 1), list(2), list(1, 1), list(9)}
	all := func(n int, call, ret int64) history.Op {
		return history.Op{F: history.ReadAll, Out: history.Value(n), Call: call, Return: ret, Outcome: history.OK}
	}
	count := func(n history.Value, call, ret int64) history.Op {
		return history.Op{F: history.Read, Out: n, Call: call, Return: ret, Outcome: history.OK}
	}
	info := func(o history.Op) history.Op { o.Outcome, o.Return = history.Info, history.Never; return o }
	failed := func(o history.Op) history.Op { o.Outcome = history.Fail; return o }
	for _, c := range []struct {
		name, model string
		ops         []history.Op
		want        verdict.Verdict
		rule        Rule
	}{
		{"in order", verdict.ModelList, []history.Op{add(1, 1, 2), add(2, 3, 4), all(2, 5, 6)}, verdict.Held, ""},
		{"in the wrong order", verdict.ModelList, []history.Op{add(1, 1, 2), add(2, 3, 4), all(3, 5, 6)}, verdict.Broken, LevelOrder},
		{"a set has no order", verdict.ModelSet, []history.Op{add(1, 1, 2), add(2, 3, 4), all(3, 5, 6)}, verdict.Held, ""},
		{"two orders", verdict.ModelList, []history.Op{add(1, 1, 9), add(2, 1, 9), all(2, 5, 6), all(3, 7, 8)}, verdict.Broken, NoOneOrder},
		{"lost", verdict.ModelList, []history.Op{add(1, 1, 2), add(2, 3, 4), all(1, 5, 6)}, verdict.Broken, LevelOrder},
		{"lost from a set", verdict.ModelSet, []history.Op{add(1, 1, 2), add(2, 3, 4), all(4, 5, 6)}, verdict.Broken, LevelOrder},
		{"each lacks one", verdict.ModelSet, []history.Op{add(1, 1, 9), add(2, 1, 9), all(1, 5, 6), all(4, 5, 6)}, verdict.Broken, NoOneOrder},
		{"new, then old", verdict.ModelSet, []history.Op{add(1, 1, 9), all(1, 2, 3), all(0, 4, 5)}, verdict.Broken, LevelOrder},
		{"unknown, and never seen", verdict.ModelList, []history.Op{add(1, 1, 2), info(add(2, 3, 4)), all(1, 5, 6)}, verdict.Held, ""},
		{"unknown, and late", verdict.ModelList, []history.Op{add(1, 1, 2), info(add(2, 3, 4)), all(1, 5, 6), all(2, 7, 8)}, verdict.Held, ""},
		{"failed, and seen", verdict.ModelList, []history.Op{failed(add(1, 1, 2)), all(1, 5, 6)}, verdict.Broken, SeenFromNowhere},
		{"from nowhere", verdict.ModelSet, []history.Op{all(6, 5, 6)}, verdict.Broken, SeenFromNowhere},
		{"twice in a list", verdict.ModelList, []history.Op{add(1, 1, 2), all(5, 5, 6)}, verdict.Broken, SeenTwice},
		{"twice in a set", verdict.ModelSet, []history.Op{add(1, 1, 2), all(5, 5, 6)}, verdict.Held, ""},
		{"counted", verdict.ModelCounter, []history.Op{add(1, 1, 2), add(1, 3, 4), count(2, 5, 6)}, verdict.Held, ""},
		{"an increment lost", verdict.ModelCounter, []history.Op{add(1, 1, 2), add(1, 3, 4), count(1, 5, 6)}, verdict.Broken, LevelOrder},
		{"counted too much", verdict.ModelCounter, []history.Op{add(1, 1, 2), count(2, 5, 6)}, verdict.Broken, TooMany},
		{"went back", verdict.ModelCounter, []history.Op{add(1, 1, 9), count(1, 2, 3), count(0, 4, 5)}, verdict.Broken, LevelOrder},
		{"below 0", verdict.ModelCounter, []history.Op{count(-1, 2, 3)}, verdict.Broken, SeenFromNowhere},
		{"unknown increments", verdict.ModelCounter, []history.Op{info(add(1, 1, 2)), info(add(1, 1, 2)), count(1, 5, 6), count(2, 7, 8)}, verdict.Held, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := &history.History{Keys: []string{"x"}, Ops: c.ops, Lists: lists}
			for i := range h.Ops {
				h.Ops[i].Process = int32(i)
			}
			r := DecideDirectly(h, checktest.Whole(h), mustModel(t, c.model), verdict.Options{})
			require.Equal(t, c.want, r.Verdict, r.Why)
			require.Equal(t, c.rule, r.rule, r.Why)
		})
	}
}

func mustModel(t *testing.T, name string) *models.Model {
	t.Helper()
	m, err := models.ModelFor(&history.History{}, verdict.Options{Model: name})
	require.NoError(t, err)
	return m
}

// What the direct decisions do not apply to is searched.
func TestCollectionsBeyondTheDirectDecision(t *testing.T) {
	h := &history.History{Keys: []string{"x"}, Ops: []history.Op{
		{F: history.Add, Arg: 2, Call: 1, Return: 2, Outcome: history.OK},
		{F: history.Add, Arg: 5, Call: 1, Return: 2, Outcome: history.OK, Process: 1},
		{F: history.Read, Out: 7, Call: 3, Return: 4, Outcome: history.OK, Process: 2},
	}}
	r := CheckModel(h, "", verdict.Options{}, verdict.Budget{})
	require.Equal(t, verdict.Held, r.Verdict, r.Reason)
	require.Contains(t, r.Reason, "decided by search")
	h.Ops[2].Out = 6
	require.Equal(t, verdict.Broken, CheckModel(h, "", verdict.Options{}, verdict.Budget{}).Verdict)
}

// Of a bank whose initial balances nobody knows, the first read tells them.
func TestBankOfUnknownBeginning(t *testing.T) {
	transfer := history.Op{F: history.Transfer, Arg: history.Accounts(0, 1), Arg2: 2, Call: 3, Return: 4, Outcome: history.OK, Process: 1}
	h := &history.History{Keys: []string{"x"}, Lists: []history.List{{5, 5}, {3, 7}, {3, 8}}, Ops: []history.Op{
		{F: history.ReadAll, Out: 0, Call: 1, Return: 2, Outcome: history.OK},
		transfer,
		{F: history.ReadAll, Out: 1, Call: 5, Return: 6, Outcome: history.OK, Process: 2},
	}}
	require.Equal(t, verdict.Held, CheckModel(h, "", verdict.Options{}, verdict.Budget{}).Verdict)
	h.Ops[2].Out = 2
	require.Equal(t, verdict.Broken, CheckModel(h, "", verdict.Options{}, verdict.Budget{}).Verdict)
}
