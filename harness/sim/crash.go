package sim

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/stack"
)

// Recover implements [virtual.World]. A node that has panicked is the end of its
// process, and not of the run: what becomes of the others is a question to the system.
// Any other panic passes.
func (w events) Recover() {
	m := w.acting
	if m == nil {
		return
	}
	w.acting = nil
	if r := recover(); r != nil {
		m.crashed(fmt.Sprintf("panicked: %v", r), stack.Callers())
	}
}

// guard calls f as the loop calls what happens.
func (w *World) guard(f func()) {
	defer events{w}.Recover()
	f()
}

// crashed ends a process that has ended by itself. The machine goes on, and its disk
// keeps what it was given.
func (m *machine) crashed(how, stack string) {
	m.end()
	m.Logf("%s%s", how, stack)
	how, _, _ = strings.Cut(how, "\n")
	m.ended = how
	damaged := m.felt.Betrayed() && !strings.HasPrefix(how, "panicked: runtime error")
	m.w.crashes = append(m.w.crashes, harness.Crash{Node: m.id, At: m.w.Now(), How: how, Log: string(m.log.tail(crashLog)), Damaged: damaged})
	m.w.trace(Event{Kind: EventCrash, Node: m.id, Peer: -1, ID: uint64(m.inc), Note: how})
	m.wakeBooters()
}

// crashLog is how much of its log is told of a process that has crashed, in bytes.
const crashLog = 4 << 10

// tail returns the last lines, of n bytes at most.
func (l *nodeLog) tail(n int) []byte {
	b := l.buf
	if len(b) > n {
		b = b[len(b)-n:]
		b = b[bytes.IndexByte(b, '\n')+1:]
	}
	return b
}
