package spec

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// opaqueModels only compare values for equality.
var opaqueModels = []string{
	verdict.ModelRegister, verdict.ModelCASRegister, verdict.ModelMultiRegister, verdict.ModelTxn, verdict.ModelSet,
	verdict.ModelList, verdict.ModelQueue, verdict.ModelStack, verdict.ModelMultiset, verdict.ModelUniqueIDs,
}

// renaming reverses the order of processes, of keys and, if the model allows it, of values.
type renaming struct {
	keys    int32
	values  bool
	initial history.Value // keeps its name
}

func renamed(in checkers.Input, options checkers.Options) checkers.Input {
	h := *in.History
	n := renaming{keys: int32(len(h.Keys)), initial: options.Begins()}
	n.values = slices.Contains(opaqueModels, options.Model) && len(h.Texts) == 0
	h.Keys = slices.Clone(h.Keys)
	slices.Reverse(h.Keys)
	h.Ops = mapped(h.Ops, n.op)
	h.Lists = mapped(h.Lists, n.list)
	h.Txns = mapped(h.Txns, func(t history.Txn) history.Txn { return mapped(t, n.mop) })
	in.History = &h
	in.Replicas = mapped(in.Replicas, n.row)
	in.FinalReads = mapped(in.FinalReads, n.row)
	return in
}

func mapped[T any](all []T, f func(T) T) []T {
	all = slices.Clone(all)
	for i := range all {
		all[i] = f(all[i])
	}
	return all
}

func (n renaming) key(k int32) int32 {
	if k >= n.keys {
		return k
	}
	return n.keys - 1 - k
}

func (n renaming) value(v history.Value) history.Value {
	if !n.values || v < 0 || v == n.initial {
		return v
	}
	return 1_000_000 - v
}

func (n renaming) list(l history.List) history.List { return mapped(l, n.value) }

func (n renaming) mop(m history.Mop) history.Mop {
	return history.Mop{F: m.F, Key: n.key(m.Key), Value: n.value(m.Value), List: n.list(m.List)}
}

func (n renaming) op(o history.Op) history.Op {
	o.Process = 5_000 - o.Process
	o.Key = n.key(o.Key)
	if o.F != history.Transact && !o.F.ReturnsList() { // these have indices instead of values
		o.Arg, o.Arg2, o.Out = n.value(o.Arg), n.value(o.Arg2), n.value(o.Out)
	}
	return o
}

func (n renaming) row(states []harness.Replica) []harness.Replica {
	states = mapped(states, func(r harness.Replica) harness.Replica {
		r.Value, r.Values = n.value(r.Value), n.list(r.Values)
		return r
	})
	slices.Reverse(states)
	return states
}
