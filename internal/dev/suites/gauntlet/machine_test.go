//go:build unix

package gauntlet

import (
	"context"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/store"
)

const (
	logFile      = "log"
	copyInterval = 50 * time.Millisecond
)

// An envelope carries a message to the primary, and its reply back.
type envelope struct {
	Message store.Message
	Reply   *store.Reply
	Node    int    // that the client called, or that follows the primary
	Call    uint64 // at that node

	received func()
}

// callMachine sends a message to a node in the sim world. It calls received if the message has reached the node.
func callMachine(ctx context.Context, w *sim.World, node int, m store.Message, received func()) (store.Reply, error) {
	answer, err := w.Call(ctx, node, envelope{Message: m, received: received})
	if err != nil {
		return store.Reply{}, err
	}

	reply := answer.(store.Reply)
	return reply, harness.Definite(reply.Err())
}

// machine is a node in the sim world. Only the primary uses its disk.
type machine struct {
	host     sim.Host
	store    *store.Store
	unsynced map[uint64]envelope // by the index of their records
}

func boot(h sim.Host) (sim.Node, error) {
	records := h.Disk().Read(logFile)
	s, intact := store.Recover(records)
	if intact < len(records) {
		h.Disk().Truncate(logFile, int64(intact))
	}

	m := &machine{h, s, map[uint64]envelope{}}
	m.Wake()
	return m, nil
}

func (m *machine) Request(call uint64, request any) {
	e := request.(envelope)
	e.Node = m.host.ID()
	e.Call = call
	e.received()

	switch {
	case e.Message.Symptom == store.Panic:
		panic("generated failure")
	case e.Message.Kind == store.Inspect:
		m.host.Reply(call, store.Reply{Answer: m.store.Inspect(e.Message.Steps)})
	case e.Message.Symptom == store.Error:
		m.host.Reply(call, store.Reply{Error: "internal error"})
	case e.Message.Symptom != store.Hang:
		m.deliver(store.Primary, e)
	}
}

func (m *machine) deliver(to int, e envelope) {
	if to == m.host.ID() {
		m.Receive(to, e)
		return
	}
	m.host.Send(to, e)
}

func (m *machine) Receive(_ int, message any) {
	e := message.(envelope)
	switch {
	case e.Message.Kind == store.Follow && e.Reply == nil:
		e.Reply = &store.Reply{Records: m.durableSince(e.Message.Index)}
		m.host.Send(e.Node, e)
	case e.Message.Kind == store.Follow:
		m.adopt(e.Reply.Records)
	case e.Reply != nil:
		m.host.Reply(e.Call, *e.Reply)
	case !m.store.Executed(e.Message.Request):
		m.execute(e)
	}
}

// execute logs even a read, which thus waits until the values that it returns are durable.
func (m *machine) execute(e envelope) {
	answer, record := m.store.Prepare(e.Message.Request)
	m.store.Commit(record)
	m.host.Disk().Append(logFile, store.Encode(record))

	e.Reply = &store.Reply{Answer: answer}
	if e.Message.Symptom == store.Unsynced {
		m.deliver(e.Node, e)
		return
	}

	m.unsynced[uint64(record.Index)] = e
	m.host.Disk().Sync(uint64(record.Index))
}

func (m *machine) Synced(index uint64) {
	e := m.unsynced[index]
	delete(m.unsynced, index)
	m.deliver(e.Node, e)
}

// durableSince omits the records that a power loss could still remove from the primary.
func (m *machine) durableSince(index int) []store.Record {
	records := m.store.Since(index)
	for i, r := range records {
		if _, waits := m.unsynced[uint64(r.Index)]; waits {
			return records[:i]
		}
	}
	return records
}

// adopt skips the records that this node already has, because the network may duplicate and reorder replies.
func (m *machine) adopt(records []store.Record) {
	for _, r := range records {
		if r.Index == m.store.Index()+1 {
			m.store.Commit(r)
		}
	}
}

func (m *machine) Wake() {
	m.host.Wall() // A clock fault takes effect only on a node that reads its clock.
	if id := m.host.ID(); id != store.Primary {
		m.host.Send(store.Primary, envelope{Message: store.Message{Kind: store.Follow, Index: m.store.Index()}, Node: id})
	}
	m.host.WakeAt(m.host.Now() + copyInterval)
}
