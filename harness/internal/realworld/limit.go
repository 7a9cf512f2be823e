//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"net"
	"regexp"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
)

// limit is the latest limit of one node, under the node's lock.
type limit struct {
	args         agent.ProcessArgs
	agent        *channel // nil: it is not in force
	lease        lease
	since, until int64 // when it was set and lifted, on the executor's clock
	hit          bool  // the node reached it before it was lifted
	ended        bool  // the node exited because of it, and must be restarted
}

// tryLimit checks that the agent can limit a resource, using the first running node.
func (w *World) tryLimit(ctx context.Context, a *channel, r harness.Resource) error {
	for _, n := range w.nodes {
		if pid, err := w.mainProcess(ctx, n); err == nil {
			return a.call(ctx, agent.OpTryLimit, agent.ProcessArgs{PID: pid, Limit: harness.Limit{Of: r}}, nil)
		}
	}
	return errors.New("no node is running")
}

// SetLimit implements [harness.World]. Memory is that of the node's control group, with its
// share of the page cache.
func (w *World) SetLimit(ctx context.Context, number int, l harness.Limit, lease time.Duration) error {
	if l == (harness.Limit{}) && w.healAhead(ctx, number, w.undoLimit) {
		return nil
	}
	n, unlock, err := w.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	if l == (harness.Limit{}) {
		err = w.healLimit(ctx, n)
	} else if err = errors.Join(l.Validate(), checkLease(lease)); err == nil {
		err = w.setLimit(ctx, n, l, lease)
	}
	if err != nil {
		return fmt.Errorf("limit of node %d: %w", number, err)
	}
	return nil
}

func (w *World) setLimit(ctx context.Context, n *member, l harness.Limit, lease time.Duration) error {
	pid, err := w.mainProcess(ctx, n)
	if err != nil {
		return err
	}
	a, err := w.processAgent(l.Of.Capability())
	if err != nil {
		return err
	}
	if err := w.lift(ctx, n); err != nil {
		return err
	}
	n.limit = limit{args: agent.ProcessArgs{PID: pid, Limit: l}, agent: a, since: w.Now()}
	n.limit.lease.set(n, lease, w.heal(n, "lift its limit", func(ctx context.Context) error { return w.healLimit(ctx, n) }))
	if err := a.call(ctx, agent.OpLimit, n.limit.args, nil); err != nil {
		return err
	}
	if l.Of == harness.Descriptors {
		knock(ctx, n.first)
	}
	return nil
}

// knock opens and closes a connection, so that the node needs a new descriptor.
func knock(ctx context.Context, addr string) {
	dialer := net.Dialer{Timeout: time.Second}
	if conn, err := dialer.DialContext(ctx, "tcp", addr); err == nil {
		_ = conn.Close() // nothing was written
	}
}

// lift restores a node's original limits.
func (w *World) lift(ctx context.Context, n *member) error {
	l := &n.limit
	if l.agent == nil {
		return nil
	}
	var met harness.Pressure
	if err := l.agent.call(ctx, agent.OpLift, l.args, &met); err != nil {
		return err
	}
	l.lease.end()
	l.agent, l.until, l.hit = nil, w.Now(), met.Hits > 0
	return nil
}

// healLimit lifts a limit, and restarts a node that exited because of it. A node that was killed or wiped
// since stays down.
func (w *World) healLimit(ctx context.Context, n *member) error {
	if err := w.lift(ctx, n); err != nil || !n.limit.ended || n.killed.timer != nil || n.container.Load() == nil {
		return err
	}
	return w.start(ctx, n)
}

// forgetLimit ends the limit of a process that is gone, before the next one starts.
func (w *World) forgetLimit(ctx context.Context, n *member) error {
	if n.limit.args.PID == 0 {
		return nil
	}
	if s, _, err := w.inspect(ctx, n); err != nil || s.Up {
		return err
	}
	err := w.lift(ctx, n)
	n.limit.args.PID, n.limit.ended = 0, false
	return err
}

// Pressure implements [harness.World]. It fails if the kernel has another limit than was set.
func (w *World) Pressure(ctx context.Context, number int) (harness.Pressure, error) {
	n, unlock, err := w.lock(number)
	if err != nil {
		return harness.Pressure{}, err
	}
	defer unlock()
	return n.limit.pressure(ctx)
}

func (l *limit) pressure(ctx context.Context) (p harness.Pressure, err error) {
	if l.agent != nil {
		err = l.agent.call(ctx, agent.OpPressure, l.args, &p)
	}
	return p, err
}

// blameLimit attributes a crash to a resource limit, if one explains it.
func (w *World) blameLimit(c *crash, status int) {
	n := w.nodes[c.Node]
	n.mu.Lock()
	defer n.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), healTimeout)
	defer cancel()
	l := &n.limit
	present := l.args.PID != 0 // no other process was started since
	if !l.covers(c.At, present, status) || !l.explains(ctx, c, status) {
		return
	}
	if c.OutOf = l.args.Limit.Of; c.OutOf == harness.Memory && status == statusKilled {
		c.How = harness.OOMKilled // an engine may miss it
	}
	if l.ended = present; l.agent == nil {
		w.heal(n, "start", func(ctx context.Context) error { return w.healLimit(ctx, n) })()
	}
}

// covers reports whether an exit that was observed at a time may be due to the limit. An OOM kill is
// immediate, but its event may arrive late.
func (l *limit) covers(at int64, present bool, status int) bool {
	var grace time.Duration
	switch {
	case status == statusKilled:
		grace = eventsTimeout
	case present:
		grace = harness.GivingUp
	}
	return at >= l.since && (l.agent != nil || at <= l.until+int64(grace))
}

// noMemory matches the messages that programs and their runtimes print for ENOMEM.
var noMemory = regexp.MustCompile(`(?i)out ?of ?memory|cannot allocate memory|failed to create new OS thread`)

// explains reports whether an exit is an expected result of the limit.
func (l *limit) explains(ctx context.Context, c *crash, status int) bool {
	met, _ := l.pressure(ctx) // on failure, the zero value excuses no crash
	switch l.args.Limit.Of {
	case harness.Memory:
		return status == statusKilled || met.OOMKills > 0 || c.oomKilled || noMemory.MatchString(c.Log)
	case harness.Descriptors:
		return (l.hit || met.Hits > 0) && gaveUp(status, c.Log)
	}
	return false
}
