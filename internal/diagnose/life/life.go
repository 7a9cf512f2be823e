package life

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/diagnose/violation"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/domain/filelog"
	"github.com/assay-chaos/assay/internal/domain/optext"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// A Case is a broken claim whose bytes can be followed.
type Case struct {
	// Log must receive the file operations of a replay before [Case.Follow] is called.
	Log filelog.Log

	run    *results.Run
	kind   failure.Kind
	nodes  []int // at which the violation shows; nil: any
	until  int64 // when it shows
	missed int   // the counterexample's operation that was lost or missed, or -1
	write  int   // the operation to follow: missed or its successor
}

// Open returns the case of a broken result, or nil if no node restarted and no fault hit a file.
func Open(run *results.Run, r *checkers.Result) *Case {
	a, h := run.Account, run.History
	if a == nil {
		return nil
	}
	c := &Case{run: run, nodes: results.NodesOf(run, r), until: history.Never, missed: missedWrite(h, r)}
	c.kind = failure.Of(r)
	c.write = c.missed
	if !c.HitFiles() && len(a.Rejoins)+len(a.Crashes) == 0 {
		return nil
	}
	m, ops := violation.Locate(h, a, r), violation.Ops(h, r)
	switch {
	case m.Evidence == violation.Crash || m.Evidence == violation.Watched:
		c.until = m.At
	case c.write >= 0 && r.Lost == 0 && len(ops) > 0 && ops[len(ops)-1] != c.write:
		last := &h.Ops[ops[len(ops)-1]]
		c.until, c.nodes = m.At, []int{int(last.Node)}
		if server, known := last.Server(); known {
			c.nodes = []int{server}
		}
	}
	if c.write >= 0 {
		c.write = c.successor(c.write)
		c.Log.Find = finderOf(h, &h.Ops[c.write])
	}
	return c
}

// HitFiles reports whether a fault of the run acted on a file.
func (c *Case) HitFiles() bool {
	return slices.ContainsFunc(c.run.Account.Planned, func(p harness.PlannedFault) bool {
		return p.Lost != nil || p.Hits != nil
	})
}

// missedWrite returns the latest acknowledged change of the counterexample, or of its key if it has no
// operations. It returns -1 if the claim is not about data.
func missedWrite(h *history.History, r *checkers.Result) int {
	if r.Key < 0 || slices.Contains([]checkers.Claim{checkers.Recovers, checkers.Progresses, checkers.NoCrash}, r.Claim) {
		return -1
	}
	ops := violation.Ops(h, r)
	if r.Lost > 0 && len(r.Ops) == 1 {
		ops = violation.Ops(h, &checkers.Result{Ops: r.Ops})
	}
	if len(ops) == 0 {
		for i := range h.Ops {
			if h.Ops[i].Key == r.Key {
				ops = append(ops, i)
			}
		}
	} else if last := &h.Ops[ops[len(ops)-1]]; r.Lost == 0 && last.F == history.CAS {
		ops = ops[:len(ops)-1] // it observed the stale value
	}
	for _, i := range slices.Backward(ops) {
		if o := &h.Ops[i]; !o.F.ReadOnly() && o.Outcome == history.OK {
			return i
		}
	}
	return -1
}

// successor returns the last write that replaced a register's value before the last restart, or the write itself.
// It was lost too, and unlike the earlier ones it had to be kept.
func (c *Case) successor(write int) int {
	h, restart := c.run.History, int64(0)
	for _, j := range c.run.Account.Rejoins {
		if j.From < c.until && c.shows(j.Node) {
			restart = max(restart, j.From)
		}
	}
	for i := range h.Ops {
		o, w := &h.Ops[i], &h.Ops[write]
		replaces := o.Key == w.Key && (o.F == history.Write || o.F == history.CAS) && o.Outcome == history.OK
		if replaces && o.Call > w.Return && o.Return < restart {
			write = i
		}
	}
	return write
}

// finderOf returns the [filelog.Log] Find for an operation, or nil if it stores no value.
func finderOf(h *history.History, o *history.Op) func([]byte) (int, int) {
	value := o.Arg
	if o.F == history.CAS {
		value = o.Arg2
	}
	if value == history.Nil || o.F == history.Delete || o.F.Open() {
		return nil
	}
	f := &finder{key: []byte(h.KeyName(o.Key)), value: []byte(value.String())}
	for _, key := range h.Keys {
		if len(key) > 1 { // one byte occurs by chance
			f.others = append(f.others, []byte(key))
		}
	}
	return f.find
}

// Follow returns the life of the bytes, or nil if the files show nothing about the failure. Origin is the world's
// time at the history's time 0.
func (c *Case) Follow(origin int64) *rundir.Life {
	var nodes []*node
	for id, events := range c.Log.Nodes {
		n := &node{Case: c, id: id, origin: origin}
		for _, e := range events {
			shifted := *e
			shifted.At -= origin
			if shifted.At <= c.until || e.Kind == filelog.Exit && shifted.At-c.until < exitLag {
				n.events = append(n.events, &shifted)
			}
		}
		nodes = append(nodes, n)
	}
	life := c.followWrite(nodes)
	if life == nil || life.Fate == rundir.WrittenNowhere {
		life = cmp.Or(c.followFile(nodes), life)
	}
	if life != nil {
		life.Incomplete = c.Log.Full
	}
	return life
}

// exitLag is how long after its last words a process may exit.
const exitLag = 1e6

// shows reports whether the violation shows at a node.
func (c *Case) shows(node int) bool { return c.nodes == nil || slices.Contains(c.nodes, node) }

// followWrite returns the life of the write on the node that best explains its loss, or nil.
func (c *Case) followWrite(nodes []*node) *rundir.Life {
	if c.write < 0 {
		return nil
	}
	h := c.run.History
	op := &h.Ops[c.write]
	found := slices.ContainsFunc(nodes, func(n *node) bool { return n.holdsValue(op) })

	// A node without files only forwards requests, so the violation may stem from any other.
	forwards := !slices.ContainsFunc(nodes, func(n *node) bool {
		return c.shows(n.id) && slices.ContainsFunc(n.events, is(filelog.Write))
	})
	var lives []*rundir.Life
	for _, n := range nodes {
		// Data that survived on a node says nothing about a violation elsewhere.
		l := n.followWrite(op, found)
		if l != nil && (forwards || c.shows(n.id) || l.Fate == rundir.Destroyed || l.Fate == rundir.WriteFailed) {
			lives = append(lives, l)
		}
	}
	if lives == nil {
		lives = c.writtenNowhere(nodes, op, found)
	}
	if lives == nil {
		return nil
	}

	best := slices.MaxFunc(lives, func(a, b *rundir.Life) int {
		return cmp.Or(compareBool(a.Faults != nil, b.Faults != nil), compareBool(c.shows(a.Node), c.shows(b.Node)))
	})
	describe := func(o *history.Op) string { return fmt.Sprintf("client %d %s", o.Process, optext.DidAt(h, o, "")) }
	best.Write = &rundir.FollowedWrite{Op: c.write, Found: found, Text: describe(op)}
	if c.write != c.missed {
		best.Write.Supersedes = describe(&h.Ops[c.missed])
	}
	for _, l := range lives {
		if l != best && l.Fate != rundir.Survived && l.Fate != rundir.SurvivedUnread {
			best.Write.AlsoLost = append(best.Write.AlsoLost, l.Node)
		}
	}
	return best
}

// writtenNowhere returns the life of a write that no node tried to store, if a node stopped after its request.
func (c *Case) writtenNowhere(nodes []*node, op *history.Op, found bool) []*rundir.Life {
	tried := slices.ContainsFunc(nodes, func(n *node) bool { return n.replicas(op, found) != nil })
	stopped := slices.IndexFunc(nodes, func(n *node) bool {
		return slices.ContainsFunc(n.events, func(e *event) bool { return stops(e) && e.At >= op.Call })
	})
	if tried || stopped < 0 {
		return nil
	}

	reply := rundir.LifeStep{At: time.Duration(op.Return), Kind: filelog.Acknowledge}
	return []*rundir.Life{{Node: stopped, Fate: rundir.WrittenNowhere, Steps: []rundir.LifeStep{reply}}}
}

// followFile returns the life of a file on the first node at which the violation shows, or nil.
func (c *Case) followFile(nodes []*node) (best *rundir.Life) {
	for _, n := range nodes {
		if !c.shows(n.id) && !n.neverReady() {
			continue
		}
		if l := n.followFile(); l != nil && (best == nil || best.Faults == nil && l.Faults != nil) {
			best = l
		}
	}
	return best
}

func compareBool(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}
