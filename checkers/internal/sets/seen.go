package sets

import (
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// Assumptions are what a claim implies about the updates that an update has seen.
type Assumptions struct {
	// Moves means that a session keeps what it has seen when it moves to a different node, or when its node restarts.
	// That is always assumed of a store with session tokens.
	Moves bool
	// OwnUpdates means that a read never observes an update that its own session has replaced.
	OwnUpdates bool
	// Nodes means that an update has seen what its node has acknowledged or shown to any session.
	Nodes bool
	// RealTime means that an update has seen those that returned more than Lag before it was called.
	RealTime bool
	Lag      time.Duration
}

// Linearizable is what may be assumed of a store whose reads are never stale.
var Linearizable = Assumptions{Moves: true, OwnUpdates: true, Nodes: true, RealTime: true}

// A Checker applies the rules to the keys of one history, which must have only adds, removes and valid reads.
// It is safe for concurrent use.
type Checker struct {
	h *history.History
	Assumptions
	// restarts are the faults by which a node may lose what it has received.
	restarts []*history.Fault
	// sessions has, for each successful operation, the first operation of its session.
	sessions []int32
}

// NewChecker returns a checker of the input's history.
func NewChecker(in verdict.Input, assume Assumptions) *Checker {
	h := in.History
	c := &Checker{h: h, Assumptions: assume, sessions: make([]int32, len(h.Ops))}
	c.Moves = c.Moves || (in.Account != nil && in.Account.SessionTokens)
	for i := range h.Faults {
		if f := &h.Faults[i]; !keepsState(f) {
			c.restarts = append(c.restarts, f)
		}
	}

	last := make(map[int32]int) // by process
	for i := range h.Ops {
		o := &h.Ops[i]
		c.sessions[i] = int32(i)
		if o.Outcome != history.OK {
			continue
		}
		if before, ok := last[o.Process]; ok && c.continues(&h.Ops[before], o) {
			c.sessions[i] = c.sessions[before]
		}
		last[o.Process] = i
	}
	return c
}

// keepsState reports whether a fault is known to leave the memory and the disks of its nodes alone.
func keepsState(f *history.Fault) bool {
	return f.Partition != nil || f.Impaired != nil || slices.Contains([]string{"partition", "pause", "clock"}, f.Kind)
}

// continues reports whether an operation has seen all that the previous one of its process had.
func (c *Checker) continues(previous, o *history.Op) bool {
	overlap := c.h.RecordedTime(o.Call) < c.h.RecordedTime(previous.Return)
	return !overlap && (c.Moves || c.sameReplica(previous, o))
}

// sameReplica reports whether one node served two operations, and kept its state between them. Unknown nodes are equal.
func (c *Checker) sameReplica(first, second *history.Op) bool {
	node := nodeOf(first)
	from, to := c.h.RecordedTime(first.Call), c.h.RecordedTime(second.Return)
	restarted := func(f *history.Fault) bool {
		affected := node < 0 || len(f.Nodes) == 0 || slices.Contains(f.Nodes, node)
		return affected && f.Start <= to && from <= f.End
	}
	return node == nodeOf(second) && !slices.ContainsFunc(c.restarts, restarted)
}

// knowledge is what one session has seen of one element. Its arrays are indexed by the kind of update.
type knowledge struct {
	seen [2]int // how many updates it has seen
	// replaced counts those of them that it had seen before its last update of the opposite kind.
	replaced [2]int
	last     [2]int // its last acknowledged update, or none
}

// trace records the witnesses of an element's updates. If visit is not nil, it receives each observation with the
// knowledge that its session had before.
func (c *Checker) trace(e *element, visit func(observation, *knowledge)) {
	sessions := make(map[int32]*knowledge)
	sessionOf := func(op int) *knowledge {
		k := sessions[c.sessions[op]]
		if k == nil {
			k = &knowledge{last: [2]int{none, none}}
			sessions[c.sessions[op]] = k
		}
		return k
	}

	var updates []*update
	for kind := range e.updates {
		for i := range e.updates[kind] {
			if u := &e.updates[kind][i]; e.op(u.op).Outcome == history.OK {
				updates = append(updates, u)
			}
		}
	}
	slices.SortFunc(updates, func(a, b *update) int { return a.op - b.op })
	applyUpTo := func(op int) {
		for len(updates) > 0 && updates[0].op < op {
			sessionOf(updates[0].op).perform(updates[0], e.op(updates[0].op))
			updates = updates[1:]
		}
	}

	for seen := range e.observations {
		applyUpTo(seen.read)
		k := sessionOf(seen.read)
		if visit != nil {
			visit(seen, k)
		}
		c.learn(e, k, seen)
	}
	applyUpTo(len(c.h.Ops))
}

// perform records a completed update of the session.
func (k *knowledge) perform(u *update, o *history.Op) {
	kind := kindOf(o)
	k.seen[kind]++
	u.witnesses = append(u.witnesses, witness{op: u.op, after: none})

	// Later adds replace a remove that found nothing, but it need not have replaced anything itself.
	if o.Acknowledged() {
		k.replaced[kind.opposite()] = k.seen[kind.opposite()]
		k.last[kind] = u.op
	}
}

// learn records that a session has seen the source of its read, if there is only one.
func (c *Checker) learn(e *element, k *knowledge, seen observation) {
	kind := seen.state
	w := witness{op: seen.read, after: none}
	excluded := 0
	if c.OwnUpdates {
		w.after = k.last[kind.opposite()]
		excluded = k.replaced[kind]
	}
	mayBeInitial := kind == absent && w.after == none
	if mayBeInitial || k.seen[kind] > excluded {
		return
	}

	sources := e.sources(seen.read, kind)
	if len(sources) != excluded+1 {
		return
	}
	inSession := func(w witness) bool { return c.sessions[w.op] == c.sessions[seen.read] }
	for i := range sources {
		if u := &sources[i]; !slices.ContainsFunc(u.witnesses, inSession) {
			u.witnesses = append(u.witnesses, w)
			k.seen[kind]++
			return
		}
	}
}

// hasSeen reports whether an operation has seen an update of a traced element. If it has, the witness shows that.
func (c *Checker) hasSeen(op int, u *update) (witness, bool) {
	o := &c.h.Ops[op]
	if c.RealTime && c.elapsed(c.h.Ops[u.op].End(), o.Call) {
		return witness{op: u.op, after: none}, true
	}

	for _, w := range u.witnesses {
		if c.sessions[w.op] == c.sessions[op] && w.op < op {
			return w, true
		}
		earlier := &c.h.Ops[w.op]
		if c.Nodes && nodeOf(o) >= 0 && earlier.Return < o.Call && c.sameReplica(earlier, o) {
			return w, true
		}
	}
	return witness{op: none, after: none}, false
}

// elapsed reports whether more than the assumed lag lies between two times.
func (c *Checker) elapsed(from, to int64) bool {
	if from >= to {
		return false
	}
	return c.Lag == 0 || c.h.RecordedTime(to)-c.h.RecordedTime(from) > int64(c.Lag)
}

// removesSeen returns how many of an element's first removes an add has seen.
func (c *Checker) removesSeen(e *element, add int) int {
	for n := range e.updates[absent] {
		if _, seen := c.hasSeen(add, &e.updates[absent][n]); !seen {
			return n
		}
	}
	return len(e.updates[absent])
}

// A replacement shows that an element must have a state from some time on.
type replacement struct {
	since int64 // history.Never if it need not
	by    int   // the update that leads to the state
	// old is the update that it has seen and replaced, or none.
	old     int
	witness witness
	// observer is a read that showed the state, or none.
	observer int
}

var noReplacement = replacement{since: history.Never}

// replacementBy returns the replacement of an update by an acknowledged one, if that has seen it. old may be nil.
func (c *Checker) replacementBy(op int, old *update) replacement {
	r := replacement{since: c.h.Ops[op].End(), by: op, old: none, witness: witness{none, none}, observer: none}
	if !c.h.Ops[op].Acknowledged() {
		r.since = history.Never
	}
	if old == nil {
		return r
	}

	w, seen := c.hasSeen(op, old)
	if !seen {
		return noReplacement
	}
	r.old, r.witness = old.op, w
	return r
}

// ops returns the operations that show the replacement, and some others, ascending.
func (r replacement) ops(others ...int) []int {
	all := append(others, r.by, r.old, r.witness.op, r.witness.after, r.observer)
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(op int) bool { return op == none })
}

// absences returns, for each number n of adds, since when the first n of them have all been replaced by removes.
// delay, if not nil, postpones each replacement until it counts.
func (c *Checker) absences(e *element, delay func(replacement) replacement) []replacement {
	all := []replacement{noReplacement}
	for i := range e.updates[present] {
		first := noReplacement
		for _, remove := range e.updates[absent] {
			if e.op(remove.op).Call > first.since {
				break
			}
			r := c.replacementBy(remove.op, &e.updates[present][i])
			if delay != nil && r.since < first.since {
				r = delay(r)
			}
			if r.since < first.since {
				first = r
			}
		}

		if i > 0 && all[i].since > first.since {
			first = all[i]
		}
		all = append(all, first)
	}
	return all
}

// presences returns, for each number n of removes, since when one add has replaced the first n of them. Separate adds
// for separate removes would not suffice in every set in which removes win.
func (c *Checker) presences(e *element) []replacement {
	removes := e.updates[absent]
	all := slices.Repeat([]replacement{noReplacement}, len(removes)+1)
	for _, add := range e.updates[present] {
		n := c.removesSeen(e, add.op)
		for ; n >= 0 && e.op(add.op).End() < all[n].since; n-- {
			all[n] = c.replacementBy(add.op, lastOf(removes[:n]))
		}
	}
	return all
}

// lastOf returns the last of some updates, or nil.
func lastOf(updates []update) *update {
	if len(updates) == 0 {
		return nil
	}
	return &updates[len(updates)-1]
}
