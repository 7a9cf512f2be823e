package spec

import (
	"math/rand/v2"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func init() {
	for _, model := range []string{checkers.ModelRegister, checkers.ModelCASRegister, checkers.ModelKV} {
		alphabet := registerOutcomes
		if model == checkers.ModelCASRegister {
			alphabet = registerSwaps
		}

		k := registerKind{model + " with moving sessions", checkers.Options{Model: model}, []space{{alphabet, 3, 2, serial}}}
		violated := func(in checkers.Input) bool { return k.sightsOf(in).violated() }
		families = append(families, family{
			name: k.name, options: k.options, small: k.small(k.spaces), random: k.randomMoves, randomSize: decidedSize,
			oracles: map[checkers.Claim]oracle{checkers.ReplacesSeen: violated},
			vacuous: func(_ checkers.Claim, in checkers.Input) bool { return !k.sightsOf(in).tested() },
		})
	}
}

// randomMoves spreads a history over two nodes. Some have session tokens, and most have final states.
func (k registerKind) randomMoves(r *rand.Rand, n int) checkers.Input {
	in := k.random(r, n)
	in.Account = &harness.Account{SessionTokens: r.IntN(3) == 0}

	values := history.List{history.Nil}
	for i := range in.History.Ops {
		o := &in.History.Ops[i]
		o.Node = int16(r.IntN(4) / 3)
		if o.F == history.Write {
			values = append(values, o.Arg)
		}
	}

	final := values[r.IntN(len(values))]
	for range r.IntN(3) {
		if r.IntN(4) == 0 {
			final = values[r.IntN(len(values))]
		}
		state := harness.Replica{Present: final != history.Nil, Value: final}
		in.Replicas = append(in.Replicas, []harness.Replica{state, state})
	}
	return in
}

// sights states replaces-seen.
type sights struct {
	registers
	in checkers.Input
}

func (k registerKind) sightsOf(in checkers.Input) sights {
	g := k.registers(in)
	g.swaps = true
	return sights{g, in}
}

// informs reports whether the node of an operation must know what an earlier one of its session saw.
func (g sights) informs(earlier, op int) bool {
	tokens := g.in.Account != nil && g.in.Account.SessionTokens
	return g.earlierInSession(earlier, op) && g.sameKey(earlier, op) && (tokens || g.ops[earlier].Node == g.ops[op].Node)
}

func (g sights) supersedes(write, old int) bool {
	saw := func(op int) bool {
		observed := slices.Equal(g.sources(op), []int{old}) && (op == write || g.informs(op, write))
		return observed || (op == old && g.acknowledged(op) && g.informs(op, write))
	}
	return g.acknowledged(write) && (old == initialWrite || g.some(saw))
}

// someObservation applies a test to each read and each value on which the replicas agree. The test receives the sources
// of the value, and a function that reports whether a write was superseded for that observer.
func (g sights) someObservation(test func(sources []int, superseded func(old int) bool) bool) bool {
	return g.some(func(op int) bool {
		inSession := func(old int) bool {
			return g.some(func(w int) bool { return g.informs(w, op) && g.supersedes(w, old) })
		}
		anywhere := func(old int) bool {
			return g.some(func(w int) bool { return g.sameKey(w, op) && g.supersedes(w, old) })
		}

		read, final := g.sources(op), g.finalSources(g.ops[op].Key)
		return (len(read) > 0 && test(read, inSession)) || (len(final) > 0 && test(final, anywhere))
	})
}

func (g sights) finalSources(key int32) []int {
	rows := g.in.Replicas
	if len(rows) == 0 || rows[0][key].Value != rows[len(rows)-1][key].Value {
		return nil
	}

	g.ops = append(slices.Clone(g.ops), history.Op{F: history.Read, Key: key, Process: -1, Call: history.Never - 1, Return: history.Never - 1})
	return g.writesOf(rows[0][key].Value, len(g.ops)-1)
}

func (g sights) violated() bool {
	return g.someObservation(func(sources []int, superseded func(int) bool) bool {
		return !slices.ContainsFunc(sources, func(w int) bool { return !superseded(w) })
	})
}

// tested reports whether some observer could have seen a superseded write.
func (g sights) tested() bool {
	return g.someObservation(func(_ []int, superseded func(int) bool) bool { return g.some(superseded) })
}
