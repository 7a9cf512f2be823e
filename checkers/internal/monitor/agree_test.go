package monitor

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// structure is a monitor under test, with a source of histories.
type structure struct {
	opts verdict.Options
	// variant names histories beside the usual ones. They are a tenth as many, and all short.
	variant string
	start   func(*rand.Rand, *history.History) server
	// alter, if set, makes an operation wrong in a way of this structure's own.
	alter func(*rand.Rand, *history.History, *history.Op)
	// undecided is the share of short histories that may be left to the search.
	undecided float64
	// noWitness says that the monitor tells no order.
	noWitness bool
}

var structures = []structure{
	containerOf(verdict.ModelQueue, 0),
	containerOf(verdict.ModelStack, 0.0001),
	containerOf(verdict.ModelPriorityQueue, 0.0001),
	containerOf(verdict.ModelMultiset, 0),
	repeating(verdict.ModelQueue),
	repeating(verdict.ModelStack),
	repeating(verdict.ModelPriorityQueue),
	repeating(verdict.ModelMultiset),
	gappedLog,
	uniqueIDs,
	semaphoreOf(2, ""),
	semaphoreOf(1, "of one permit"),
	maxRegisterFrom(history.Nil, ""),
	maxRegisterFrom(1, "from 1"),
}

func (s structure) name() string { return strings.TrimSpace(s.opts.Model + " " + s.variant) }

func (s structure) input(h *history.History) Input {
	return Input{History: h, View: checktest.Whole(h), Options: s.opts, Witness: true}
}

// listing prints the operations of a failing test.
type listing Input

func (l listing) String() string {
	var b strings.Builder
	for i := range min(l.Len(), 200) {
		fmt.Fprintf(&b, "\n%d: %s", l.Index(i), Input(l).describe(int32(i)))
	}
	return b.String()
}

// oracle judges by the sequential model alone.
type oracle struct {
	model   *models.Model
	steps   []models.Step
	initial any
	tried   map[uint64][]any // states, by the set of steps that led there
}

func newOracle(t testing.TB, in Input) oracle {
	m, err := models.ModelFor(in.History, in.Options)
	if err == nil {
		o := oracle{model: m, initial: m.Initial(in.Options), tried: make(map[uint64][]any)}
		if o.steps, err = models.Prepare(in.History, in.View, m, in.Options); err == nil {
			return o
		}
	}
	t.Fatal(err, listing(in))
	return oracle{}
}

// verdict tries every order of at most 64 steps.
func (o oracle) verdict() verdict.Verdict { return checktest.VerdictOf(o.continues(0, o.initial)) }

func (o oracle) continues(done uint64, state any) bool {
	end := history.Never
	for i := range o.steps {
		if done>>i&1 == 0 {
			end = min(end, o.steps[i].End)
		}
	}
	if end == history.Never {
		return true
	}
	if slices.ContainsFunc(o.tried[done], func(s any) bool { return o.model.Equal(s, state) }) {
		return false
	}
	for i := range o.steps {
		if s := &o.steps[i]; done>>i&1 == 0 && s.Call <= end {
			if ok, next := o.model.Apply(state, s); ok && o.continues(done|1<<i, next) {
				return true
			}
		}
	}
	o.tried[done] = append(o.tried[done], state)
	return false
}

// accepts reports whether an order is a linearization.
func (o oracle) accepts(order []int) bool {
	state, now, done := o.initial, int64(view.Beginning), make([]bool, len(o.steps))
	for _, op := range order {
		i, ok := slices.BinarySearchFunc(o.steps, op, func(s models.Step, op int) int { return cmp.Compare(s.Op, op) })
		if !ok || done[i] || o.steps[i].End < now {
			return false
		}
		if ok, state = o.model.Apply(state, &o.steps[i]); !ok {
			return false
		}
		done[i], now = true, max(now, o.steps[i].Call)
	}
	for i := range o.steps {
		if o.steps[i].Known && !done[i] {
			return false
		}
	}
	return true
}

// closedPart returns a closed part that has the given operations.
func closedPart(in Input, ops []int) Input {
	needs, part := monitors[in.Options.Model].Needs(in), []int32{}
	for _, op := range ops {
		part = append(part, int32(op))
	}
	for size := 0; size < len(part); {
		grown := slices.Clone(part)
		for _, op := range part {
			grown = append(grown, needs(op, part)...)
		}
		slices.Sort(grown)
		size, part = len(part), slices.Compact(grown)
	}
	in.Idx = part
	return in
}

// certified returns a monitor's ruling, after checking its witness or its proof.
func (s structure) certified(t testing.TB, in Input, o oracle) Ruling {
	decide := monitors[s.opts.Model].Decide
	r := decide(in)
	switch {
	case r.Verdict == verdict.Held && !s.noWitness && !o.accepts(r.Order):
		t.Fatalf("%v is no linearization of%s", r.Order, listing(in))
	case r.Verdict == verdict.Broken && decide(closedPart(in, r.Proof)).Verdict == verdict.Held:
		t.Fatalf("%v (%s) proves nothing of%s", r.Proof, r.Why, listing(in))
	}
	return r
}

// agree compares a monitor with the oracle on one short history.
func (s structure) agree(t testing.TB, r *rand.Rand) verdict.Verdict {
	h := load{ops: 4 + r.IntN(7), overlap: 1 + r.IntN(3), unknown: 0.12 * float64(r.IntN(4)), dropped: 0.2}.history(s, r)
	for range r.IntN(5) {
		s.spoil(r, h)
	}
	in := s.input(h)
	o := newOracle(t, in)
	got := s.certified(t, in, o)
	want := verdict.Held // an order that the oracle has accepted spares it the search
	if got.Verdict != verdict.Held || s.noWitness {
		want = o.verdict()
	}
	if got.Verdict != want && got.Verdict != verdict.Unknown {
		t.Fatalf("the oracle says %s, the monitor %s (%s) of%s", want, got.Verdict, got.Why, listing(in))
	}
	if got.Verdict == verdict.Unknown && WithSearch(in) != want {
		t.Fatalf("the oracle says %s, the search does not, of%s", want, listing(in))
	}
	if want == verdict.Held && r.IntN(8) == 0 {
		if part := closedPart(in, view.Sorted(r.Perm(in.Len())[:in.Len()/2]...)); newOracle(t, part).verdict() != want {
			t.Fatalf("the closed part %v is broken, unlike%s", part.Idx, listing(in))
		}
	}
	return got.Verdict
}

func TestDecisionsAgreeWithTheOracle(t *testing.T) {
	for _, s := range structures {
		t.Run(s.name(), func(t *testing.T) {
			n, r := checktest.Share(100, checktest.Small{})
			if s.variant != "" {
				n /= 10
			}
			seen := map[verdict.Verdict]int{}
			for range n {
				seen[s.agree(t, r.Rand)]++
			}
			t.Log(seen)
			require.Greater(t, seen[verdict.Held], n/10)
			require.Greater(t, seen[verdict.Broken], n/10)
			require.LessOrEqual(t, float64(seen[verdict.Unknown]), s.undecided*float64(n))
		})
	}
}

// Histories too long for the oracle are right by construction, and no unknown operation is
// to spare in half of them. Once spoiled, they are checked by their witness or their proof.
func TestDecisionsAgreeOnLongHistories(t *testing.T) {
	for _, s := range structures {
		if s.variant != "" {
			continue
		}
		t.Run(s.name(), func(t *testing.T) {
			n, r := checktest.Share(1, checktest.Small{})
			undecided := 0
			for range n / 2 {
				h := load{ops: 20 + r.IntN(300), overlap: 1 + r.IntN(12), unknown: 0.3 * r.Float64(), dropped: 0.3 * float64(r.IntN(2))}.history(s, r.Rand)
				in := s.input(h)
				right := s.certified(t, in, newOracle(t, in))
				require.NotEqual(t, verdict.Broken, right.Verdict, "%s%s", right.Why, listing(in))
				s.spoil(r.Rand, h)
				spoiled := s.certified(t, in, newOracle(t, in))
				undecided += models.Truth(right.Verdict == verdict.Unknown) + models.Truth(spoiled.Verdict == verdict.Unknown)
			}
			t.Logf("%d of %d are left to the search", undecided, n)
			require.LessOrEqual(t, float64(undecided), 100*s.undecided*float64(n))
		})
	}
}

func TestEveryMonitorIsCompared(t *testing.T) {
	for model := range monitors {
		require.True(t, slices.ContainsFunc(structures, func(s structure) bool { return s.name() == model }), model)
	}
}

func FuzzMonitorsAgainstOracle(f *testing.F) {
	f.Add(uint64(1), uint64(1))
	f.Fuzz(func(t *testing.T, seed, stream uint64) {
		for _, s := range structures {
			s.agree(t, rand.New(rand.NewPCG(seed, stream)))
		}
	})
}
