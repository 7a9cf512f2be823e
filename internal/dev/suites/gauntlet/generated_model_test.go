//go:build unix

package gauntlet

import (
	"math"
	"slices"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/testdata/faulty"
)

// An access is a step and its result, which is nil if the client got no answer.
type access struct {
	step   faulty.Step
	result *faulty.Result
}

// historiesByKey returns operations whose input is a list of accesses. Each key of a strictly serializable store
// is linearizable, so transactions can be split too.
func historiesByKey(exchanges []*exchange) map[string][]porcupine.Operation {
	histories := map[string][]porcupine.Operation{}
	for _, x := range exchanges {
		if harness.IsDefinite(x.err) {
			continue
		}

		end := x.end
		if x.answer == nil {
			end = math.MaxInt64
		}
		for key, accesses := range x.accessesByKey() {
			histories[key] = append(histories[key], porcupine.Operation{Input: accesses, Call: x.start, Return: end})
		}
	}
	return histories
}

func (x *exchange) accessesByKey() map[string][]access {
	accesses := map[string][]access{}
	for i, step := range x.Steps {
		if x.answer != nil {
			accesses[step.Key] = append(accesses[step.Key], access{step, &x.answer[i]})
		} else if !step.Reads() {
			accesses[step.Key] = append(accesses[step.Key], access{step, nil})
		}
	}
	return accesses
}

// isImpossible reports whether a bounded search proves that the history of a key is not linearizable.
func isImpossible(history []porcupine.Operation) bool {
	budget := 10*len(history) + 100
	model := porcupine.Model{
		Init: func() any { return content{} },
		Step: func(state, input, _ any) (bool, any) {
			budget--
			c := state.(content)
			for _, a := range input.([]access) {
				if budget < 0 || !c.admit(a) {
					return false, state
				}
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
	values   faulty.State
	replaced faulty.State // siblings that may remain until a read has confirmed their removal
	removed  int          // unknown elements that have left a multiset
}

func (c content) equal(d content) bool {
	return slices.Equal(c.values, d.values) && slices.Equal(c.replaced, d.replaced) && c.removed == d.removed
}

// admit applies an access, and reports whether a correct store could have returned its result.
func (c *content) admit(a access) bool {
	switch {
	case a.step.Type == "siblings":
		return c.admitSiblings(a)
	case a.step.Type == "multiset" && a.step.Op == "dequeue":
		return c.admitAnyElement(a.result)
	case a.step.Op == "generate":
		return c.admitAnyNewID(a.result)
	}

	next, want := a.step.Apply(c.values)
	if a.result != nil && a.result.Refused && a.step.Op != "cas" {
		return true // To a client, such a refusal is only an error.
	}
	c.values = next
	return a.result == nil || (a.result.Refused == want.Refused && slices.Equal(a.result.Values, want.Values))
}

func (c *content) admitSiblings(a access) bool {
	if !a.step.Reads() {
		next, _ := a.step.Apply(c.values)
		c.replaced = slices.Concat(c.replaced, c.values.Without(next))
		c.values = next
		return true
	}

	missing := c.values.Without(a.result.Values)
	extra := faulty.State(a.result.Values).Without(c.values)
	returned := extra.Without(c.replaced)
	c.replaced = extra
	return len(missing) == 0 && len(returned) == 0
}

func (c *content) admitAnyElement(r *faulty.Result) bool {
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

func (c *content) admitAnyNewID(r *faulty.Result) bool {
	if r == nil {
		return true
	}

	at, used := slices.BinarySearch(c.values, r.Values[0])
	c.values = slices.Concat(c.values[:at], r.Values, c.values[at:])
	return !used
}

func TestOnlyImpossibleAnswersContradict(t *testing.T) {
	acknowledged := faulty.Answer{{}}
	for name, test := range map[string]struct {
		write      exchange
		impossible bool
	}{
		"acknowledged before the read": {exchange{answer: acknowledged, end: 1}, true},
		"concurrent with the read":     {exchange{answer: acknowledged, end: 4}, false},
		"unanswered":                   {exchange{end: 1}, false},
	} {
		for _, dataType := range []string{"register", "siblings"} {
			test.write.Steps = []faulty.Step{{Type: dataType, Op: "write", Key: "k", Args: []int64{1}}}
			emptyRead := exchange{answer: acknowledged, start: 2, end: 3}
			emptyRead.Steps = []faulty.Step{{Type: dataType, Op: "read", Key: "k"}}

			history := historiesByKey([]*exchange{&test.write, &emptyRead})["k"]
			require.Equal(t, test.impossible, isImpossible(history), "%s: %s", dataType, name)
		}
	}
}
