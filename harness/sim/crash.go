package sim

import (
	"fmt"
	"runtime"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/nodelog"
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
	switch r := recover().(type) {
	case nil:
	case *harness.BootInterruption:
		m.life.Interrupt(r)
	default:
		m.panicked(r, stack.Callers())
	}
}

// guard calls f as the loop calls what happens.
func (w *World) guard(f func()) {
	defer events{w}.Recover()
	f()
}

// panicked ends a process that panicked with a value. Damaged files excuse only a deliberate panic.
func (m *machine) panicked(value any, stack string) {
	_, isRuntimeError := value.(runtime.Error)
	deliberate := !isRuntimeError && !harness.Unintended(fmt.Appendf(nil, "panic: %v", value))
	how := fmt.Sprintf("panicked: %v", value)
	m.crashed(harness.Crash{How: how, Panicked: true}, stack, deliberate)
}

// crashed ends a process that has crashed. The machine keeps running, so its disk loses nothing.
func (m *machine) crashed(c harness.Crash, stack string, deliberate bool) {
	m.end()
	m.Logf("%s%s", c.How, stack)
	c.How, _, _ = strings.Cut(c.How, "\n")
	c.Log = string(m.log.Tail(nodelog.CrashLimit))
	c.Damaged = deliberate && c.DiskError == "" && m.felt.Betrayed()
	m.life.Exited(c, c.Panicked)
	m.w.trace(Event{Kind: EventCrash, Node: m.id, Peer: -1, ID: uint64(m.inc), Note: c.How})
}
