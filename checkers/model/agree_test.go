package model_test

import (
	"flag"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/model"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

var histories = flag.Int("histories", 2000, "how many random histories are compared")

// call is one operation of a history in Go values.
type call[I, O any] struct {
	in       I
	out      O
	from, to int64
	outcome  history.Outcome
}

// record makes a history of calls, as a run would.
func record[I, O any](t testing.TB, m *model.Model[I, O], calls ...call[I, O]) *history.History {
	r := history.NewRecorder(nil)
	r.SetModel(m.Name())
	for i, c := range calls {
		op := m.Op(c.in)
		request := op.Input.(gen.Request)
		output, _ := m.Serve(request.JSON, func(I) (O, error) { return c.out, nil })
		id := r.Invoke(history.Op{F: op.F, Key: r.Key("k"), Process: int32(i), Call: c.from, Arg: r.Text(request.JSON), Arg2: r.Text(request.Kind)})
		r.Complete(id, r.Text(output), c.outcome, c.to, "")
	}
	require.NoError(t, r.Flush())
	return r.History()
}

// input is one of an arbitrary automaton, of which there are two in a key. Symbols 0 and 1 only look.
type input struct{ automaton, part, symbol int }

const noAnswer = -1

// moves returns the outputs and states that an input can lead to: none, one or two.
func moves(state int, in input) (all [][2]int) {
	x := int(gen.Derive(uint64(in.automaton), uint64(state*8+in.symbol)) >> 1)
	for range []int{0, 1, 1, 1, 1, 1, 1 + in.automaton%2, 1 + in.automaton%2}[x%8] {
		if x /= 120; in.symbol < 2 {
			all = append(all, [2]int{x % 3, state})
		} else {
			all = append(all, [2]int{x % 3, x % 5})
		}
	}
	return all
}

func step(state int, in input, out *int) (next []int) {
	for _, m := range moves(state, in) {
		if out == nil || *out == m[0] {
			next = append(next, m[1])
		}
	}
	return next
}

func automatonSpec(name string, hint func(input, *int) (int64, bool)) model.Spec[int, input, int] {
	return model.Spec[int, input, int]{Name: name, Step: step, Hint: hint,
		ReadOnly: func(in input) bool { return in.symbol < 2 }, Partition: func(in input) string { return "ab"[in.part:] }}
}

var forPorcupine = (&porcupine.NondeterministicModel{
	Init: func() []any { return []any{0} },
	Step: func(state, in, out any) (next []any) {
		heard := new(out.(int))
		if out == noAnswer {
			heard, next = nil, []any{state}
		}
		for _, s := range step(state.(int), in.(input), heard) {
			next = append(next, s)
		}
		return next
	},
	Partition: func(ops []porcupine.Operation) [][]porcupine.Operation {
		parts := make([][]porcupine.Operation, 2)
		for _, op := range ops {
			parts[op.Input.(input).part] = append(parts[op.Input.(input).part], op)
		}
		return parts
	},
}).ToModel()

var (
	automaton = model.Define(automatonSpec("automaton", nil))
	misled    = model.Define(automatonSpec("misled", func(in input, out *int) (int64, bool) { return int64(-in.symbol), out != nil }))
	adapted   = model.Define(model.FromPorcupine[input]("adapted", forPorcupine, noAnswer))
)

// randomCalls runs an automaton, and gets some outputs wrong.
func randomCalls(r *rand.Rand) []call[input, int] {
	calls, which, spread := make([]call[input, int], 2+r.IntN(8)), r.IntN(1<<20), 1+r.Int64N(4)
	var states [2]int
	for i := range calls {
		at := int64(i) + spread
		c := call[input, int]{input{which, r.IntN(6) / 5, r.IntN(5)}, r.IntN(3), at - r.Int64N(spread), at + r.Int64N(spread), history.OK}
		if all := moves(states[c.in.part], c.in); all == nil {
			c.outcome = history.Fail
		} else if m := all[r.IntN(len(all))]; r.IntN(4) > 0 {
			c.out, states[c.in.part] = m[0], m[1]
		}
		if r.IntN(6) == 0 {
			c.outcome, c.out = history.Info, noAnswer
		}
		calls[i] = c
	}
	slices.SortStableFunc(calls, func(a, b call[input, int]) int { return int(a.from - b.from) })
	return calls
}

// oracle tries every order of the calls in left that has those in required which were ok.
func oracle(calls []call[input, int], left, required uint, states [2]int, now int64) bool {
	owes := false
	for i, c := range calls {
		if (left&required)>>i&1 == 1 && c.outcome == history.OK {
			if owes = true; c.to < now {
				return false
			}
		}
	}
	for i, c := range calls {
		if !owes || left>>i&1 == 0 || c.outcome == history.Fail || c.outcome == history.OK && c.to < now {
			continue
		}
		for _, m := range moves(states[c.in.part], c.in) {
			next := states
			next[c.in.part] = m[1]
			if (c.outcome == history.Info || c.out == m[0]) && oracle(calls, left&^(1<<i), required, next, max(now, c.from)) {
				return true
			}
		}
	}
	return !owes
}

func byPorcupine(calls []call[input, int]) bool {
	var ops []porcupine.Operation
	for _, c := range calls {
		if c.outcome == history.Info {
			c.to = history.Never
		}
		if c.outcome != history.Fail {
			ops = append(ops, porcupine.Operation{Input: c.in, Output: c.out, Call: c.from, Return: c.to})
		}
	}
	return porcupine.CheckOperations(forPorcupine, ops)
}

// judge returns the verdict with its smallest violation.
func judge(h *history.History) checkers.Result {
	found := []checkers.Result{checkers.CheckModel(h, "", checkers.Options{}, checkers.Budget{})}
	checkers.JudgeOptions{}.Minimize(checkers.Input{History: h}, found, checkers.MinimizeOptions{})
	return found[0]
}

func TestDecisionsAgreeOnArbitraryModels(t *testing.T) {
	const all = ^uint(0)
	r, broken := rand.New(rand.NewPCG(1, 2)), 0
	for i := range *histories {
		calls := randomCalls(r)
		holds := oracle(calls, all, all, [2]int{}, 0)
		require.Equal(t, holds, byPorcupine(calls), "%v", calls)
		h := record(t, []*model.Model[input, int]{automaton, misled, adapted}[i%3], calls...)
		got := judge(h)
		if holds {
			require.Equal(t, checkers.Held, got.Verdict, "%s: %v", got.Reason, calls)
			_, err := checkers.Witness(h, checkers.Linearizable, checkers.Options{}, checkers.Budget{})
			require.NoError(t, err, "%v", calls)
			continue
		}
		broken++
		require.Equal(t, checkers.Broken, got.Verdict, "%s: %v", got.Reason, calls)
		var core uint
		for _, op := range got.Minimal {
			core |= 1 << op
		}
		require.False(t, oracle(calls, all, core, [2]int{}, 0), "some of the others explain %v of %v", got.Minimal, calls)
	}
	require.InDelta(t, 0.5, float64(broken)/float64(*histories), 0.3)
}
