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

// ordered decides whether steps can be ordered. A zero deadline and a zero limit
// mean none.
func ordered(m *models.Model, steps []models.Step, initial any, deadline time.Time, limit uint64) outcome {
	return orderedWithin(m, steps, initial, deadline, limit, firstEffort)
}

func orderedWithin(m *models.Model, steps []models.Step, initial any, deadline time.Time, limit uint64, e effort) outcome {
	return (&allowance{deadline: deadline, memory: limit}).order(m, steps, initial, e)
}

// The search and Porcupine agree on the other models.
func TestSearchAgreesOnOtherModels(t *testing.T) {
	r := checktest.Small{Rand: rand.New(rand.NewPCG(41, 1)), MaxOps: 8, Repeat: true}
	for _, name := range []string{verdict.ModelKV, verdict.ModelMutex, verdict.ModelMultiRegister} {
		seen := map[verdict.Verdict]int{}
		for range 4_000 {
			h := &history.History{Ops: r.History(), Texts: []string{"", "a", "b", "aa", "ab", "ba"}, Keys: []string{"x"}}
			for i := range h.Ops {
				o := &h.Ops[i]
				switch {
				case name == verdict.ModelMutex:
					o.F = []history.F{history.Acquire, history.Release}[r.IntN(2)]
				case name == verdict.ModelMultiRegister:
				case o.F == history.Write:
					o.F = []history.F{history.Write, history.Append, history.Append, history.Delete}[r.IntN(4)]
					o.Arg = history.Value(1 + r.IntN(2))
				case o.Outcome == history.OK:
					o.Out = history.Value(r.IntN(6))
				}
			}
			m, err := models.ModelFor(h, verdict.Options{Model: name})
			require.NoError(t, err)
			steps, err := models.Prepare(h, checktest.Whole(h), m, verdict.Options{})
			require.NoError(t, err)
			want := Decide(m, steps, verdict.Options{}, time.Time{}, 0).Verdict
			for _, how := range [][2]bool{{false, false}, {false, true}, {true, false}, {true, true}} {
				require.Equal(t, want, bySweep(t, h, m, verdict.Options{}, how[0], how[1]), "%s (plain, narrow: %v): %s", name, how, checktest.Notation(h.Ops))
			}
			if m.Registers {
				r := byNecessary(t, h, m, verdict.Options{})
				require.False(t, want == verdict.Held && r.Verdict == verdict.Broken, "%s: %s", r.Why, checktest.Notation(h.Ops))
			}
			seen[want]++
		}
		require.Greater(t, seen[verdict.Held], 200, name)
		require.Greater(t, seen[verdict.Broken], 200, name)
	}
}

// The search takes memory for what is open, Porcupine for the square of the history.
func TestSearchSavesTheSquare(t *testing.T) {
	h := checktest.Repeated(checktest.Load{Seed: 8, Ops: 50_000, Clients: 3}.History(), 7)
	budget := verdict.Budget{Memory: 64 << 20}
	r := CheckModel(h, verdict.ModelRegister, verdict.Options{}, budget)
	require.Equal(t, verdict.Held, r.Verdict, r.Reason)
	m := models.RegisterModel(verdict.ModelRegister, false)
	steps, err := models.Prepare(h, checktest.Whole(h), m, verdict.Options{})
	require.NoError(t, err)
	require.Equal(t, verdict.Unknown, Decide(m, steps, verdict.Options{}, time.Time{}, budget.Memory).Verdict, "it does not fit Porcupine")
}

// What is too hard leaves what was established before it.
func TestUnknownTellsWhatWasEstablished(t *testing.T) {
	h := &history.History{Keys: []string{"x"}}
	for i := range int64(100) {
		h.Ops = append(h.Ops, history.Op{F: history.Add, Arg: history.Value(3 * (1 + i%2)), Call: 10 * i, Return: 10*i + 5, Out: history.Nil, Outcome: history.OK})
	}
	unsolvable(h, 0, 1e9)
	r := CheckModel(h, verdict.ModelCounter, verdict.Options{}, verdict.Budget{Memory: 4 << 20})
	require.Equal(t, verdict.Unknown, r.Verdict, r.Reason)
	require.Contains(t, r.Reason, "up to 1.000000 s, of 162 operations")
}
