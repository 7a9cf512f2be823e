package checkers

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/harness/history"
)

func ofModel(opts Options) JudgeOptions {
	return JudgeOptions{Linearizable: opts, Fresh: opts, Values: opts, Durability: DurabilityOptions{Options: opts},
		Sessions: SessionOptions{Options: opts}, Staleness: StalenessOptions{Options: opts}}
}

// What the model allows at first breaks no claim about values.
func TestClaimsAboutValuesKnowTheModel(t *testing.T) {
	five := history.Value(5)
	empty := checktest.InTurn(history.Op{F: history.Write, Arg: 0, Out: history.Nil}, history.Op{F: history.Read, Key: 1, Out: 1})
	empty.Texts = []string{"a", ""}
	balances := checktest.InTurn(history.Op{F: history.ReadAll, Out: 0})
	balances.Lists = []history.List{{7, 7}}
	for name, c := range map[string]struct {
		h    *history.History
		opts Options
	}{
		"an absent text":            {empty, Options{Model: ModelKV}},
		"a counter that is at 0":    {checktest.InTurn(history.Op{F: history.Read}), Options{Model: ModelCounter}},
		"a counter that began at 5": {checktest.InTurn(history.Op{F: history.Read, Out: 5}), Options{Model: ModelCounter, Initial: &five}},
		"a bank that is only read":  {balances, Options{Model: ModelBank}},
	} {
		t.Run(name, func(t *testing.T) {
			for _, r := range Check(Input{History: c.h}, append([]Claim{Linearizable}, implied...), Budget{}, ofModel(c.opts)) {
				require.NotEqual(t, Broken, r.Verdict, "%s: %s", r.Claim, r.Reason)
				if r.Claim == Linearizable {
					require.Equal(t, Held, r.Verdict, r.Reason)
				}
			}
		})
	}
}

func TestInitialValue(t *testing.T) {
	at := func(v history.Value) *history.Value { return &v }
	kv := func(saw history.Value) *history.History {
		h := checktest.InTurn(history.Op{F: history.Read, Out: saw})
		h.Texts = []string{"abc", "x"}
		return h
	}
	unequal := func(saw history.Value) *history.History {
		return checktest.InTurn(history.Op{F: history.Add, Arg: 1, Out: history.Nil}, history.Op{F: history.Add, Arg: 2, Out: history.Nil}, history.Op{F: history.Read, Out: saw})
	}
	for _, c := range []struct {
		name    string
		h       *history.History
		opts    Options
		verdict Verdict
	}{
		{"counter at its beginning", checktest.InTurn(history.Op{F: history.Read, Out: 5}), Options{Model: ModelCounter, Initial: at(5)}, Held},
		{"counter elsewhere", checktest.InTurn(history.Op{F: history.Read, Out: 0}), Options{Model: ModelCounter, Initial: at(5)}, Broken},
		{"counter of unequal steps", unequal(8), Options{Model: ModelCounter, Initial: at(5)}, Held},
		{"counter of unequal steps from 0", unequal(3), Options{Model: ModelCounter, Initial: at(5)}, Broken},
		{"text at its beginning", kv(0), Options{Model: ModelKV, Initial: at(0)}, Held},
		{"another text", kv(1), Options{Model: ModelKV, Initial: at(0)}, Broken},
		{"numbers as texts", checktest.InTurn(history.Op{F: history.Write, Arg: 1, Out: history.Nil}, history.Op{F: history.Read, Out: 1}), Options{Model: ModelKV}, Held},
		{"another number", checktest.InTurn(history.Op{F: history.Write, Arg: 1, Out: history.Nil}, history.Op{F: history.Read, Out: 2}), Options{Model: ModelKV}, Broken},
	} {
		t.Run(c.name, func(t *testing.T) {
			claims := []Claim{Linearizable}
			if c.opts.Model == ModelCounter {
				claims = append(claims, Counted)
			}
			for _, r := range Check(Input{History: c.h}, claims, Budget{}, ofModel(c.opts)) {
				require.Equal(t, c.verdict, r.Verdict, "%s: %s", r.Claim, r.Reason)
			}
		})
	}
	for _, model := range []string{ModelBank, ModelSet, ModelList, ModelMutex} {
		require.ErrorContains(t, Options{Model: model, Initial: at(1)}.Validate(), "omit it")
	}
}
