package clientcheck

import (
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// Plan lists the operations to check.
type Plan struct {
	// Change stores a value that Read then returns. If it is 0, Read only serves to count connections.
	Change, Read history.F
	CAS          bool
	// Removal is the declared operation that removes the value again, or 0.
	Removal history.F
	// AddsOne means that a counter can add no other amount.
	AddsOne bool
	Type    harness.DataType
	// Layered means that the operations use the methods of workloads.KV.
	Layered bool
	// Txn means that each operation is a transaction.
	Txn bool
}

// inspects reports whether a replica shows the values that a read returns.
func (p *Plan) inspects() bool { return p.Read == history.Read || p.Read == history.ReadAll }

func (p *Plan) onlyCounts() bool { return p.Change == 0 }

// LayeredPlan returns the plan for a workload that is built on get, put and possibly compare-and-set.
func LayeredPlan(cas bool) Plan {
	return Plan{Change: history.Write, Read: history.Read, CAS: cas, Layered: true}
}

// TxnPlan returns the plan for a generator of transactions. A client may support only registers or only lists, so
// the plan follows the first transaction.
func TxnPlan(g gen.Generator, clients int) (p Plan, ok bool) {
	op, _, _ := g.Next(gen.Context{Idle: gen.FullSet(clients), Workers: clients})
	txn, _ := op.Input.(history.Txn)
	switch {
	case len(txn) == 0:
		return Plan{}, false
	case txn[0].F == history.Read, txn[0].F == history.Write:
		return Plan{Change: history.Write, Read: history.Read, Txn: true}, true
	}
	return Plan{Change: history.Append, Read: history.ReadAll, Txn: true}, true
}

// NativePlan returns the plan for a workload that passes these kinds of operation to the client. There is none unless
// each is known to be confined to its key: a watch, for example, would observe the check's changes.
func NativePlan(kinds []history.F, t harness.DataType) (p Plan, ok bool) {
	if slices.Equal(kinds, []history.F{history.Read, history.Write, history.CAS}) {
		return Plan{Change: history.Write, Read: history.Read, CAS: true, Type: t}, true
	}
	if slices.Equal(kinds, []history.F{history.Generate}) { // Further identifiers make no other one a duplicate.
		return Plan{Read: history.Generate, Type: t}, true
	}
	if slices.Equal(kinds, []history.F{history.ReadAll, history.Write, history.Add}) { // A write of siblings needs a context.
		return Plan{Read: history.ReadAll, Type: t}, true
	}
	for _, pair := range [][]history.F{
		{history.Read, history.Write}, {history.Read, history.Add}, {history.Read, history.Raise},
		{history.ReadAll, history.Add}, {history.Poll, history.Send},
		{history.Dequeue, history.Enqueue}, {history.Pop, history.Push},
	} {
		if slices.Equal(kinds, pair) {
			return Plan{Read: pair[0], Change: pair[1], Type: t}, true
		}
	}
	return Plan{}, false
}

// value returns what Change stores.
func (p *Plan) value() history.Value {
	if p.AddsOne {
		return 1
	}
	return written
}
