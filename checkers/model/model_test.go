package model_test

import (
	"bytes"
	"io"
	"math"
	"math/big"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/model"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange"
)

// inTurn makes calls that follow each other, of inputs and outputs in turn.
func inTurn[T any](values ...T) (calls []call[T, T]) {
	for i := 0; i < len(values); i += 2 {
		calls = append(calls, call[T, T]{values[i], values[i+1], int64(i), int64(i + 1), history.OK})
	}
	return calls
}

// cell is a register: 0 reads it, and any other input is written.
var cell = model.Define(model.Spec[int, int, int]{
	Name: "cell", ReadOnly: func(in int) bool { return in == 0 },
	Apply: func(held, in int) (int, int) {
		if in == 0 {
			return held, held
		}
		return in, 0
	},
})

func TestAStaleReadKeepsItsTwoWrites(t *testing.T) {
	var values []int
	for v := 1; v <= 100; v++ {
		values = append(values, v, 0, 0, v)
	}
	h := record(t, cell, inTurn(append(values, 0, 99, 101, 0)...)...)
	got := judge(h)
	require.Equal(t, []int{196, 198, 200}, got.Minimal)
	require.NoError(t, checkers.Visualize(io.Discard, h, 0, got.Ops, checkers.VisualizeOptions{}))
}

func TestTestedAsksForEachKind(t *testing.T) {
	in := checkers.Input{History: record(t, cell, inTurn(1, 0, 2, 0, 0, 2)...)}
	tested := func(least int, kinds ...string) checkers.Result {
		return checkers.Judge(in, nil, checkers.Budget{}, checkers.JudgeOptions{Tested: checkers.TestedOptions{MinOK: least, MinConcurrent: -1, OpenKinds: kinds}})[0]
	}
	require.Equal(t, checkers.Held, tested(1).Verdict)
	require.Contains(t, tested(2).Reason, "only 1 ok query operation")
	require.Contains(t, tested(1, "clear").Reason, "no clear operation was ok")
}

// revisions remembers all writes, and answers with a revision that it does not check.
func revisions(name string, hint bool) *model.Model[int, int] {
	return model.Define(model.Spec[int, int, int]{Name: name,
		Step: func(sum, in int, out *int) []int {
			if in == 0 && *out != sum {
				return nil
			}
			return []int{sum*1_000_003 + in}
		},
		Hint: func(in int, out *int) (int64, bool) { return int64(*out), hint && in != 0 },
	})
}

var hinted, _ = revisions("hinted", true), revisions("unhinted", false)

// overlapping makes n writes of which about 20 overlap, and a read that only their order explains.
func overlapping(t testing.TB, n int) *history.History {
	r, sum := rand.New(rand.NewPCG(1, 2)), 0
	var calls []call[int, int]
	for i := 1; i <= n; i++ {
		calls, sum = append(calls, call[int, int]{i, i, int64(i + r.IntN(20)), int64(i + 20 + r.IntN(20)), history.OK}), sum*1_000_003+i
	}
	return record(t, hinted, append(calls, call[int, int]{0, sum, int64(n + 50), int64(n + 50), history.OK})...)
}

func TestHintsShortenTheSearch(t *testing.T) {
	h, b := overlapping(t, 500), checkers.Budget{Work: 1000}
	require.Equal(t, checkers.Held, checkers.CheckModel(h, "hinted", checkers.Options{}, b).Verdict)
	require.Equal(t, checkers.Unknown, checkers.CheckModel(h, "unhinted", checkers.Options{}, b).Verdict)
}

func BenchmarkHinted(b *testing.B) {
	h := overlapping(b, 100_000)
	b.ReportAllocs()
	for b.Loop() {
		require.Equal(b, checkers.Held, judge(h).Verdict)
	}
}

type listSpec = model.Spec[[]int, int, int]

// flawed defines a model that accepts everything, but for a flaw.
func flawed(name string, flaw func(*listSpec)) string {
	s := listSpec{Name: name, Init: func() []int { return []int{0} }, Apply: func(l []int, in int) ([]int, int) { return append(slices.Clip(l), in), 0 }}
	flaw(&s)
	return model.Define(s).Name()
}

var flaws = map[string]string{
	flawed("in-apply", func(s *listSpec) { s.Apply = func(l []int, _ int) ([]int, int) { return l, l[7] } }):      "failed at update(1) → 0: runtime error: index out of range",
	flawed("in-place", func(s *listSpec) { s.Apply = func(l []int, _ int) ([]int, int) { l[0]++; return l, 0 } }): "modified in place",
	flawed("in-query", func(s *listSpec) { s.ReadOnly = func(int) bool { return true } }):                         "ReadOnly operation changed the state",
	flawed("in-init", func(s *listSpec) { s.Init = func() []int { panic("oh") } }):                                "initial state: oh",
	flawed("in-hash", func(s *listSpec) { s.Hash = func([]int) uint64 { panic("oh") } }):                          ": oh",
	flawed("in-equal", func(s *listSpec) { s.Equal = func(_, _ []int) bool { panic("oh") } }):                     "compare states: oh",
	flawed("in-partition", func(s *listSpec) { s.Partition = func(int) string { panic("oh") } }):                  "partition operations: oh",
	flawed("in-hint", func(s *listSpec) { s.Hint = func(int, *int) (int64, bool) { panic("oh") } }):               ": oh",

	model.Define(model.FromPorcupine[int]("in-parts", porcupine.Model{Partition: func([]porcupine.Operation) [][]porcupine.Operation { return nil }}, 0)).Name(): "exactly one part",
	echo.Name(): "input: 1 is not a valid model_test.anything",
}

func TestAFlawedModelDecidesNothing(t *testing.T) {
	h := record(t, cell, inTurn(1, 0, 2, 0)...)
	for name, why := range flaws {
		got := checkers.CheckModel(h, name, checkers.Options{}, checkers.Budget{})
		require.Equal(t, checkers.Unknown, got.Verdict, name)
		require.Contains(t, got.Reason, why)
		_, err := checkers.Witness(h, checkers.Linearizable, checkers.Options{Model: name}, checkers.Budget{})
		require.ErrorContains(t, err, why)
	}
	h.Model = "elsewhere"
	require.Contains(t, judge(h).Reason, "this program does not define")
}

type anything struct {
	hidden []*input
	Tagged map[int][]string `json:"t,omitempty"`
	when   time.Time
	Big    *big.Int
	Max    uint64
	Real   float64
	Bytes  []byte
	Yes    bool
	Any    any
}

var echo = model.Define(model.Spec[struct{}, anything, anything]{Name: "echo",
	Apply:    func(s struct{}, in anything) (struct{}, anything) { return s, in },
	Kind:     func(anything) string { return "Say again" },
	ReadOnly: func(in anything) bool { return in.Yes },
	Describe: func(anything, *anything) string { panic("no words") },
})

func TestValuesSurviveEveryFormat(t *testing.T) {
	v := anything{[]*input{{1, 2, 3}, nil}, map[int][]string{1: {":ü\n\"<", ""}}, time.Now(), new(big.Int).Lsh(big.NewInt(1), 100), math.MaxUint64, 1e-9, []byte{255}, true, "text"}
	other := v
	other.hidden = []*input{{1, 2, 4}, nil}
	calls := inTurn(v, v, anything{}, v, v, other)
	calls[1].outcome = history.Info
	h := record(t, echo, calls...)
	for _, format := range []exchange.Format{exchange.Assay, exchange.JSONL, exchange.EDN} {
		var file bytes.Buffer
		require.NoError(t, exchange.Export(&file, h, format))
		back, err := exchange.Import(&file, "file")
		require.NoError(t, err)
		require.Equal(t, history.Query, back.Ops[0].F)
		require.Equal(t, h.Texts[h.Ops[0].Arg], back.Texts[back.Ops[0].Arg])
		got := judge(back)
		require.Equal(t, []int{2}, got.Minimal, got.Reason)
		require.Contains(t, got.Reason, `Say again({"hidden":[{"automaton":1`)
	}
}

func TestWhatWouldBeLostIsRefused(t *testing.T) {
	for _, v := range []anything{{Any: 1}, {Any: input{}}, {Any: "\xff"}, {Real: math.NaN()}} {
		require.Panics(t, func() { echo.Op(v) }, "%v", v)
	}
}

func TestDefineRefuses(t *testing.T) {
	for _, name := range []string{"", "cell"} {
		require.Panics(t, func() { flawed(name, func(*listSpec) {}) })
	}
	require.Panics(t, func() { model.Define(listSpec{Name: "no-step"}) })
}

func TestOutputsDifferInAnyPart(t *testing.T) {
	for _, pair := range [][2]anything{
		{{Yes: true}, {}},
		{{Real: 0.25}, {Real: 0.5}},
		{{Max: 1}, {Max: 2}},
		{{Any: ""}, {}},
		{{Big: big.NewInt(1)}, {Big: big.NewInt(2)}},
		{{Tagged: map[int][]string{1: {"a"}}}, {Tagged: map[int][]string{2: {"a"}}}},
		{{Tagged: map[int][]string{1: {"a", "b"}}}, {Tagged: map[int][]string{1: {"ab", ""}}}},
	} {
		h := record(t, echo, inTurn(pair[:]...)...)
		require.Equal(t, checkers.Broken, judge(h).Verdict, h.Texts)
	}
}

func TestFieldsOfAnotherModelDecideNothing(t *testing.T) {
	h := record(t, echo, inTurn(anything{}, anything{})...)
	h.Texts[h.Ops[0].Out] = `{"Seat":1}`
	require.Equal(t, checkers.Unknown, judge(h).Verdict)
}

// certain is a register that returns what it held, and knows no unknown outcome.
var certain = model.Define(model.FromPorcupine[int]("certain", porcupine.Model{
	Init: func() any { return 0 },
	Step: func(held, in, out any) (bool, any) { return out == held, in },
}, -1))

func TestARefusedUnknownOutcomeAccusesNobody(t *testing.T) {
	calls := inTurn(1, 0, 2, 1)
	calls[0].outcome = history.Info
	require.Equal(t, checkers.Unknown, judge(record(t, certain, calls...)).Verdict)
}
