//go:build !wasip1

package realworld

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// losses records the failures of the world itself, including stalls of this process. Nothing is recorded
// after a fatal loss, because its consequences would obscure it.
type losses struct {
	now    func() int64 // the executor's clock
	closed *atomic.Bool // the world is closing: nothing is lost any more

	fatal atomic.Bool
	awake atomic.Int64 // when this process was last seen to run; 0: not watched yet

	mu    sync.Mutex
	noted []*harness.Loss
}

// A stall longer than standstill invalidates the run: operations time out, phases and leases expire, and
// after [agent.RunLease] the reaper removes the cluster. Suspension, Ctrl-Z and debuggers cause such
// stalls; a busy machine causes much shorter ones.
const (
	standstill = 3 * time.Second
	pulse      = 500 * time.Millisecond
)

// add records a loss immediately. The result replaces its description later, or withdraws the loss if
// passed "".
func (l *losses) add(fatal bool, what string) (replace func(what string)) {
	l.look()
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.note(fatal, what)
}

func (l *losses) note(fatal bool, what string) (replace func(what string)) {
	if l.fatal.Load() || l.closed.Load() {
		return func(string) {}
	}
	one := &harness.Loss{At: l.now(), What: what, Fatal: fatal}
	l.noted = append(l.noted, one)
	if fatal {
		l.fatal.Store(true)
	}
	return func(what string) {
		l.mu.Lock()
		defer l.mu.Unlock()
		one.What = what
	}
}

// all returns a copy of what was lost so far.
func (l *losses) all() []harness.Loss {
	l.look()
	l.mu.Lock()
	defer l.mu.Unlock()
	var out []harness.Loss
	for _, one := range l.noted {
		if one.What != "" {
			out = append(out, *one)
		}
	}
	return out
}

// err returns an error after a fatal loss, when the cluster's addresses may belong to another run.
func (l *losses) err() error {
	l.look()
	if !l.fatal.Load() {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return fmt.Errorf("%w: %s", harness.ErrWorldLost, l.noted[len(l.noted)-1].What)
}

// look records a loss if this process has stalled. Every accessor calls it, so the first goroutine to run
// after a stall detects it.
func (l *losses) look() {
	if last := l.awake.Load(); last == 0 || l.now()-last <= int64(standstill) {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lookLocked()
}

func (l *losses) lookLocked() {
	now := l.now()
	if still := time.Duration(now - l.awake.Load()); still > standstill {
		l.note(true, fmt.Sprintf("the harness stalled for %s (it was stopped, or got no CPU time), "+
			"so that interval was not observed", textfmt.Span(still)))
	}
	l.awake.Store(now)
}

// watch checks for stalls until the world is closed.
func (l *losses) watch(closed <-chan struct{}) {
	l.awake.Store(l.now())
	tick := time.NewTicker(pulse)
	defer tick.Stop()
	for {
		select {
		case <-closed:
			return
		case <-tick.C:
			l.mu.Lock()
			l.lookLocked()
			l.mu.Unlock()
		}
	}
}

// duty describes an agent's purpose, and reports whether its loss is fatal.
func duty(role, node string) (what string, vital bool) {
	switch role {
	case agent.RoleReaper:
		return "the reaper (the agent that removes the cluster if the harness dies)", true
	case agent.RoleLink:
		return "the agent that impairs the links to node " + node, false
	case agent.RoleDisks:
		return "the agent that serves the nodes' disks", true
	case agent.RoleProcess:
		return "the agent that stops or limits the nodes' processes", true // nobody else can undo that
	case agent.RoleHolder:
		return "the agent that holds the address of node " + node, true
	case agent.RoleClock:
		return "the agent that sets the clock of node " + node, false
	}
	return "the agent that cuts links between nodes", false
}

// ending describes how a container's main process exited.
func ending(s backend.State) string {
	switch {
	case s.OOMKilled:
		return harness.OOMKilled
	case signalOf(s.ExitCode) != 0:
		return fmt.Sprintf("was killed by signal %d", signalOf(s.ExitCode))
	}
	return fmt.Sprintf("exited with status %d", s.ExitCode)
}

// signalOf returns the signal that an exit status stands for, or 0.
func signalOf(status int) int {
	if status > 128 && status <= 128+64 {
		return status - 128
	}
	return 0
}
