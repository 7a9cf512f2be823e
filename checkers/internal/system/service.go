package system

import (
	"math"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/uptime"
)

// A serviceKind is a class of operations that must succeed again after healing.
type serviceKind struct {
	node int // -1 for operations that name none, or anyNode
	f    history.F
	// commits selects the transactions that write. All transactions are of one kind, so a system that can only read
	// serves that kind.
	commits bool
}

const anyNode = uptime.AnyNode

func serviceOf(o *history.Op) serviceKind { return serviceKind{node: int(max(o.Node, -1)), f: o.F} }

func commitsAt(node int) serviceKind { return serviceKind{node, history.Transact, true} }

func (k serviceKind) includes(h *history.History, o *history.Op) bool {
	atNode := k.node == anyNode || k.node == serviceOf(o).node
	return o.F == k.f && atNode && (!k.commits || h.TxnOf(o).Writes())
}

// names returns the kind and the node, as a reason names them.
func (k serviceKind) names(h *history.History) (kind, node string) {
	kind = k.f.String()
	if k.commits {
		kind = "writing " + kind
	}
	switch {
	case k.node == anyNode:
		return kind, "any node"
	case k.node < 0:
		return kind, "a client"
	}
	return kind, "node " + h.NodeName(int(k.node))
}

// services lists what must be served, in the order of a report. A correct replica may refuse writes, so commits are
// required of a single node only if it was one of several that committed before the faults.
func (r recovery) services() (all []serviceKind) {
	for _, node := range append([]int{-1}, r.nodes...) {
		for _, f := range r.kinds {
			all = append(all, serviceKind{node: node, f: f})
		}
	}
	writes := func(o history.Op) bool { return r.h.TxnOf(&o).Writes() }
	if !slices.Contains(r.kinds, history.Transact) || !slices.ContainsFunc(r.h.Ops, writes) {
		return all
	}
	all = append(all, commitsAt(anyNode))
	var writers []serviceKind
	firstFault := r.firstFault()
	for _, node := range r.nodes {
		k := commitsAt(node)
		committed := func(o history.Op) bool { return o.Return < firstFault && o.Served() && k.includes(r.h, &o) }
		if slices.ContainsFunc(r.h.Ops, committed) {
			writers = append(writers, k)
		}
	}
	if len(writers) < 2 {
		return all
	}
	return append(all, writers...)
}

func (r recovery) firstFault() int64 {
	first := r.start
	if len(r.h.Faults) == 0 && len(r.h.Phases) > 0 { // An imported history may have only phases.
		first = min(first, r.h.Phases[0].End)
	}
	for i := range r.h.Faults {
		first = min(first, r.h.Faults[i].Start)
	}
	return first
}

// conflictRate estimates how often the operations of a service fail in a working system, as under contention. It
// counts those at all nodes, before the faults.
func (r recovery) conflictRate(k serviceKind) float64 {
	k.node = anyNode
	firstFault := r.firstFault()
	a := AvailabilityOf(r.h, func(o *history.Op) bool {
		return o.Return < firstFault && k.includes(r.h, o)
	})
	return float64(a.Fail+a.Info+1) / float64(a.Total()+1) // few calls do not show that none fails
}

// onlyConflicts reports whether ordinary conflicts are a likely reason why a single node has not committed.
func (r recovery) onlyConflicts(k serviceKind, s *seen) bool {
	return k.commits && k.node != anyNode && math.Pow(r.conflictRate(k), float64(s.tries)) > 0.05
}
