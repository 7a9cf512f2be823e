//go:build unix

package gauntlet

import (
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/testdata/faulty"
)

// An envelope carries a request to the primary, and its answer back.
type envelope struct {
	Request faulty.Request
	Answer  faulty.Answer
	Node    int    // that the client called
	Call    uint64 // at that node

	received func()
}

// faultyMachine is a node of the faulty store in the sim world.
type faultyMachine struct {
	host     sim.Host
	store    *faulty.Store
	unsynced map[uint64]envelope // by request
}

func (*faultySystem) Boot(h sim.Host) (sim.Node, error) {
	records := h.Disk().Read(logFile)
	store, intact := faulty.Recover(records)
	if intact < len(records) {
		h.Disk().Truncate(logFile, int64(intact))
	}
	return &faultyMachine{h, store, map[uint64]envelope{}}, nil
}

func (m *faultyMachine) Request(call uint64, request any) {
	e := request.(envelope)
	e.Node = m.host.ID()
	e.Call = call
	e.received()

	switch e.Request.Symptom {
	case faulty.Panic:
		panic("generated failure")
	case faulty.Hang:
		return
	case faulty.Error:
		m.host.Reply(call, faulty.Answer{})
	default:
		m.deliver(faulty.Primary, e)
	}
}

func (m *faultyMachine) deliver(to int, e envelope) {
	if to == m.host.ID() {
		m.Receive(to, e)
		return
	}
	m.host.Send(to, e)
}

func (m *faultyMachine) Receive(_ int, message any) {
	e := message.(envelope)
	if e.Answer != nil {
		m.host.Reply(e.Call, e.Answer)
		return
	}
	if m.store.Executed(e.Request) {
		return
	}

	e.Answer = m.store.Execute(e.Request)
	token := uint64(e.Request.ID)
	m.unsynced[token] = e
	m.host.Disk().Append(logFile, e.Request.Record())
	m.host.Disk().Sync(token)
}

func (m *faultyMachine) Synced(token uint64) {
	e := m.unsynced[token]
	delete(m.unsynced, token)
	m.deliver(e.Node, e)
}

func (*faultyMachine) Wake() {}
