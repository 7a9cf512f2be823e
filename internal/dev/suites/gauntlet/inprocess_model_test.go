//go:build unix

package gauntlet

import (
	"math"
	"slices"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/store"
)

// An access is a step and its result, which is nil if the client got no answer.
type access struct {
	step   store.Step
	result *store.Result
}

// historiesByKey returns operations whose input is an access.
func historiesByKey(exchanges []*exchange) map[string][]porcupine.Operation {
	histories := map[string][]porcupine.Operation{}
	for _, x := range exchanges {
		if harness.IsDefinite(x.err) || (x.result == nil && x.step.Reads()) {
			continue
		}

		op := porcupine.Operation{Input: x.access, Call: x.start, Return: x.end}
		if x.result == nil {
			op.Return = math.MaxInt64
		}
		histories[x.step.Key] = append(histories[x.step.Key], op)
	}
	return histories
}

// isImpossible reports whether a bounded search proves that the history of a key is not linearizable.
func isImpossible(history []porcupine.Operation) bool {
	budget := 10*len(history) + 100
	model := porcupine.Model{
		Init: func() any { return content{} },
		Step: func(state, input, _ any) (bool, any) {
			budget--
			c := state.(content)
			if budget < 0 || !c.admit(input.(access)) {
				return false, state
			}
			return true, c
		},
		Equal: func(a, b any) bool { return a.(content).equal(b.(content)) },
	}

	linearizable := porcupine.CheckOperations(model, history)
	return !linearizable && budget >= 0
}

// content is the state of a key in any correct store.
type content struct {
	values  store.State
	removed int // unknown elements that have left a multiset
}

func (c content) equal(d content) bool {
	return slices.Equal(c.values, d.values) && c.removed == d.removed
}

// admit applies an access, and reports whether a correct store could have returned its result.
func (c *content) admit(a access) bool {
	if a.step.Type == "multiset" && a.step.Op == "dequeue" {
		return c.admitAnyElement(a.result)
	}

	next, want := a.step.Apply(c.values)
	if a.result != nil && a.result.Refused && a.step.Op != "cas" {
		return true // To a client, such a refusal is only an error.
	}
	c.values = next
	return a.result == nil || a.result.Equal(want)
}

func (c *content) admitAnyElement(r *store.Result) bool {
	if r == nil {
		c.removed++
		return true
	}
	if len(r.Values) == 0 {
		return len(c.values) <= c.removed
	}

	present := slices.Contains(c.values, r.Values[0])
	c.values = c.values.Without(r.Values)
	return present
}

func TestOnlyImpossibleAnswersContradict(t *testing.T) {
	write := store.Step{Op: "write", Key: "k", Args: store.State{"1"}}
	emptyRead := exchange{access: access{store.Step{Op: "read", Key: "k"}, &store.Result{}}, start: 2, end: 3}

	for name, test := range map[string]struct {
		write      exchange
		impossible bool
	}{
		"acknowledged before the read": {exchange{access: access{write, &store.Result{}}, end: 1}, true},
		"concurrent with the read":     {exchange{access: access{write, &store.Result{}}, end: 4}, false},
		"unanswered":                   {exchange{access: access{write, nil}, end: 1}, false},
	} {
		history := historiesByKey([]*exchange{&test.write, &emptyRead})["k"]
		require.Equal(t, test.impossible, isImpossible(history), name)
	}
}
