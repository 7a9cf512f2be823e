package machine

import (
	"net/netip"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// limit is what a process is short of.
type limit struct {
	harness.Pressure
	descriptors int // how many it may have
}

// shortage is the latest time that a process has met a limit.
type shortage struct {
	of     harness.Resource
	under  *limit
	at     int64
	logged int // the length of the log
}

// SetLimit limits the memory or the descriptors of the process that runs, and of no later one.
// The zero Limit lifts that, and needs no process.
func (m *Machine) SetLimit(l harness.Limit) {
	m.limit = nil
	switch l.Of {
	case harness.Descriptors:
		m.limit = &limit{Pressure: harness.Pressure{Limit: l}, descriptors: m.process.descriptors() + l.Spare}
	case harness.Memory:
		m.limit = &limit{Pressure: harness.Pressure{Limit: l, Bytes: l.MemoryFor(int64(m.Memory()))}}
		m.process.notify() // it may be over the limit already
	}
}

// Pressure tells what the process has met of the limit in force.
func (m *Machine) Pressure() harness.Pressure {
	if m.limit == nil {
		return harness.Pressure{}
	}
	return m.limit.Pressure
}

// Knock connects to an address, and hangs up a little later without a word.
func (m *Machine) Knock(to netip.AddrPort) {
	now := m.c.clock.Now()
	s := m.connect(&process{now: now, outside: func() {}}, to)
	later := now + int64(100*time.Millisecond)
	m.c.at(later, func() {
		if !s.forgotten() {
			s.close(later)
		}
	})
}

// descriptors counts the open ones, without those that only the simulation has.
func (p *process) descriptors() (n int) {
	for _, f := range p.files {
		switch f.(type) {
		case nil, *syncing, *signals:
		default:
			n++
		}
	}
	return n
}

// refusalCost is how long a call takes that fails for lack of a descriptor. Some servers retry accept
// without a delay, and at the usual cost one virtual second of that takes ten million calls.
const refusalCost = 100 * time.Microsecond

// opening makes a host call that opens a descriptor fail if there is none to spare. As on Linux,
// that comes before any other error, so accept fails also while nobody waits.
func opening(call func(*process, memory, []uint64) errno) func(*process, memory, []uint64) errno {
	return func(p *process, m memory, a []uint64) errno {
		if l := p.m.limit; l != nil && l.Limit.Of == harness.Descriptors && p.descriptors() >= l.descriptors {
			p.meet(l)
		} else if p.nofile <= 0 || int64(p.descriptors()) < p.nofile {
			return call(p, m, a)
		}
		p.now += int64(refusalCost)
		return eMFILE
	}
}

// checkMemory kills a process that is over its limit: nothing of its memory can be reclaimed.
func (p *process) checkMemory() {
	if l := p.m.limit; l != nil && l.Limit.Of == harness.Memory && int64(p.m.Memory()) > l.Bytes {
		p.meet(l)
		panic(killed)
	}
}

func (p *process) meet(l *limit) {
	l.Hits++
	p.short = shortage{of: l.Limit.Of, under: l, at: p.now, logged: p.m.log.Len()}
}

// blameLimit notes in the exit of a process that it has ended over a limit, if it has.
func (p *process) blameLimit(e *Exit) {
	s := p.short
	recent := s.under != nil && (s.under == p.m.limit || p.now-s.at <= int64(harness.GivingUp))
	if !recent || e.Status < 0 || harness.Unintended(p.m.log.Since(s.logged)) {
		return
	}
	if e.OutOf = s.of; s.of == harness.Memory {
		e.How = harness.OOMKilled
	}
}
