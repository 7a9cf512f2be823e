package linear

import (
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/cputime"
)

// hard is a history that Porcupine does not finish: 20 busy clients.
func hard(t testing.TB, n int) (*models.Model, []models.Step) {
	h := checktest.Load{Seed: 5, Ops: n, Clients: 20, Info: 0.05}.History()
	m := models.RegisterModel(verdict.ModelRegister, false)
	steps, err := models.Prepare(h, checktest.Whole(h), m, verdict.Options{})
	require.NoError(t, err)
	return m, steps
}

func TestSearchKeepsItsMemoryBudget(t *testing.T) {
	m, steps := hard(t, 5_000)
	for _, limit := range []uint64{16 << 20, 64 << 20} {
		runtime.GC()
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		out := Decide(m, steps, verdict.Options{}, time.Time{}, limit)
		runtime.ReadMemStats(&after)
		require.Equal(t, verdict.Unknown, out.Verdict)
		require.True(t, out.noMemory)
		require.Contains(t, out.Why, "memory budget")
		// Everything the search ever allocated, the collected included,
		// against what was counted.
		got := float64(after.TotalAlloc - before.TotalAlloc)
		require.Less(t, got, 1.6*float64(limit))
		require.Greater(t, got, 0.5*float64(limit), "the budget is not used up: the count is too high")
	}
}

func TestMemoryBudgetRunsOutAtTheSamePlace(t *testing.T) {
	m, steps := hard(t, 2_000)
	used := func() uint64 {
		s := NewSearch(len(steps), 8<<20)
		g := s.Guard(m, m.Initial(verdict.Options{}))
		runGuarded(g, steps)
		require.True(t, s.exhausted.Load())
		return s.used
	}
	first := used()
	for range 3 {
		require.Equal(t, first, used())
	}
}

func TestSearchKeepsItsTimeBudget(t *testing.T) {
	m, steps := hard(t, 5_000)
	took := cputime.Spent(func() {
		out := Decide(m, steps, verdict.Options{}, time.Now().Add(100*time.Millisecond), 4<<30)
		require.Equal(t, verdict.Unknown, out.Verdict)
		require.Equal(t, "the time budget ran out", out.Why)
	})
	require.Less(t, took, 5*time.Second)
	require.Equal(t, verdict.Unknown, Decide(m, steps, verdict.Options{}, time.Now().Add(-time.Second), 0).Verdict)
}

// unsolvable adds to a counter what no method can decide in a sensible time: which of
// many additions of unknown outcome make a sum? (Subset sum is NP-complete. None do:
// all but one are multiples of 3, that one is 1, and the sum is 2 more than one.)
func unsolvable(h *history.History, key int32, from int64) {
	for i := range 60 {
		h.Ops = append(h.Ops, history.Op{F: history.Add, Key: key, Process: int32(1000 + i), Call: from, Return: history.Never,
			Arg: 3 * (1<<(i/2) + history.Value(i)), Out: history.Nil})
	}
	h.Ops = append(h.Ops, history.Op{F: history.Add, Key: key, Process: 2000, Call: from, Return: history.Never, Arg: 1, Out: history.Nil})
	h.Ops = append(h.Ops, history.Op{F: history.Read, Key: key, Call: from + 1, Return: from + 2, Out: 1<<30 + 1<<30%3, Outcome: history.OK})
}

// The budget of a whole check is kept, whatever part of it takes the time.
func TestCheckKeepsItsBudget(t *testing.T) {
	h := &history.History{Keys: []string{"x"}}
	unsolvable(h, 0, 1)
	const limit = 500 * time.Millisecond
	var r verdict.Result
	took := cputime.Spent(func() { r = CheckModel(h, verdict.ModelCounter, verdict.Options{}, verdict.Budget{Time: limit}) })
	require.Equal(t, verdict.Unknown, r.Verdict, r.Reason)
	// Every processor may have been at work for as long as that.
	require.Less(t, took, time.Duration(runtime.NumCPU())*limit*3/2)
	require.Contains(t, r.Reason, "the time budget ran out")
}

func TestHistoryThatDoesNotFitIsUnknown(t *testing.T) {
	m, steps := hard(t, 2_000)
	out := Decide(m, steps, verdict.Options{}, time.Time{}, 1000)
	require.Equal(t, verdict.Unknown, out.Verdict)
	require.Equal(t, "1959 operations exceed the memory budget of 1000 bytes", out.Why)
}

func TestBudgetOnManyKeys(t *testing.T) {
	// The first key is too hard for its share of the memory and for all of it.
	h := &history.History{Keys: []string{"hard", "easy", "wrong"}}
	unsolvable(h, 0, 1)
	add := func(f history.F, key int32, arg, out history.Value) {
		late := h.Ops[len(h.Ops)-1].Call + 10
		h.Ops = append(h.Ops, history.Op{F: f, Key: key, Call: late, Return: late + 5, Arg: arg, Out: out, Outcome: history.OK})
	}
	add(history.Add, 1, 1, history.Nil)
	add(history.Add, 1, 2, history.Nil)
	budget := verdict.Budget{Memory: 4 << 20}
	r := CheckModel(h, verdict.ModelCounter, verdict.Options{}, budget)
	require.Equal(t, verdict.Unknown, r.Verdict, r.Reason)
	require.Equal(t, int32(0), r.Key)
	require.Equal(t, 2, r.Checked)
	require.Regexp(t, "the search exceeded the memory budget of 4 MiB; .*1 of 2 keys were decided and held", r.Reason)
	require.Equal(t, r, CheckModel(h, verdict.ModelCounter, verdict.Options{}, budget))

	swapped := &history.History{Keys: h.Keys, Ops: slices.Clone(h.Ops)}
	for i := range swapped.Ops {
		swapped.Ops[i].Key = 1 - swapped.Ops[i].Key
	}
	require.Equal(t, verdict.Unknown, CheckModel(swapped, verdict.ModelCounter, verdict.Options{}, budget).Verdict, "whichever key it is")

	add(history.Add, 2, 1, history.Nil)
	add(history.Add, 2, 2, history.Nil)
	add(history.Read, 2, history.Nil, 2)
	r = CheckModel(h, verdict.ModelCounter, verdict.Options{}, budget)
	require.Equal(t, verdict.Broken, r.Verdict, "broken is worse than unknown")
	require.Equal(t, int32(2), r.Key)
}

func TestFirstIllegal(t *testing.T) {
	for _, c := range []struct {
		model, history string
		want           int
	}{
		{verdict.ModelCASRegister, "w1@1-2 c1>2@3-4 c1>3@5-6 r3@7-8", 2},
		{verdict.ModelCASRegister, "w1@1-2 c1>2@3? r2@5-6 c2>3@7-8 r2@9-10", 4},
		{verdict.ModelRegister, "w1@1-2 w1@3-4 d@5-6 r1@7-8 r1@9-10", 3},
		{verdict.ModelRegister, "w1@1-2 w1@3-4 d@5-20 r1@7-8 rnil@9-10 r1@11-12", 5},
		{verdict.ModelMutex, "a@1-2 l@3-4 a@5-6 a@7-8 l@9-10", 3},
	} {
		h := checktest.Parse(t, c.history)
		m, err := models.ModelFor(h, verdict.Options{Model: c.model})
		require.NoError(t, err)
		steps, err := models.Prepare(h, checktest.Whole(h), m, verdict.Options{})
		require.NoError(t, err)
		out := ordered(m, steps, m.Initial(verdict.Options{}), time.Time{}, 0)
		require.Equal(t, verdict.Broken, out.Verdict)
		require.True(t, out.exact)
		require.Equal(t, c.want, steps[out.step].Op, c.history)
	}
}

func TestFirstIllegalIsFirst(t *testing.T) {
	r := checktest.Small{Rand: rand.New(rand.NewPCG(9, 1)), MaxOps: 9, CAS: true, Repeat: true}
	found := 0
	for range 5_000 {
		ops := r.History()
		h := &history.History{Ops: ops}
		m := models.RegisterModel(verdict.ModelCASRegister, true)
		steps, err := models.Prepare(h, checktest.Whole(h), m, verdict.Options{})
		require.NoError(t, err)
		if Decide(m, steps, verdict.Options{}, time.Time{}, 0).Verdict != verdict.Broken {
			continue
		}
		found++
		out := ordered(m, steps, m.Initial(verdict.Options{}), time.Time{}, 0)
		require.Equal(t, verdict.Broken, out.Verdict)
		if !out.exact {
			continue
		}
		s := &steps[out.step]
		// What had completed before s can be explained, with s it cannot.
		before, with := checktest.CutAt(ops, func(o *history.Op) bool { return o.Return < s.End }), checktest.CutAt(ops, func(o *history.Op) bool { return o.Return <= s.End })
		require.True(t, checktest.Oracle(before, verdict.Options{}), "%s before operation %d", checktest.Notation(ops), s.Op)
		require.False(t, checktest.Oracle(with, verdict.Options{}), "%s with operation %d", checktest.Notation(ops), s.Op)
	}
	require.Greater(t, found, 500)
}
