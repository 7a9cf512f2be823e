//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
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

// Losses implements [harness.World].
func (w *World) Losses() []harness.Loss { return w.losses.all() }

// Workers implements [harness.Executor]. An operation begins only while the reaper and the address
// holders are attached to this process. After the cluster is removed, its addresses may belong to a
// different run, whose data a client would read and write.
func (w *World) Workers(n int, do func(ctx context.Context, worker int, op *history.Op) error) {
	w.RealExecutor.Workers(n, func(ctx context.Context, worker int, op *history.Op) error {
		if err := w.losses.err(); err != nil {
			return harness.Definite(err) // nothing was sent
		}
		return do(ctx, worker, op)
	})
}

const (
	// explainSoon is how long recording a loss waits for its cause, so that the first report includes it.
	explainSoon = 100 * time.Millisecond
	// explainTimeout bounds the query for that cause.
	explainTimeout = 2 * time.Second
)

// mind records a loss if an agent exits unexpectedly.
func (w *World) mind(c *channel, role, node string) {
	what, fatal := duty(role, node)
	<-c.closed
	if c.released.Load() || w.closing.Load() {
		return
	}
	reason := make(chan string, 1)
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), explainTimeout)
		defer cancel()
		reason <- fmt.Sprintf("%s was lost: %s", what, w.endOf(ctx, c))
	}()
	select {
	case told := <-reason:
		w.losses.add(fatal, told)
	case <-time.After(explainSoon):
		replace := w.losses.add(fatal, what+" was lost")
		replace(<-reason)
	}
}

// tellDisconnected records a loss if a running container was disconnected from the cluster's network. An
// exit also disconnects a container, but [World.mind] reports that.
func (w *World) tellDisconnected(id string) {
	ctx, cancel := context.WithTimeout(context.Background(), tellTimeout)
	defer cancel()
	c, err := w.runtime.Inspect(ctx, id)
	switch {
	case errors.Is(err, backend.ErrNotFound):
	case err != nil:
		w.losses.add(true, fmt.Sprintf("a container left the cluster's network, "+
			"but the container engine did not report which one: %v", err))
	case c.Running && c.Labels[agent.LabelRun] == w.run:
		what, _ := duty(c.Labels[agent.LabelRole], c.Labels[agent.LabelNode])
		w.losses.add(true, what+" was disconnected externally (docker network disconnect)")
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

// endOf describes how an agent exited.
func (w *World) endOf(ctx context.Context, c *channel) string {
	if c.parted.Load() {
		return fmt.Sprintf("it received no heartbeat from the harness for %s and is removing the cluster",
			textfmt.Span(agent.RunLease))
	}
	s, err := w.runtime.Inspect(ctx, c.name)
	switch {
	case errors.Is(err, backend.ErrNotFound):
		return "its container no longer exists"
	case err != nil:
		return fmt.Sprintf("the container engine does not respond: %v", err)
	case s.Running:
		return "the connection to it was lost"
	}
	return "it " + ending(s) + c.stderr.note()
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
