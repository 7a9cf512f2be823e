package crosscheck

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

var (
	checker = Checker{First: linear.CheckPart}
	held    = verdict.Result{Claim: verdict.Linearizable, Verdict: verdict.Held, Key: -1}
)

func TestRegistersAgreeWithTheOracle(t *testing.T) {
	checktest.Compared(func(ops []history.Op, opts verdict.Options) {
		k, err := split(&history.History{Ops: ops}, opts)
		require.NoError(t, err)
		got, err := k.decide(0, checker.budget(stepsPerKey))
		require.NoError(t, err)
		require.Equal(t, checktest.VerdictOf(checktest.Oracle(ops, opts)), got, "%v", checktest.Told(ops))
	})
}

func TestNoFalseDisagreement(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	compare := func(h *history.History, opts verdict.Options) verdict.CrossCheck {
		first := linear.CheckModel(h, opts.Model, opts, verdict.Budget{})
		res := Checker{Options: opts, First: linear.CheckPart}.Compare(h, first)
		if res.Verdict != first.Verdict {
			t.Fatalf("%s\n%+v\n%s", res.Reason, opts, checktest.TellAll(h))
		}
		return res.CrossCheck
	}
	var exact, tied verdict.CrossCheck
	for range 1000 {
		for _, model := range []string{verdict.ModelSet, verdict.ModelList, verdict.ModelCounter, verdict.ModelBank} {
			g := checktest.Gathering{Rand: r, Model: model}
			exact.Add(compare(g.History(), g.Options()))
		}
		h := &history.History{Ops: checktest.Small{Rand: r, MaxOps: 9, CAS: true, Blind: true}.History()}
		for _, opts := range []verdict.Options{
			{}, {FailedCAS: verdict.SpuriousFailedCAS}, {NilRead: verdict.NilAny, Initial: checktest.ValuePtr(1)},
		} {
			exact.Add(compare(h, opts))
		}
		h = checktest.Coarse{Ops: 14, Processes: 3, Keys: 2, PerTick: 4, Merged: true}.History(r)
		tied.Add(compare(h, verdict.Options{}))
		h.Ops[r.IntN(len(h.Ops))].Out = history.Nil
		tied.Add(compare(h, verdict.Options{}))
	}
	require.Greater(t, exact.Keys, 6000)
	require.Equal(t, exact.Keys, exact.Agreed)
	require.Greater(t, tied.Agreed, tied.Keys/2)
}

func TestWrongVerdictsAreContradicted(t *testing.T) {
	for _, c := range []struct {
		history string
		first   verdict.Result
		says    string
	}{
		{"w1@1-2 w1@1-2/1 rnil@3-4/1", held, "assay says held and Porcupine says broken"},
		{"w1@1-2 w1@1-2/1:7 rnil@2-4/1:7", held, "assay says held and Porcupine says broken"},
		{"w1@1-2 w1@1-2/1 r1@3-4/1", verdict.Result{Verdict: verdict.Broken, Key: 1}, "Porcupine says held"},
	} {
		res := checker.Compare(checktest.Parse(t, c.history), c.first)
		require.Equal(t, verdict.Unknown, res.Verdict, c.history)
		require.Equal(t, code.CheckerError, res.Code)
		require.Contains(t, res.Reason, c.says)
		require.Equal(t, "Porcupine agrees on 1 of 2 keys and DISAGREES on 1", res.CrossCheck.String())
	}
}

// joined returns a linearizable history with a key for each load.
func joined(loads ...checktest.Load) *history.History {
	h := &history.History{}
	for key, load := range loads {
		for _, o := range load.History().Ops {
			o.Key, o.Process = int32(key), int32(len(h.Ops))
			h.Ops = append(h.Ops, o)
		}
	}
	return h
}

func easyLoads(keys int) (loads []checktest.Load) {
	for key := range keys {
		loads = append(loads, checktest.Load{Seed: uint64(key), Ops: 100, Clients: 2, Info: 0.05})
	}
	return loads
}

func TestKeysBeyondTheBudget(t *testing.T) {
	hard, easy := checktest.Load{Ops: 500, Clients: 60}, checktest.Load{Ops: 100, Clients: 3}
	h := joined(hard, easy)
	res := checker.Compare(h, held)
	require.Equal(t, verdict.Held, res.Verdict)
	require.Equal(t, "Porcupine agrees on 1 of 2 keys; 1 exceeded its budget", res.CrossCheck.String())

	for _, b := range []verdict.Budget{{Work: 10_000}, {Memory: 1 << 20}} {
		res = Checker{Budget: b}.Decide(h)
		require.Equal(t, verdict.Unknown, res.Verdict)
		require.Equal(t, code.Budget, res.Code)
		require.Contains(t, res.Reason, "1 of 2 keys held")
	}
	require.False(t, checker.budget(stepsPerKey).admit(100_000), "a long key is not even prepared")
}

func TestTotalBudget(t *testing.T) {
	k, err := split(joined(easyLoads(40)...), verdict.Options{})
	require.NoError(t, err)
	verdicts := checker.decideWithin(k, k.keys(), 5_000)
	require.Equal(t, verdict.Held, verdicts[0])
	require.NotContains(t, verdicts[13:], verdict.Held)
}

func TestSample(t *testing.T) {
	h := joined(easyLoads(64)...)
	require.Equal(t, "Porcupine agrees on 4 of 4 sampled keys", Checker{Sample: true}.Compare(h, held).CrossCheck.String())
	k, err := split(h, verdict.Options{})
	require.NoError(t, err)
	first := k.sample(k.keys())
	require.Equal(t, first, k.sample(k.keys()))
}

func TestExcerptHasOnlyWholeKeys(t *testing.T) {
	h := joined(append(easyLoads(2), checktest.Load{Ops: excerptOps, Clients: 2})...)
	compare := func() verdict.CrossCheck {
		e := Excerpt{Source: func(to history.Sink) (cut, err error) {
			for _, event := range checktest.Events(h.Ops) {
				require.NoError(t, to.Event(&event))
			}
			return nil, nil
		}}
		_, err := e.Read(history.Sink{Event: func(*history.Event) error { return nil }})
		require.NoError(t, err)
		require.Len(t, e.h.Ops, excerptOps)
		return checker.CompareExcerpt(&e, held).CrossCheck
	}
	require.Equal(t, verdict.CrossCheck{Keys: 3, Agreed: 2}, compare())
	h.Ops[0] = history.Op{F: history.Read, Outcome: history.OK, Out: 1 << 40}
	require.Equal(t, verdict.CrossCheck{Keys: 3, Agreed: 1, Disagreed: 1}, compare())
}

func BenchmarkCompare(b *testing.B) {
	h := joined(easyLoads(64)...)
	for name, c := range map[string]Checker{"all": {}, "sample": {Sample: true}} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				c.Compare(h, held)
			}
		})
	}
}
