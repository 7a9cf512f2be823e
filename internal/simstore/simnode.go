package simstore

import (
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/store/replica"
)

// node drives the protocol core in the simulator, as store/node does in
// reality: it carries the core's messages, replies and writes, with one sync of
// the disk at a time (group commit).
type node struct {
	host  sim.Host
	disk  *sim.Disk
	log   *simLog
	core  *replica.Replica
	fsync bool

	ready bool    // the boot number is durable
	early []input // what came before that

	syncing bool
	written uint64        // ticket of the last write in the log
	asked   uint64        // ticket of the last sync
	covered int           // the size of the log then
	wake    time.Duration // when Wake comes; 0: never
	slab    []replica.Message
	spent   []*replica.Message // received, and free to be sent
	shared  bool               // messages are not free when received

	// See simfailure.go.
	failed    error         // why the log takes no writes
	rewriteAt time.Duration // when it is written anew; 0: not scheduled
}

// input is a message or request that came before the node was ready.
type input struct {
	message *replica.Message // nil: a request
	from    replica.NodeID
	request replica.Request
}

// bootToken is the sync of the boot number. The core's tickets begin at 1.
const bootToken = 0

// Receive takes a message from another node.
func (n *node) Receive(from int, msg any) {
	m, ok := msg.(*replica.Message)
	if !ok {
		n.host.Logf("node %d sent a %T: ignored", from, msg)
		return
	}
	if !n.ready {
		n.early = append(n.early, input{message: m, from: replica.NodeID(from)})
		return
	}
	n.core.Receive(n.now(), replica.NodeID(from), m)
	if !n.shared && len(n.spent) < maxSpent {
		n.spent = append(n.spent, m)
	}
	n.carry()
}

// clockQuestion is the request for the node's wall clock, in nanoseconds of Unix
// time.
type clockQuestion struct{}

// Request takes a client's request.
func (n *node) Request(id uint64, req any) {
	if _, ok := req.(clockQuestion); ok {
		n.host.Reply(id, n.host.Wall())
		return
	}
	q, ok := req.(replica.Request)
	if !ok {
		n.host.Reply(id, fmt.Errorf("a request is a replica.Request, not a %T", req))
		return
	}
	q.ID = id
	if !n.ready {
		n.early = append(n.early, input{request: q})
		return
	}
	n.core.Request(n.now(), q)
	n.carry()
}

// Wake lets the core see the time.
func (n *node) Wake() {
	n.wake = 0
	if n.rewriteIfDue(); !n.ready {
		return
	}
	n.core.Tick(n.now())
	n.carry()
}

// Synced says that the log is durable up to a ticket.
func (n *node) Synced(token uint64) {
	switch token {
	case copyToken:
		n.replaceLog()
		return
	case bootToken:
		n.opened()
		return
	}
	n.syncing = false
	n.log.synced(n.covered)
	n.core.Persisted(n.now(), token)
	n.carry()
}

// begin gives the core what has come in before the boot number was durable.
func (n *node) begin() {
	n.ready = true
	for _, in := range n.early {
		if in.message != nil {
			n.core.Receive(n.now(), in.from, in.message)
		} else {
			n.core.Request(n.now(), in.request)
		}
		n.carry()
	}
	n.early = nil
	n.alarm()
}

func (n *node) now() replica.Now {
	return replica.Now{Mono: n.host.Now(), Wall: n.host.Wall()}
}

// carry carries out what an input has led to.
func (n *node) carry() {
	for {
		out := n.core.Take()
		for name := range out.Marks.Names() {
			n.host.Mark(name)
		}
		for i := range out.Messages {
			e := &out.Messages[i]
			n.host.Send(int(e.To), n.keep(&e.Message))
		}
		for i := range out.Damage {
			n.damaged(&out.Damage[i])
		}
		for i := range out.Replies {
			n.host.Reply(out.Replies[i].ID, out.Replies[i])
		}
		if len(out.Writes) == 0 {
			break
		}
		n.written = out.Seq
		if n.failed != nil {
			n.refuseWrites()
			continue
		}
		if err := n.log.append(out.Writes...); err != nil {
			n.fail(err)
			continue
		}
		if n.fsync {
			break
		}
		// Without fsync a write counts as durable when it was written. This
		// is the choice that abd-nofsync is about.
		n.log.synced(n.log.size)
		n.core.Persisted(n.now(), out.Seq)
	}
	n.sync()
	n.alarm()
}

// damaged logs what has become of a record that the disk has lost.
func (n *node) damaged(d *replica.Damage) {
	switch {
	case d.Hopeless:
		n.host.Logf("the record of %q is damaged and cannot be repaired from the peers: requests for it are refused", d.Key)
	case d.Repaired:
		n.host.Logf("the record of %q was repaired from the peers: %v", d.Key, d.Stamp)
	default:
		n.host.Logf("the record of %q is damaged: requests for it are refused until it is repaired from the peers", d.Key)
	}
}

// sync asks for what was written since the last sync to become durable, unless
// one is under way: it will be asked for after that.
func (n *node) sync() {
	if n.fsync && !n.syncing && n.written > n.asked {
		n.syncing, n.asked, n.covered = true, n.written, n.log.size
		n.disk.Sync(n.written)
	}
}

// alarm sees to it that Wake comes in time. It may come early: an alarm that is
// set is not moved to a later time, which would cost more.
func (n *node) alarm() {
	at := n.core.Deadline()
	if n.rewriteAt != 0 && (!n.ready || at == 0 || n.rewriteAt < at) {
		at = n.rewriteAt
	}
	if at != 0 && (n.wake == 0 || at < n.wake) {
		n.wake = at
		n.host.WakeAt(at)
	}
}

const (
	slabSize = 64   // messages that are allocated at once
	maxSpent = 8192 // messages that wait to be reused; the end of a pause delivers thousands
)

// keep copies a message to where it can stay while it travels: in the place of one
// that has arrived, or else in a slab.
func (n *node) keep(m *replica.Message) *replica.Message {
	if last := len(n.spent) - 1; last >= 0 {
		free := n.spent[last]
		n.spent = n.spent[:last]
		*free = *m
		return free
	}
	if len(n.slab) == cap(n.slab) {
		n.slab = make([]replica.Message, 0, slabSize)
	}
	n.slab = append(n.slab, *m)
	return &n.slab[len(n.slab)-1]
}
