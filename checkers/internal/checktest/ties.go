package checktest

import (
	"cmp"
	"math/rand/v2"
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// InProgramOrder adds program order to an oracle that compares intervals. It tries every order
// in which the processes can have gone from one operation to the next within a tick.
func InProgramOrder(ops []history.Op, holds func([]history.Op) bool) bool {
	const fine = 1 << 10 // instants per tick
	var ties [][2]int
	last, overlaps := make(map[int32]int), make(map[int32]bool)
	ops = slices.Clone(ops)
	for i, o := range ops {
		if p, ok := last[o.Process]; ok && ops[p].Return == o.Call {
			ties = append(ties, [2]int{p, i})
		} else if ok && ops[p].Return > o.Call {
			overlaps[o.Process] = true
		}
		if o.Outcome != history.Info {
			last[o.Process] = i
		}
	}
	ties = slices.DeleteFunc(ties, func(t [2]int) bool { return overlaps[ops[t[0]].Process] })
	for i := range ops {
		if ops[i].Call *= fine; ops[i].Return != history.Never {
			ops[i].Return = ops[i].Return*fine + fine - 1
		}
	}
	var try func(ops []history.Op, left [][2]int) bool
	try = func(ops []history.Op, left [][2]int) bool {
		if len(left) == 0 {
			slices.SortStableFunc(ops, func(a, b history.Op) int { return cmp.Compare(a.Call, b.Call) })
			return holds(ops)
		}
		for i, t := range left {
			a, b := t[0], t[1]
			sameProcess := func(u [2]int) bool { return ops[u[0]].Process == ops[a].Process }
			if ops[b].Call != ops[left[0][1]].Call || slices.ContainsFunc(left[:i], sameProcess) {
				continue
			}
			next := slices.Clone(ops)
			next[b].Call += int64(len(ties) - len(left) + 1)
			next[a].Return = min(next[a].Return, next[b].Call-1)
			if try(next, slices.Concat(left[:i], left[i+1:])) {
				return true
			}
		}
		return false
	}
	return try(ops, ties)
}

// ProgramOracle is [Oracle] with program order, for any number of keys.
func ProgramOracle(ops []history.Op) bool {
	return InProgramOrder(ops, func(ops []history.Op) bool {
		byKey := make(map[int32][]history.Op)
		for _, o := range ops {
			byKey[o.Key] = append(byKey[o.Key], o)
		}
		for _, ops := range byKey {
			if !Oracle(ops, verdict.Options{}) {
				return false
			}
		}
		return true
	})
}

// Coarse makes linearizable histories of registers with a clock that is slower than the operations.
type Coarse struct {
	Ops, Processes, Keys int
	PerTick              int // operations
	// Merged lists the operations of one tick by process, as merging the logs of clients does.
	// Otherwise they are in their true order.
	Merged bool
}

// History returns one of them. Its values are unique.
func (c Coarse) History(r *rand.Rand) *history.History {
	h := &history.History{Errors: []string{""}}
	for k := range c.Keys {
		h.Keys = append(h.Keys, string(rune('a'+k)))
	}
	state := slices.Repeat([]history.Value{history.Nil}, c.Keys)
	idle := make([]int64, c.Processes)
	for i := range c.Ops {
		p, now := r.IntN(c.Processes), int64(1+i/c.PerTick)
		o := history.Op{F: history.Read, Process: int32(p), Key: r.Int32N(int32(c.Keys)), Outcome: history.OK,
			Call: max(idle[p], now-r.Int64N(2)), Return: now, Arg: history.Nil, Arg2: history.Nil, Out: history.Nil}
		if idle[p] = now; r.IntN(2) == 0 {
			o.F, o.Arg, state[o.Key] = history.Write, history.Value(i+1), history.Value(i+1)
		} else {
			o.Out = state[o.Key]
		}
		h.Ops = append(h.Ops, o)
	}
	slices.SortStableFunc(h.Ops, func(a, b history.Op) int {
		if c.Merged && a.Call == b.Call {
			return cmp.Compare(a.Process, b.Process)
		}
		return cmp.Compare(a.Call, b.Call)
	})
	return h
}
