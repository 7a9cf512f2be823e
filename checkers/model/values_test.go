package model_test

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/model"
	"github.com/assay-chaos/assay/harness/history/exchange"
)

// function defines a model without a state.
func function[I, O any](name string, f func(I) O) string {
	return model.Define(model.Spec[int, I, O]{Name: name, Apply: func(_ int, in I) (int, O) { return 0, f(in) }}).Name()
}

func identity[T any](v T) T { return v }

// still defines a model whose state is only looked at.
func still(name string, state any) string {
	return model.Define(model.Spec[any, int, int]{Name: name, Init: func() any { return state },
		ReadOnly: func(int) bool { return true }, Apply: func(s any, in int) (any, int) { return s, in }}).Name()
}

// dated has the MarshalJSON of its time, which knows nothing of N.
type dated struct {
	time.Time
	N int
}

func ring() any {
	l := []any{nil}
	l[0] = l
	return l
}

var oddValues = []struct {
	model, in, out string
	want           checkers.Verdict
	says           string
}{
	{function("unexported", identity[input]), `{}`, `{}`, checkers.Unknown, "lacks the field automaton"},
	{"unexported", `{"symbol":1,"part":2,"Automaton":0}`, `{"automaton":0,"part":2,"symbol":1}`, checkers.Held, ""},
	{function("nested", identity[struct{ L []*input }]), `{"l":[{}]}`, `{"L":[{}]}`, checkers.Unknown, "lacks the field"},
	{function("array", identity[map[string][1]int]), `{"a":[1,2]}`, `{"a":[1,3]}`, checkers.Unknown, "2 elements"},
	{function("rounded", identity[any]), `[9007199254740992]`, `[9007199254740993]`, checkers.Unknown, "rounded"},
	{"rounded", `{"b":0.1,"a":1}`, `{"a":1,"b":0.1}`, checkers.Held, ""},
	{function("boxed", func(n int) any { return n }), `1`, `1`, checkers.Unknown, "does not survive a round trip"},
	{"boxed", `1`, `2`, checkers.Broken, ""},
	{function("negated", func(x float64) float64 { return -x }), `0`, `0`, checkers.Held, ""},
	{function("dated", func(n int) dated { return dated{N: n} }), `1`, `"0001-01-01T00:00:00Z"`, checkers.Unknown, "does not survive a round trip"},
	{function("used-up", func(l []int) int { l[0]--; return 0 }), `[1]`, `0`, checkers.Unknown, "input or output was modified"},
	{still("nan", math.NaN()), `1`, `1`, checkers.Held, ""},
	{still("with-func", struct{ f func() any }{ring}), `1`, `1`, checkers.Unknown, "changed the state"},
	{still("ring", ring()), `1`, `1`, checkers.Held, ""},
}

func TestOddValuesAreJudgedRightlyOrNotAtAll(t *testing.T) {
	for _, c := range oddValues {
		file := fmt.Sprintf(`{"Input":%s,"Output":%s,"Call":0,"Return":1}`, c.in, c.out)
		h, err := exchange.Importer{Model: c.model}.Import(strings.NewReader(file), "file")
		require.NoError(t, err)
		if got := judge(h); assert.Equal(t, c.want.String(), got.Verdict.String(), "%s of %s: %s", c.model, file, got.Reason) {
			assert.Contains(t, got.Reason, c.says)
		}
	}
}
