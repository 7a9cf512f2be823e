// Package uptime follows which operations a system serves, and finds its outages.
//
// The runner continues the load while an outage is open, and the checker of the claim recovers judges those that
// remain. Both use a [Tracker], so that a run waits for the evidence that the checker needs.
package uptime

import (
	"slices"

	"github.com/assay-chaos/assay/harness/history"
)

// Access selects transactions. They all have one function, so a system that can only read, or only write, serves it.
type Access uint8

// The kinds of access.
const (
	Any Access = iota
	ReadOnly
	Writing
)

// The wildcards of a [Service].
const (
	AnyNode = -2
	AnyKey  = -1
)

// A Service is a kind of operation at a node, on one key or on any.
type Service struct {
	Node   int // -1 for operations that name none, or AnyNode
	Key    int32
	F      history.F
	Access Access
}

// NeverWaits reports whether a healthy system provides the service whatever other clients do.
func (id Service) NeverWaits() bool { return id.F.NeverWaits() || id.Access == ReadOnly }

// class stands for the same service at all nodes. Services of single keys have a class of their own, because one
// blocked key looks like sporadic failures of its node.
func (id Service) class() Service {
	if id.FirstWrite() { // It has no earlier calls, so the other keys show how reliable it should be.
		id.Key = 0
	}
	return Service{Node: AnyNode, Key: min(id.Key, 0), F: id.F, Access: id.Access}
}

// servicesOf returns the services of any key to which an operation belongs.
func servicesOf(op *history.Op, txn history.Txn) []Service {
	node := int(max(op.Node, -1))
	all := Service{node, AnyKey, op.F, Any}
	if op.F != history.Transact {
		return []Service{all}
	}
	if txn.Writes() {
		return []Service{{AnyNode, AnyKey, op.F, Writing}, {node, AnyKey, op.F, Writing}, all}
	}
	return []Service{{node, AnyKey, op.F, ReadOnly}, all}
}

// keysOf returns the distinct keys of an operation. txn is nil unless it is a transaction.
func keysOf(op *history.Op, txn history.Txn) []int32 {
	keys := []int32{op.Key}
	for _, m := range txn {
		if !slices.Contains(keys, m.Key) {
			keys = append(keys, m.Key)
		}
	}
	return keys
}
