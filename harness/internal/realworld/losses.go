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

// losses are the parts of the world that were lost, and whether this process itself
// was there all the time. After a fatal loss nothing more is noted: what follows from
// it would only hide it.
type losses struct {
	now    func() int64 // the executor's clock
	closed *atomic.Bool // the world is closing: nothing is lost any more

	fatal atomic.Bool
	awake atomic.Int64 // when this process was last seen to run; 0: not watched yet

	mu    sync.Mutex
	noted []*harness.Loss
}

// A process that did not run for longer than standstill cannot tell what happened
// meanwhile: operations ran into their time limits, phases and leases went by, and
// from [agent.RunLease] on the reaper has removed the cluster. A laptop's lid, Ctrl-Z
// and a debugger do that; a busy machine gives every process its turn far sooner.
const (
	standstill = 3 * time.Second
	pulse      = 500 * time.Millisecond
)

// add notes a loss, at once. What is known of it may come later: replace gives it
// other words, or takes it back when there are none.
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

// err is why nothing more may be asked of the cluster: its addresses may be another's.
func (l *losses) err() error {
	l.look()
	if !l.fatal.Load() {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return fmt.Errorf("%w: %s", harness.ErrWorldLost, l.noted[len(l.noted)-1].What)
}

// look finds out whether this process stood still. Whoever runs first after that
// notes it, so that nobody goes on as if nothing had been.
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
		l.note(true, fmt.Sprintf("the harness stalled for %s (it was stopped, or got no CPU time), so that interval was not observed", textfmt.Span(still)))
	}
	l.awake.Store(now)
}

// watch looks again and again, until the world is closed.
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
	// explainSoon is how long a loss may wait for its reason, so that whoever acts
	// on it at once can tell it.
	explainSoon = 100 * time.Millisecond
	// explainTimeout bounds the question for it.
	explainTimeout = 2 * time.Second
)

// mind notes a loss when an agent ends before it was let go.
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

// tellDisconnected notes a loss when somebody took a container of the run out of the
// cluster's network. One that ends leaves it too: that is told by whoever minds it.
func (w *World) tellDisconnected(id string) {
	ctx, cancel := context.WithTimeout(context.Background(), tellTimeout)
	defer cancel()
	c, err := w.runtime.Inspect(ctx, id)
	switch {
	case errors.Is(err, backend.ErrNotFound):
	case err != nil:
		w.losses.add(true, fmt.Sprintf("a container left the cluster's network, but the container engine did not report which one: %v", err))
	case c.Running && c.Labels[agent.LabelRun] == w.run:
		what, _ := duty(c.Labels[agent.LabelRole], c.Labels[agent.LabelNode])
		w.losses.add(true, what+" was disconnected externally (docker network disconnect)")
	}
}

// duty says what an agent is there for, and whether the cluster is lost without it.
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

// endOf says how an agent ended, as far as the engine knows.
func (w *World) endOf(ctx context.Context, c *channel) string {
	if c.parted.Load() {
		return fmt.Sprintf("it received no heartbeat from the harness for %s and is removing the cluster", textfmt.Span(agent.RunLease))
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

// ending says how a container's main process ended.
func ending(s backend.State) string {
	switch {
	case s.OOMKilled:
		return harness.OOMKilled
	case s.ExitCode > 128 && s.ExitCode < 128+65:
		return fmt.Sprintf("was killed by signal %d", s.ExitCode-128)
	}
	return fmt.Sprintf("exited with status %d", s.ExitCode)
}
