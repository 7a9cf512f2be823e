package harness

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/assay-chaos/assay/harness/history"
)

// period is an interval on the history's clock.
type period struct{ from, to int64 }

func (p period) within(outer period) bool { return outer.from < p.from && p.to < outer.to }

// inspectionLog records when the replicas of killed nodes returned data. It is safe for concurrent use.
type inspectionLog struct {
	*env
	roster   *roster
	replicas *replicaReader

	mu     sync.Mutex
	byNode map[int][]period
}

// probe starts to read the first keys from nodes that were just killed. It leaves a simulated run alone, whose history
// would change.
func (l *inspectionLog) probe(ctx context.Context, killed []int) {
	const mostKeys = 8
	if l.world.Cooperative() {
		return
	}
	keys := l.keys()
	keys = keys[:min(len(keys), mostKeys)]
	for _, node := range Serving(l.roster.roles, killed) {
		l.world.Go(ctx, func(ctx context.Context) {
			ctx, cancel := l.world.Timeout(ctx, sampleTimeout)
			defer cancel()
			began := l.now()
			if row, err := l.replicas.inspectNode(ctx, node, keys); err == nil {
				l.add(node, period{began, l.now()}, row)
			}
		})
	}
}

func (l *inspectionLog) add(node int, when period, row []Replica) {
	if !slices.ContainsFunc(row, func(r Replica) bool { return r.Present && !r.Elsewhere }) {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byNode == nil {
		l.byNode = map[int][]period{}
	}
	l.byNode[node] = append(l.byNode[node], when)
}

func (l *inspectionLog) count(node int, during []period) (n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, p := range l.byNode[node] {
		if slices.ContainsFunc(during, p.within) {
			n++
		}
	}
	return n
}

// deadAnswers returns [Account.DeadAnswers].
func deadAnswers(w World, h *history.History, a *Account, inspections *inspectionLog) (all []DeadAnswer) {
	if _, inMemory := w.(Observed); inMemory { // its clients need no process to read a node's state
		return nil
	}
	system, declares := w.System().(FailoverSystem)
	failsOver := declares && system.ClientsFailOver()
	down := verifiedDowntimes(h, a)
	for _, node := range slices.Sorted(maps.Keys(down)) {
		d := DeadAnswer{Node: node, Inspections: inspections.count(node, down[node])}
		if !failsOver {
			d.Operations = servedWhileDown(h, node, down[node])
		}
		if d.Operations > 0 && routesByKey(h, down) {
			d.Operations = 0
		}
		if d.Operations > 0 || d.Inspections > 0 {
			all = append(all, d)
		}
	}
	return all
}

// verifiedDowntimes returns, by node, the periods in which it was certainly not running.
func verifiedDowntimes(h *history.History, a *Account) map[int][]period {
	down := map[int][]period{}
	for i := range h.Faults {
		f := &h.Faults[i]
		if !stopsProcesses(a, f) || !f.Effect.OK || !f.InForce.OK {
			continue
		}
		for _, node := range f.Nodes {
			down[node] = append(down[node], period{f.Effect.At, f.InForce.At})
		}
	}
	return down
}

// stopsProcesses reports whether a fault kills or pauses whole processes. A pause at failpoints delays only some tasks.
func stopsProcesses(a *Account, f *history.Fault) bool {
	atFailpoints := a != nil && slices.ContainsFunc(a.Planned, func(p PlannedFault) bool {
		return p.ID != nil && *p.ID == f.ID && p.Variant == string(Failpoint)
	})
	traits := a.Traits(f)
	return traits.Any(Kills) || (traits.Any(Pauses) && !atFailpoints)
}

// servedWhileDown counts the operations that a node served while it was down. It returns 0 unless they include
// a change and every kind that was attempted, because a valid client may cache reads or send changes to a primary.
func servedWhileDown(h *history.History, node int, down []period) int {
	const fewest = 5
	attempted, served := map[history.F]bool{}, map[history.F]bool{}
	count, changed := 0, false
	for i := range h.Ops {
		o := &h.Ops[i]
		server, known := o.Server()
		if !known {
			server = int(o.Node)
		}
		// An open operation may need no request, as when it takes the buffered events of a watch.
		if server != node || o.F.Open() || !slices.ContainsFunc(down, period{o.Call, o.Call}.within) {
			continue
		}
		attempted[o.F] = true
		if o.Served() && slices.ContainsFunc(down, period{o.Call, o.Return}.within) {
			served[o.F] = true
			changed = changed || !o.F.ReadOnly()
			count++
		}
	}
	if count < fewest || !changed || len(served) < len(attempted) {
		return 0
	}
	return count
}

// routesByKey reports whether some downtime shows that the key of an operation selects its node.
func routesByKey(h *history.History, down map[int][]period) bool {
	for _, periods := range down {
		if slices.ContainsFunc(periods, func(p period) bool { return splitsKeys(h, p) }) {
			return true
		}
	}
	return false
}

// splitsKeys reports whether some keys were unavailable throughout a downtime while others were served.
// It ignores failures before the first answer and near the last one, which an outage of all keys would also cause.
func splitsKeys(h *history.History, down period) bool {
	const laterAnswers = 3
	var answered []int64 // the times of the calls
	var failed []*history.Op
	available := map[int32]bool{}
	for i := range h.Ops {
		o := &h.Ops[i]
		if o.F.Open() || !(period{o.Call, o.Call}).within(down) {
			continue
		}
		if o.Served() && o.Return < down.to {
			answered = append(answered, o.Call)
			available[o.Key] = true
		} else {
			failed = append(failed, o)
		}
	}
	if len(answered) < laterAnswers {
		return false
	}
	serving := period{answered[0], answered[len(answered)-laterAnswers]}
	lasting, transient := 0, 0
	for _, o := range failed {
		switch {
		case !(period{o.Call, o.Call}).within(serving):
		case available[o.Key]:
			transient++
		default:
			lasting++
		}
	}
	return lasting > transient
}
