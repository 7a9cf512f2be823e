package checktest

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// Offsets bounds the offsets that an [Object] tries for a send.
const Offsets = 4

// An Object is a sequential specification that shares no code with package models.
type Object struct {
	Initial history.List
	// Next returns the states that an operation can lead to. One of unknown outcome may have any output.
	Next func(o history.Op, state history.List) []history.List
}

// ObjectOf returns the specification of a built-in model other than a single register. A multi-register
// has two keys.
func ObjectOf(opts verdict.Options, h *history.History) Object {
	object := Object{Initial: opts.Balances}
	if opts.Model == verdict.ModelMultiRegister {
		object.Initial = history.List{history.Nil, history.Nil}
	}
	object.Next = func(o history.Op, state history.List) []history.List { return successors(opts, h, o, state) }
	return object
}

// Linearizable reports whether the ok operations and some of unknown outcome have a legal order that
// respects precedes. It tries every order.
func (object Object) Linearizable(ops []history.Op, precedes func(ops []history.Op, a, b int) bool) bool {
	required, before := 0, make([]int, len(ops)) // bit sets
	for a := range ops {
		if ops[a].Outcome != history.OK {
			continue
		}
		required |= 1 << a
		for b := range ops {
			if precedes(ops, a, b) {
				before[b] |= 1 << a
			}
		}
	}
	tried := make(map[string]bool)
	var from func(done int, state history.List) bool
	from = func(done int, state history.List) bool {
		key := fmt.Sprintf("%d%d", done, state)
		if tried[key] {
			return false
		}
		tried[key] = true
		for i, o := range ops {
			if done>>i&1 == 1 || o.Outcome == history.Fail || before[i]&^done != 0 {
				continue
			}
			if slices.ContainsFunc(object.Next(o, state), func(s history.List) bool { return from(done|1<<i, s) }) {
				return true
			}
		}
		return required&^done == 0
	}
	return from(0, object.Initial)
}

// successors is [Object.Next]. A state lists the balances, the registers, or the inserted values in order.
func successors(opts verdict.Options, h *history.History, o history.Op, state history.List) (next []history.List) {
	model := opts.Model
	gives := func(v history.Value) bool { return o.Outcome == history.Info || o.Out == v }
	allow := func(possible bool, parts ...history.List) {
		if possible {
			next = append(next, slices.Concat(parts...))
		}
	}
	switch n := len(state); o.F {
	case history.Dequeue, history.Pop:
		allow(n == 0 && gives(history.Nil))
		for i, v := range state {
			first := model == verdict.ModelMultiset ||
				(model == verdict.ModelQueue && i == 0) ||
				(model == verdict.ModelStack && i == n-1) ||
				(model == verdict.ModelPriorityQueue && v == slices.Min(state))
			allow(first && gives(v), state[:i], state[i+1:])
		}
	case history.Send:
		for offset := range history.Value(Offsets) {
			allow(gives(offset) && (n == 0 || state[n-2] < offset), state, history.List{offset, o.Arg})
		}
	case history.Poll:
		var got history.List
		for record := range slices.Chunk(state, 2) {
			if o.Outcome == history.OK && record[0] >= o.Arg && len(got) < cmp.Or(2*int(o.Arg2), len(h.Lists[o.Out])) {
				got = append(got, record...)
			}
		}
		allow(o.Outcome == history.OK && slices.Equal(got, h.Lists[o.Out]), state)
	case history.Read:
		sum, greatest := history.Value(0), history.Nil
		for _, v := range state {
			sum, greatest = sum+v, max(greatest, v)
		}
		allow(model == verdict.ModelCounter && gives(sum), state)
		allow(model == verdict.ModelMaxRegister && gives(greatest), state)
	case history.ReadAll:
		canonical := func(l history.List) history.List {
			if model == verdict.ModelSet {
				return slices.Compact(slices.Sorted(slices.Values(l)))
			}
			return l
		}
		allow(o.Outcome == history.OK && slices.Equal(canonical(state), canonical(h.Lists[o.Out])), state)
	case history.Transfer:
		from, to := o.Accounts()
		balances := slices.Clone(state)
		balances[from] -= o.Arg2
		balances[to] += o.Arg2
		allow(state[from] >= o.Arg2, balances)
	case history.Transact:
		registers := slices.Clone(state)
		for _, m := range h.TxnOf(&o) {
			if m.F == history.Write {
				registers[m.Key] = m.Value
			} else if o.Outcome == history.OK && registers[m.Key] != m.Value {
				return nil
			}
		}
		allow(true, registers)
	case history.Generate:
		allow(o.Outcome == history.OK && !slices.Contains(state, o.Out), state, history.List{o.Out})
	case history.Release:
		allow(n > 0, state[min(n, 1):])
	default:
		allow(o.F != history.Acquire || n < opts.Capacity(), state, history.List{o.Arg})
	}
	if model == verdict.ModelUniqueIDs || model == verdict.ModelMaxRegister {
		for _, s := range next {
			slices.Sort(s) // fewer states to try
		}
	}
	return next
}
