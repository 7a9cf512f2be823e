package spec

import (
	"math/rand/v2"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func init() {
	for _, model := range []string{checkers.ModelCounter, checkers.ModelGCounter, checkers.ModelPNCounter} {
		deltas := history.List{2, -1, 3, 5}
		if model == checkers.ModelGCounter {
			deltas[1] = 1
		}
		reads := datatypeQueries(history.Read, history.Nil, 1, 2)
		oracles := map[checkers.Claim]oracle{
			checkers.Counted: counterWrongRead(false), checkers.EventuallyCounted: counterWrongRead(true),
			checkers.ReadYourWrites: counterMissesOwnAdditions, checkers.MonotonicReads: counterGoesBack,
		}
		eventual := model != checkers.ModelCounter
		if eventual {
			delete(oracles, checkers.Counted)
			for _, read := range reads[1:] {
				read.SetFinal()
				reads = append(reads, read)
			}
		}
		adds := datatypeOutcomes(datatypeUpdate(history.Add, deltas[0]), datatypeUpdate(history.Add, deltas[1]))
		datatype{
			name: model, options: checkers.Options{Model: model},
			alphabet: append(adds, reads...), endings: counterStates(history.Nil, 1, 2, 3),
			object: func() datatypeObject { return &counterObject{deltas: deltas, eventual: eventual} },
		}.register(oracles, counterLostWrite)
	}

	// A run has its final reads beside the history.
	ended := families[len(families)-1]
	ended.name = "counter of a run"
	ended.oracles = map[checkers.Claim]oracle{checkers.EventuallyCounted: counterWrongEnding}
	ended.vacuous = func(_ checkers.Claim, in checkers.Input) bool {
		return len(datatypeOps(in, history.OK, history.Add)) == 0
	}
	families = append(families, ended)
}

func counterWrongEnding(in checkers.Input) bool {
	ops := append(slices.Clone(in.History.Ops), history.Op{Call: history.Never - 1})
	noSum := func(read int) bool {
		return !slices.Contains(counterSums(ops, read, true), counterValue(ops[read].Out))
	}
	return !slices.Contains(counterSums(ops, len(ops)-1, false), counterValue(in.FinalReads[0][0].Value)) ||
		slices.ContainsFunc(datatypeOps(in, history.OK, history.Read), noSum)
}

// counterFallsShort reports whether a read is nearer to the initial value than a known value, whichever additions
// other than the known ones it includes.
func counterFallsShort(in checkers.Input, read int, known history.Value, knownAdds []int) bool {
	ops := slices.Clone(in.History.Ops)
	for _, add := range knownAdds {
		ops[add].Outcome = history.Fail
	}

	others, value := counterSums(ops, read, true), counterValue(ops[read].Out)
	return (known > 0 && value < known+slices.Min(others)) || (known < 0 && value > known+slices.Max(others))
}

func counterMissesOwnAdditions(in checkers.Input) bool {
	ops := in.History.Ops
	return slices.ContainsFunc(datatypeOps(in, history.OK, history.Read), func(read int) bool {
		own := datatypeFilter(datatypeOps(in, history.OK, history.Add), func(add int) bool { return ownEarlier(ops, add, read) })
		sum := history.Value(0)
		for _, add := range own {
			sum += ops[add].Arg
		}
		return counterFallsShort(in, read, sum, own) || counterNeedsOtherSum(in, read, sum, own)
	})
}

// counterNeedsOtherSum reports whether a read is a sum of additions, but none that includes the session's own.
func counterNeedsOtherSum(in checkers.Input, read int, ownSum history.Value, own []int) bool {
	ops := slices.Clone(in.History.Ops)
	value := counterValue(ops[read].Out)
	isSum := slices.Contains(counterSums(ops, read, true), value)

	for _, add := range own {
		ops[add].Outcome = history.Fail
	}
	return isSum && !slices.Contains(counterSums(ops, read, true), value-ownSum)
}

func counterGoesBack(in checkers.Input) bool {
	ops, reads := in.History.Ops, datatypeOps(in, history.OK, history.Read)
	return slices.ContainsFunc(reads, func(read int) bool {
		return slices.ContainsFunc(reads, func(earlier int) bool {
			return ownEarlier(ops, earlier, read) && counterFallsShort(in, read, counterValue(ops[earlier].Out), nil)
		})
	})
}

// counterSessionsUntested reports whether each read could have returned the initial value, or have included a
// negative addition.
func counterSessionsUntested(in checkers.Input, violated oracle) bool {
	h := *in.History
	for _, read := range datatypeOps(in, history.OK, history.Read) {
		h.Ops = slices.Clone(in.History.Ops)
		h.Ops[read].Out = history.Nil

		sums := counterSums(h.Ops, read, true)
		if slices.Min(sums) == 0 && violated(checkers.Input{History: &h}) {
			return false
		}
	}
	return true
}

func counterStates(values ...history.Value) (states []harness.Replica) {
	for _, v := range values {
		states = append(states, harness.Replica{Present: v != history.Nil, Value: v})
	}
	return states
}

type counterObject struct {
	deltas   history.List
	eventual bool
	sum      history.Value
}

func (c *counterObject) choose(r *rand.Rand, _ history.Value) history.Op {
	if r.IntN(2) == 0 {
		return datatypeUpdate(history.Add, c.deltas[r.IntN(len(c.deltas))])
	}
	read := datatypeUpdate(history.Read, 0)
	if c.eventual && r.IntN(3) == 0 {
		read.SetFinal()
	}
	return read
}

func (c *counterObject) apply(o *history.Op) history.List {
	if o.F == history.Add {
		c.sum += o.Arg
	} else {
		o.Out = c.sum
	}
	return nil
}

func (c *counterObject) final() harness.Replica { return counterStates(c.sum)[0] }

// counterSums returns the values that a read may return. Unless it may lag, it includes all earlier additions.
func counterSums(ops []history.Op, read int, mayLag bool) history.List {
	sums := history.List{0}
	for add, o := range ops {
		if o.F != history.Add || o.Outcome == history.Fail || precedes(ops, read, add) {
			continue
		}
		for i, sum := range sums {
			sums[i] += o.Arg
			if mayLag || !precedes(ops, add, read) {
				sums = append(sums, sum)
			}
		}
	}
	return sums
}

func counterValue(v history.Value) history.Value {
	if v == history.Nil {
		return 0
	}
	return v
}

func counterWrongRead(eventual bool) oracle {
	return func(in checkers.Input) bool {
		ops := in.History.Ops
		return slices.ContainsFunc(datatypeOps(in, history.OK, history.Read), func(read int) bool {
			return !slices.Contains(counterSums(ops, read, eventual && !ops[read].Final()), counterValue(ops[read].Out))
		})
	}
}

// counterLostWrite: the final value is no possible sum, and omitting an addition moves some sum towards it.
func counterLostWrite(in checkers.Input) bool {
	ops := append(slices.Clone(in.History.Ops), history.Op{Call: history.Never - 1})
	sums, final := counterSums(ops, len(ops)-1, false), counterValue(in.FinalReads[0][0].Value)
	explains := func(add int) bool {
		return slices.ContainsFunc(sums, func(sum history.Value) bool { return (sum-final)*ops[add].Arg > 0 })
	}
	return !slices.Contains(sums, final) && slices.ContainsFunc(datatypeOps(in, history.OK, history.Add), explains)
}
