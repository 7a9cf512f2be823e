package spec

import (
	"math/rand/v2"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// All operations of these families go to one node of a store with session tokens. Package sets tests sessions that move,
// restarts and partitions.
func init() {
	lists := []history.List{{}, {1}, {2}, {1, 2}}
	remove := datatypeUpdate(history.Remove, 1)
	d := datatype{
		name: "set with removes", options: checkers.Options{Model: checkers.ModelSet},
		alphabet: slices.Concat(
			datatypeOutcomes(datatypeUpdate(history.Add, 1), remove, datatypeOutcome(remove, history.Info)),
			datatypeQueries(history.ReadAll, history.Nil, 1),
		),
		lists: lists, endings: datatypeStates(lists[:2]...),
		suffix:  []history.Op{datatypeOutcome(remove, history.Fail)},
		account: &harness.Account{SessionTokens: true},
		object:  func() datatypeObject { return &shrinkingSet{} },
	}
	d.register(map[checkers.Claim]oracle{
		checkers.Linearizable:     func(in checkers.Input) bool { return !setHasOrder(in, nil, &shrinkingSet{}) },
		checkers.NoPhantoms:       elementPhantom,
		checkers.ReadYourWrites:   setRules{ownUpdates: true}.misses(ownEarlier),
		checkers.BoundedStaleness: setRules{realTime: longBefore}.misses(longBefore),
		checkers.FreshReads: func(in checkers.Input) bool {
			return setRules{ownUpdates: true, nodes: true, realTime: precedes}.misses(precedes)(in) || elementPhantom(in)
		},
		checkers.MonotonicReads:  setRegresses,
		checkers.NoResurrections: setRules{ownUpdates: true, nodes: true}.resurrects,
	}, setRules{ownUpdates: true}.losesUpdate)

	// Conflicts excuse many results, so a history may lack evidence although a different result would break a claim.
	added := families[len(families)-2:]
	for i := range added {
		added[i].vacuous = func(checkers.Claim, checkers.Input) bool { return true }
	}
	added[0].random = withWrongLastRead(added[0].random)
	added[0].randomSize = decidedSize
	added[1].oracles[checkers.AddWins] = setDropsAdd
}

// shrinkingSet is a sequential set.
type shrinkingSet struct{ all history.List }

func (s *shrinkingSet) choose(r *rand.Rand, v history.Value) history.Op {
	if r.IntN(5) > 0 {
		v = 1
	}
	change := history.Add
	if slices.Contains(s.all, v) {
		change = history.Remove
	}
	fs := []history.F{history.Add, history.Remove, change, change, change}
	if r.IntN(2) == 0 {
		return datatypeUpdate(fs[r.IntN(len(fs))], v)
	}
	return datatypeUpdate(history.ReadAll, 0)
}

// withWrongLastRead toggles the element 1 in the last read of every other history, because a resurrection needs more
// operations in a certain order than the usual faults produce.
func withWrongLastRead(random func(*rand.Rand, int) checkers.Input) func(*rand.Rand, int) checkers.Input {
	return func(r *rand.Rand, n int) checkers.Input {
		in := random(r, n)
		lists := in.History.Lists
		if last := len(lists) - 1; last >= 0 && r.IntN(2) == 0 {
			toggle := datatypeUpdate(history.Add, 1)
			if slices.Contains(lists[last], 1) {
				toggle.F = history.Remove
			}
			lists[last] = (&shrinkingSet{lists[last]}).apply(&toggle)
		}
		return in
	}
}

func (s *shrinkingSet) apply(o *history.Op) history.List {
	if o.F != history.ReadAll {
		s.all = datatypeFilter(s.all, func(v history.Value) bool { return v != o.Arg })
	}
	if o.F == history.Add {
		s.all = append(s.all, o.Arg)
		slices.Sort(s.all)
	}
	return s.all
}

func (s *shrinkingSet) final() harness.Replica { return datatypeStates(s.all)[0] }

// setHasOrder reports whether the operations that are not done can follow those that are, in some order.
func setHasOrder(in checkers.Input, done []int, s *shrinkingSet) bool {
	ops := in.History.Ops
	open := func(op int) bool { return !slices.Contains(done, op) }
	required := datatypeFilter(datatypeOps(in, history.OK, history.Add, history.Remove, history.ReadAll), open)
	optional := datatypeFilter(datatypeOps(in, history.Info, history.Add, history.Remove), open)

	return len(required) == 0 || slices.ContainsFunc(slices.Concat(required, optional), func(op int) bool {
		if slices.ContainsFunc(required, func(other int) bool { return precedes(ops, other, op) }) {
			return false
		}
		next := *s
		state := next.apply(&ops[op])
		legal := ops[op].F != history.ReadAll || slices.Equal(state, datatypeOutput(in, op))
		return legal && setHasOrder(in, append(slices.Clone(done), op), &next)
	})
}

// atEnd stands for a read that follows all operations.
const atEnd = -1

// setUpdates returns the adds or the removes of an element that a read may have observed.
func setUpdates(in checkers.Input, f history.F, v history.Value, read int) (updates []int) {
	for i, o := range in.History.Ops {
		if o.F == f && o.Arg == v && o.Outcome != history.Fail && (read == atEnd || !precedes(in.History.Ops, read, i)) {
			updates = append(updates, i)
		}
	}
	return updates
}

// setAcknowledged returns the acknowledged adds or removes of an element that satisfy a condition.
func setAcknowledged(in checkers.Input, f history.F, v history.Value, keep func(op int) bool) []int {
	return datatypeFilter(datatypeOps(in, history.OK, f), func(op int) bool { return in.History.Ops[op].Arg == v && keep(op) })
}

func setElements(in checkers.Input) (all history.List) {
	for _, o := range in.History.Ops {
		if o.F != history.ReadAll && o.Outcome != history.Fail && !slices.Contains(all, o.Arg) {
			all = append(all, o.Arg)
		}
	}
	return all
}

func every(ops []int, holds func(op int) bool) bool {
	return len(datatypeFilter(ops, holds)) == len(ops)
}

// setRules define what an update has seen.
type setRules struct {
	ownUpdates, nodes bool
	realTime          func(ops []history.Op, a, b int) bool
}

func (s setRules) hasSeen(in checkers.Input, op, update int) bool {
	ops := in.History.Ops
	if s.realTime != nil && ops[update].Outcome == history.OK && s.realTime(ops, update, op) {
		return true
	}
	for w := range op {
		if (ownEarlier(ops, w, op) || (s.nodes && precedes(ops, w, op))) && s.shows(in, w, update) {
			return true
		}
	}
	return false
}

// shows reports whether an operation is an acknowledged update itself, or a read that has no other source.
func (s setRules) shows(in checkers.Input, op, update int) bool {
	ops := in.History.Ops
	if ops[op].Outcome != history.OK || ops[op].F != history.ReadAll {
		return ops[op].Outcome == history.OK && op == update
	}

	f, v := ops[update].F, ops[update].Arg
	if slices.Contains(datatypeOutput(in, op), v) != (f == history.Add) {
		return false
	}
	own := setAcknowledged(in, history.Add+history.Remove-f, v, func(other int) bool {
		return s.ownUpdates && ownEarlier(ops, other, op)
	})
	inSession := setRules{ownUpdates: s.ownUpdates}
	sources := datatypeFilter(setUpdates(in, f, v, op), func(source int) bool {
		return !slices.ContainsFunc(own, func(other int) bool { return inSession.hasSeen(in, other, source) })
	})
	mayBeInitial := f == history.Remove && len(own) == 0
	return !mayBeInitial && slices.Equal(sources, []int{update})
}

// forbids reports whether the updates that are due exclude a state of an element in a read.
func (s setRules) forbids(in checkers.Input, read int, v history.Value, listed bool, due func(update int) bool) bool {
	if !listed {
		return slices.ContainsFunc(setAcknowledged(in, history.Add, v, due), func(add int) bool {
			return every(setUpdates(in, history.Remove, v, read), func(remove int) bool { return s.hasSeen(in, add, remove) })
		})
	}
	adds := setUpdates(in, history.Add, v, read)
	return len(adds) > 0 && every(adds, func(add int) bool {
		cancels := func(remove int) bool { return s.hasSeen(in, remove, add) }
		return slices.ContainsFunc(setAcknowledged(in, history.Remove, v, due), cancels)
	})
}

// someElementOfSomeRead reports whether a condition holds for any element in any successful read.
func someElementOfSomeRead(in checkers.Input, holds func(read int, v history.Value, listed bool) bool) bool {
	return slices.ContainsFunc(datatypeOps(in, history.OK, history.ReadAll), func(read int) bool {
		return slices.ContainsFunc(setElements(in), func(v history.Value) bool {
			return holds(read, v, slices.Contains(datatypeOutput(in, read), v))
		})
	})
}

func (s setRules) misses(due func(ops []history.Op, update, read int) bool) oracle {
	return func(in checkers.Input) bool {
		return someElementOfSomeRead(in, func(read int, v history.Value, listed bool) bool {
			return s.forbids(in, read, v, listed, func(update int) bool { return due(in.History.Ops, update, read) })
		})
	}
}

func (s setRules) resurrects(in checkers.Input) bool {
	ops, reads := in.History.Ops, datatypeOps(in, history.OK, history.ReadAll)
	return someElementOfSomeRead(in, func(read int, v history.Value, listed bool) bool {
		observers := func(remove int) []int {
			return datatypeFilter(reads, func(other int) bool {
				between := ops[remove].Call < ops[other].Call && precedes(ops, other, read) && precedes(ops, remove, read)
				return between && !slices.Contains(datatypeOutput(in, other), v)
			})
		}
		observed := func(remove int) bool { return len(observers(remove)) > 0 }

		// The only add is also gone if it precedes a remove whose observer had seen it.
		adds := setUpdates(in, history.Add, v, read)
		vanishes := func(remove int) bool {
			sawAdd := func(other int) bool { return setRules{ownUpdates: true}.hasSeen(in, other, adds[0]) }
			return len(adds) == 1 && precedes(ops, adds[0], remove) && slices.ContainsFunc(observers(remove), sawAdd)
		}
		return listed && (s.forbids(in, read, v, true, observed) || len(setAcknowledged(in, history.Remove, v, vanishes)) > 0)
	})
}

// setRegresses reports whether a session sees an element change more often than it was updated in that way. A single
// appearance does not count.
func setRegresses(in checkers.Input) bool {
	ops := in.History.Ops
	return someElementOfSomeRead(in, func(last int, v history.Value, listed bool) bool {
		changes := make(map[bool]int)
		had := false
		for _, read := range datatypeOps(in, history.OK, history.ReadAll) {
			if has := slices.Contains(datatypeOutput(in, read), v); has != had && (read == last || ownEarlier(ops, read, last)) {
				changes[has]++
				had = has
			}
		}
		if listed {
			return changes[true] > max(1, len(setUpdates(in, history.Add, v, last)))
		}
		return changes[false] > len(setUpdates(in, history.Remove, v, last))
	})
}

func (s setRules) losesUpdate(in checkers.Input) bool {
	return slices.ContainsFunc(setElements(in), func(v history.Value) bool {
		return s.forbids(in, atEnd, v, slices.Contains(in.FinalReads[0][0].Values, v), func(int) bool { return true })
	})
}

// setDropsAdd reports whether the final state lacks an add that follows all removes of its element.
func setDropsAdd(in checkers.Input) bool {
	ops := in.History.Ops
	return slices.ContainsFunc(datatypeOps(in, history.OK, history.Add), func(add int) bool {
		earlier := func(remove int) bool { return precedes(ops, remove, add) }
		unseen := every(setUpdates(in, history.Remove, ops[add].Arg, atEnd), earlier)
		return unseen && !slices.Contains(in.FinalReads[0][0].Values, ops[add].Arg)
	})
}
