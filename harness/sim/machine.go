package sim

import (
	"fmt"
	"io"
	"math/rand/v2"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk"
	"github.com/assay-chaos/assay/harness/internal/lifecycle"
	"github.com/assay-chaos/assay/harness/internal/nodelog"
	"github.com/assay-chaos/assay/harness/internal/skew"
	"github.com/assay-chaos/assay/harness/internal/virtual"
)

// Epoch is the true wall-clock time at virtual time 0.
var Epoch = virtual.Epoch

// epoch is Epoch in Unix nanoseconds.
var epoch = Epoch.UnixNano()

// machine is what a node runs on: the Host of one process after the other.
type machine struct {
	w    *World
	id   int
	disk Disk
	log  nodelog.Log
	life *lifecycle.Node

	// The process.
	off      bool // without power, until the next one starts
	up       bool
	node     Node // nil while down
	inc      uint32
	work     uint64
	rand     *rand.Rand
	requests []uint32      // slots of the calls it has
	wakeAt   int64         // when it wants to be woken; -1: not
	wakeFor  time.Duration // the same on its own clock
	wake     virtual.Timer // the event that wakes it, perhaps too early
	wakeTime int64         // of that event
	paused   bool
	held     []uint32 // slots of what has arrived while it was paused
	backlog  int      // how many of them are messages
	felt     harness.Felt

	// Faults.
	trap       *trap // nil: no kill waits for a moment
	clocks     skew.Clocks
	spared     int           // see harness.DiskProbe
	rot        virtual.Timer // the next corruption
	nodeRand   rand.PCG      // the source of rand
	bootRand   rand.PCG
	toRand     rand.PCG // delays from clients
	fromRand   rand.PCG // delays to clients
	errRefused error
	errReset   error
}

var _ Host = (*machine)(nil)

func (m *machine) ID() int          { return m.id }
func (m *machine) Nodes() int       { return m.w.cfg.Nodes }
func (m *machine) Rand() *rand.Rand { return m.rand }
func (m *machine) Disk() *Disk      { return &m.disk }

// Now also notes what the process was told, as Wall does.
func (m *machine) Now() time.Duration {
	now := m.w.Now()
	reading := m.clocks.Monotonic(now)
	m.felt.MonotonicAt, m.felt.MonotonicLead = now, time.Duration(reading-now)
	return time.Duration(reading)
}

// Wall also notes what the process was told: the truth about a wrong clock.
func (m *machine) Wall() int64 {
	wall := epoch + m.w.Now() + int64(m.ClockOffset())
	m.felt.ClockReads++
	m.felt.ClockOffset = time.Duration(wall - epoch - m.w.Now())
	return wall
}

// ClockOffset implements [lifecycle.Machine].
func (m *machine) ClockOffset() time.Duration { return m.clocks.WallOffset(m.w.Now()) }

func (m *machine) Send(to int, msg any) {
	if to < 0 || to >= len(m.w.machines) || to == m.id {
		m.fail(fmt.Errorf("send to node %d: the receiver must be a different node, from 0 to %d", to, len(m.w.machines)-1))
		return
	}
	if m.sending(); m.muted() {
		m.Mark("ended-while-sending")
		return
	}
	m.w.send(m.id, to, msg)
}

func (m *machine) Shared() bool { return m.w.cfg.Net.duplicates() || m.w.cfg.Trace != nil }

func (m *machine) Reply(id uint64, resp any) {
	if !m.muted() {
		m.w.reply(m, id, resp)
	}
}

// WakeAt leaves an event that is due earlier where it is. It will find that it
// is too early and put itself off: a node that moves its deadline with every
// message costs one event per period, not one per message.
func (m *machine) WakeAt(at time.Duration) {
	if at < 0 {
		m.wakeAt = -1
		return
	}
	m.wakeFor, m.wakeAt = at, max(m.clocks.When(int64(at)), m.w.Now())
	if m.wake == (virtual.Timer{}) || m.wakeAt < m.wakeTime {
		m.w.loop.Cancel(m.wake)
		m.armWake()
	}
}

func (m *machine) armWake() {
	var it *virtual.Item
	it, m.wake = m.w.loop.Push(m.wakeAt, kindWake)
	it.Node = int32(m.id)
	m.wakeTime = m.wakeAt
}

// wakeDue is the event of WakeAt.
func (m *machine) wakeDue() {
	m.wake = virtual.Timer{}
	switch {
	case m.wakeAt < 0:
	case m.wakeAt > m.w.Now():
		m.armWake()
	default:
		m.wakeAt = -1
		if m.w.cfg.Trace != nil {
			m.w.trace(Event{Kind: EventWake, Node: m.id, Peer: -1})
		}
		m.work++
		m.w.acting = m
		m.node.Wake()
		m.w.acting = nil
	}
}

func (m *machine) Logf(format string, args ...any) { m.log.Printf(m.w.Now(), format, args...) }

// fail ends the run because the node did something that no node may.
func (m *machine) fail(err error) {
	m.w.loop.Fail(fmt.Errorf("node %d (incarnation %d): %w", m.id, m.inc, err))
}

// Status implements [lifecycle.Machine].
func (m *machine) Status() harness.Status {
	return harness.Status{Up: m.up, Paused: m.paused, Incarnation: uint64(m.inc), Work: m.work}
}

// Pressure, Felt and Log implement [lifecycle.Machine].
func (m *machine) Pressure() harness.Pressure { return harness.Pressure{} }
func (m *machine) Felt() harness.Felt         { return m.felt }
func (m *machine) FollowLog(w io.Writer)      { m.log.Follow(w) }
func (m *machine) Log() []byte                { return m.log.Bytes() }

// BootDelay implements [lifecycle.Machine].
func (m *machine) BootDelay() time.Duration {
	return time.Duration(m.w.bootDelay.Draw(m.bootRand.Uint64()))
}

// Boot implements [lifecycle.Machine]. A node that refuses to start has crashed.
func (m *machine) Boot() error {
	w := m.w
	m.disk.noteStart()
	m.inc++
	m.up = true
	if m.off {
		m.off = false
		w.breakSilence(m)
	}
	m.seedNode()
	m.rand = rand.New(&m.nodeRand)
	w.trace(Event{Kind: EventBoot, Node: m.id, Peer: -1, ID: uint64(m.inc)})
	w.acting = m
	node, err := w.cfg.System.Boot(m)
	w.acting = nil
	switch {
	case err != nil:
		m.crashed(harness.Crash{How: "refused to start: " + err.Error(), DiskError: disk.Errno(err)}, "", true)
		return nil
	case node == nil:
		m.fail(fmt.Errorf("boot: System.Boot returned no node and no error"))
	}
	m.node, m.up = node, node != nil
	return nil
}

// Kill implements [lifecycle.Machine].
func (m *machine) Kill() {
	if !m.up {
		return
	}
	written := m.disk.unsynced()
	m.end()
	m.felt.Lost += gone(written)
	m.w.trace(Event{Kind: EventCrash, Node: m.id, Peer: -1, ID: uint64(m.inc)})
}

// end takes the process away: everything in its memory is gone, and clients whose
// requests it had see their connections break.
func (m *machine) end() {
	w := m.w
	m.markEnd()
	m.disk.hung = nil
	m.paused, m.backlog = false, 0
	for _, slot := range m.held {
		it := w.loop.Item(slot)
		switch it.Kind {
		case kindRequest:
			id := it.ID
			w.loop.Release(slot)
			w.answer(m, id, nil, reset)
			continue
		case kindMessage:
			w.dropped(&w.stats.Down, "down", int(it.From), m.id, it.ID, it.Msg)
		case kindWake:
			m.wake = virtual.Timer{}
		}
		w.loop.Release(slot)
	}
	m.held = m.held[:0]
	for _, slot := range m.requests {
		k := &w.calls[slot]
		k.served = false
		w.answer(m, uint64(k.gen)<<slotBits|uint64(slot), nil, reset)
	}
	m.requests = m.requests[:0]
	w.loop.Cancel(m.wake)
	m.wake, m.wakeAt = virtual.Timer{}, -1
	m.up, m.node = false, nil
}

// Wipe implements [lifecycle.Machine].
func (m *machine) Wipe() {
	m.end()
	m.disk.wipe()
	m.SetDisk(harness.Disk{})
	m.w.trace(Event{Kind: EventWipe, Node: m.id, Peer: -1})
}

// Pause implements [lifecycle.Machine].
func (m *machine) Pause() {
	if m.up && !m.paused {
		m.paused = true
		m.w.trace(Event{Kind: EventPause, Node: m.id, Peer: -1})
	}
}

// Resume implements [lifecycle.Machine]. Events that arrived during the pause happen now, in order.
func (m *machine) Resume() {
	if !m.paused {
		return
	}
	m.paused, m.backlog = false, 0
	m.work++ // if only to notice the time
	m.w.trace(Event{Kind: EventResume, Node: m.id, Peer: -1})
	for _, slot := range m.held {
		t := m.w.loop.Insert(m.w.Now(), slot)
		if m.w.loop.Item(slot).Kind == kindWake {
			m.wake, m.wakeTime = t, m.w.Now()
		}
	}
	m.held = m.held[:0]
}

// SetClock implements [lifecycle.Machine]. It reschedules the node's timer.
func (m *machine) SetClock(c harness.Clock) {
	m.clocks.Set(m.w.Now(), c)
	if m.wakeAt >= 0 {
		m.WakeAt(m.wakeFor)
	}
	if m.w.cfg.Trace != nil {
		m.w.trace(Event{Kind: EventClock, Node: m.id, Peer: -1, Note: c.String()})
	}
}
