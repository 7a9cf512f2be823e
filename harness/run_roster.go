package harness

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/assay-chaos/assay/harness/history"
)

// roster tracks the known members of the cluster. The tasks of faults change the
// membership, and the main loop then reassigns the workers.
type roster struct {
	changes atomic.Int32 // number of membership changes
	mu      sync.Mutex
	nodes   []int        // ascending, never empty
	roles   []Role       // fixed when the run begins
	served  map[int]bool // nodes at which an operation succeeded since the first change
	applied []appliedChange
}

func newRoster(nodes int, roles []Role) *roster {
	o := &roster{nodes: make([]int, nodes), roles: roles, served: map[int]bool{}}
	for i := range o.nodes {
		o.nodes[i] = i
	}
	return o
}

// assign returns a node for each worker, taking the members that serve clients in turn.
func (o *roster) assign(workers int) []int {
	serving, places := o.serving(), make([]int, workers)
	for i := range places {
		places[i] = serving[i%len(serving)]
	}
	return places
}

// serving returns the members that serve clients, ascending. It is never empty.
func (o *roster) serving() []int { return Serving(o.roles, o.members()) }

// members returns the nodes that belong to the cluster, ascending.
func (o *roster) members() []int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.nodes)
}

// changedMembers is members, or nil if they never changed.
func (o *roster) changedMembers() []int {
	if o.changes.Load() == 0 {
		return nil
	}
	return o.members()
}

// appliedChange is a membership change that explains exits, with the times of its request.
type appliedChange struct {
	Change
	from, to int64
}

func (o *roster) noteApplied(c appliedChange) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.applied = append(o.applied, c)
}

// noteTimedOut records a change whose request never succeeded. It may have completed nevertheless.
// Otherwise the added nodes are still trying to join, and the removed ones are still members.
func (o *roster) noteTimedOut(c Change, from, to int64, completed bool) {
	if !completed {
		c.Remove, to = nil, history.Never
	}
	o.noteApplied(appliedChange{c, from, to})
}

// changing reports whether, at the given time, a node was being added, or was being or had been removed.
func (o *roster) changing(node int, at int64) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.ContainsFunc(o.applied, func(c appliedChange) bool {
		return at >= c.from && (slices.Contains(c.Remove, node) || at <= c.to && slices.Contains(c.Add, node))
	})
}

// leave removes nodes from the membership, unless no node would be left to serve clients.
func (o *roster) leave(nodes []int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	left := slices.DeleteFunc(slices.Clone(o.nodes), func(n int) bool { return slices.Contains(nodes, n) })
	if len(left) < len(o.nodes) && len(Serving(o.roles, left)) > 0 {
		o.nodes = left
		o.changes.Add(1)
	}
}

func (o *roster) join(nodes []int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(nodes) > 0 {
		o.nodes = slices.Compact(slices.Sorted(slices.Values(append(slices.Clone(o.nodes), nodes...))))
		o.changes.Add(1)
	}
}

// serves records that an operation succeeded at a node.
func (o *roster) serves(node int) {
	if o.changes.Load() == 0 {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.served[node] = true
}

func (o *roster) hasServed(node int) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.served[node]
}

// A worker moves to the next node after visit operations, or after patience consecutive failures. Both limits apply
// only if there are fewer workers than nodes.
const (
	visit    = 20
	patience = 3
)

// place selects the node for a worker's next operation. After a membership change it rebalances the workers; see
// spread. If there are fewer workers than nodes, they rotate so that every node receives requests.
func (l *load) place(worker int) {
	o, s := l.roster, &l.clients.slots[worker]
	if n := o.changes.Load(); n != l.balanced {
		l.balanced = n
		spread(l.places, o.serving())
	}
	s.visited++
	switch every := l.test.MoveEvery; {
	case every > 0 && s.visited > every:
		s.visited = 1
		l.places[worker] = onward(l.places[worker], o.serving(), 1)
	case every == 0 && (s.visited > visit || s.fails >= patience):
		s.visited = 1
		l.places[worker] = onward(l.places[worker], o.serving(), len(l.places))
	}
	s.moveTo(l.places[worker])
}

// onward returns a worker's next node. The stride is the number of workers, so together they cover all nodes.
func onward(node int, nodes []int, workers int) int {
	if workers >= len(nodes) {
		return node
	}
	return nodes[(slices.Index(nodes, node)+workers)%len(nodes)]
}

// spread reassigns a few workers so that all use the given nodes, and the numbers of workers per node differ by at most
// one. Workers move from removed nodes, and then from the busiest, to the least busy.
func spread(places, nodes []int) {
	load := make([]int, len(nodes))
	for _, n := range places {
		if i := slices.Index(nodes, n); i >= 0 {
			load[i]++
		}
	}
	for w, n := range places {
		if !slices.Contains(nodes, n) {
			i := slices.Index(load, slices.Min(load))
			places[w] = nodes[i]
			load[i]++
		}
	}
	for slices.Max(load) > slices.Min(load)+1 {
		from, to := slices.Index(load, slices.Max(load)), slices.Index(load, slices.Min(load))
		for w := len(places) - 1; ; w-- {
			if places[w] == nodes[from] {
				places[w] = nodes[to]
				break
			}
		}
		load[from]--
		load[to]++
	}
}
