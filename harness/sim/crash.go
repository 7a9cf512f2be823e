package sim

import (
	"fmt"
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
		m.crashed(fmt.Sprintf("panicked: %v", r), stack.Callers(), "")
	}
}

// guard calls f as the loop calls what happens.
func (w *World) guard(f func()) {
	defer events{w}.Recover()
	f()
}

// crashed ends a process that has ended by itself. The machine goes on, and its disk
// keeps what it was given.
func (m *machine) crashed(how, stack, diskError string) {
	m.end()
	m.Logf("%s%s", how, stack)
	how, _, _ = strings.Cut(how, "\n")
	damaged := diskError == "" && m.felt.Betrayed() && !strings.HasPrefix(how, "panicked: runtime error")
	m.life.Exited(harness.Crash{How: how, Log: string(m.log.Tail(nodelog.CrashLimit)), DiskError: diskError, Damaged: damaged}, stack != "")
	m.w.trace(Event{Kind: EventCrash, Node: m.id, Peer: -1, ID: uint64(m.inc), Note: how})
}
