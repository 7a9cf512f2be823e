//go:build unix

package gauntlet

import (
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/replica"
)

const logFile = "log"

// machine is a node in the sim world.
type machine struct {
	host     sim.Host
	replica  *replica.Replica
	unsynced map[uint64]replica.Values // answers, by request
}

func (system) Boot(h sim.Host) (sim.Node, error) {
	records := h.Disk().Read(logFile)
	r, intact := replica.Recover(records)
	if intact < len(records) {
		h.Disk().Truncate(logFile, int64(intact))
	}
	m := &machine{h, r, map[uint64]replica.Values{}}
	m.Wake()
	return m, nil
}

func (m *machine) Request(id uint64, q any) {
	effects := m.replica.Handle(q.(replica.Request))
	if effects.Append != nil {
		m.host.Disk().Append(logFile, effects.Append)
	}
	switch {
	case effects.Sync:
		m.unsynced[id] = effects.Answer
		m.host.Disk().Sync(id)
	case effects.Answer != nil:
		m.host.Reply(id, effects.Answer)
	}
}

func (m *machine) Synced(id uint64) {
	m.host.Reply(id, m.unsynced[id])
	delete(m.unsynced, id)
}

func (m *machine) Receive(from int, message any) {
	switch message := message.(type) {
	case replica.Request:
		m.host.Send(from, m.replica.Handle(message).Answer)
	case replica.Values:
		m.replica.Adopt(message)
	}
}

func (m *machine) Wake() {
	m.host.Wall() // A clock fault takes effect only on a node that reads its clock.
	if m.host.ID() != replica.Primary {
		m.host.Send(replica.Primary, replica.Request{Op: replica.Copy})
	}
	m.host.WakeAt(m.host.Now() + replica.CopyInterval)
}
