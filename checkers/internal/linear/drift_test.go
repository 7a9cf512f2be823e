package linear

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// Many unknown outcomes leave no search a chance. What the reads say must do.
func TestSumsThatNoSearchDecides(t *testing.T) {
	add := func(sizes ...history.Value) func(i int) history.Op {
		return func(i int) history.Op { return history.Op{F: history.Add, Arg: sizes[i%len(sizes)]} }
	}
	move := func(from, to func(i int) int, size history.Value) func(i int) history.Op {
		return func(i int) history.Op {
			return history.Op{F: history.Transfer, Arg: history.Accounts(from(i), to(i)), Arg2: size * history.Value(1+i%5)}
		}
	}
	is := func(n int) func(int) int { return func(int) int { return n } }
	round := func(by int) func(int) int { return func(i int) int { return (i + by) % 3 } }
	saw := func(n history.Value) history.Op { return history.Op{F: history.Read, Out: n} }
	all := func(n history.Value) history.Op { return history.Op{F: history.ReadAll, Out: n} }
	lists := []history.List{{50, 50, 50}, {60, 40, 50}, {55, 45, 50}, {51, 49, 50}, {-1, 101, 50}}
	for _, c := range []struct {
		name  string
		model string
		h     *history.History
		ops   int // that the verdict names
	}{
		{"a counter that only grows goes back", verdict.ModelCounter, checktest.Tried(40, add(1, 2, 3), saw(8), saw(6)), 2},
		{"a counter that only shrinks goes up", verdict.ModelCounter, checktest.Tried(40, add(-1, -2, -3), saw(-8), saw(-6)), 2},
		{"a counter of even steps is odd", verdict.ModelCounter, checktest.Tried(40, add(2, 4, -6), saw(7)), 1},
		{"and is even after an odd step", verdict.ModelCounter, checktest.Tried(40, add(2, 4, -6), history.Op{F: history.Add, Arg: 3, Out: history.Nil}, saw(8)), 1},
		{"an account that only receives loses", verdict.ModelBank, checktest.Tried(40, move(round(1), is(0), 1), all(1), all(2)), 2},
		{"transfers of tens move one", verdict.ModelBank, checktest.Tried(40, move(round(0), round(1), 10), all(0), all(3)), 2},
		{"an account is negative", verdict.ModelBank, checktest.Tried(40, move(round(0), round(1), 1), all(0), all(4)), 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.h.Lists = lists
			r := CheckModel(c.h, c.model, verdict.Options{}, verdict.Budget{Memory: 1 << 20})
			require.Equal(t, verdict.Broken, r.Verdict, r.Reason)
			require.Len(t, r.Ops, c.ops, r.Reason)
		})
	}
}

// What is decided without a search is what a search says.
func TestSumsAgreeWithTheSearch(t *testing.T) {
	for _, model := range []string{verdict.ModelCounter, verdict.ModelBank} {
		broken := 0
		for seed := range uint64(4_000) {
			r := checktest.Crashed{Rand: rand.New(rand.NewPCG(seed, 11)), Model: model, Ops: 5 + int(seed%12), Clients: 1 + int(seed%4), Info: float64(seed%8) / 10, Values: 5, Late: 10}
			h := r.History()
			for i := range h.Ops { // of steps with a common divisor, and of mixed signs
				if o := &h.Ops[i]; o.F == history.Add && seed%3 > 0 {
					o.Arg *= 2 - 4*history.Value(seed%2)*history.Value(i%2)
				} else if o.F == history.Read && o.Outcome == history.OK && o.Out != history.Nil && seed%3 > 0 {
					o.Out *= 2
				}
			}
			for range seed % 4 {
				r.Spoil(h)
			}
			opts := r.Options()
			if seed%2 == 0 {
				opts.Balances = nil
			}
			m, err := models.ModelFor(h, opts)
			require.NoError(t, err)
			for _, p := range split(h, m) {
				direct := DecideDirectly(h, p.View, m, opts)
				if direct.Verdict != verdict.Broken {
					continue
				}
				broken++
				steps, err := models.Prepare(h, p.View, m, opts)
				require.NoError(t, err)
				require.Equal(t, verdict.Broken, ordered(m, steps, m.Initial(opts), time.Time{}, 0).Verdict, "seed %d: %s: %s", seed, direct.Why, checktest.TellAll(h))
			}
		}
		require.Greater(t, broken, 200, model)
	}
}

func TestATransactionSeesItsOwnWrites(t *testing.T) {
	for name, txn := range map[string]history.Txn{
		"another than it wrote": {{F: history.Write, Key: 1, Value: 3}, {F: history.Read, Key: 1, Value: 4}},
		"another than it saw":   {{F: history.Read, Key: 1, Value: 3}, {F: history.Read, Key: 1, Value: 4}},
	} {
		h := checktest.Tried(60, func(i int) history.Op {
			return history.Op{F: history.Write, Key: int32(i % 2), Arg: history.Value(i % 5)}
		}, history.Op{F: history.Transact, Arg: 0, Out: 0})
		h.Txns = []history.Txn{txn}
		r := CheckModel(h, verdict.ModelMultiRegister, verdict.Options{}, verdict.Budget{Memory: 1})
		require.Equal(t, verdict.Broken, r.Verdict, "%s: %s", name, r.Reason)
		require.Equal(t, []int{60}, r.Ops)
	}
}
