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

// limits restricts the nodes' CPU time, memory and file descriptors.
type limits struct {
	*cluster
	processAgents *processAgents
	processes     *processes

	perNode[limit]
}

// limit is the latest limit of one node, under the node's lock.
type limit struct {
	args         agent.ProcessArgs
	agent        *channel // nil: it is not in force
	lease        lease
	since, until int64 // when it was set and lifted, on the executor's clock
	hit          bool  // the node reached it before it was lifted
	ended        bool  // the node exited because of it, and must be restarted
}

// SetLimit implements [harness.World]. Memory is that of the node's control group, with its
// share of the page cache.
func (lm *limits) SetLimit(ctx context.Context, number int, l harness.Limit, lease time.Duration) error {
	if l == (harness.Limit{}) && lm.healAhead(ctx, number, lm.undoLimit) {
		return nil
	}
	n, unlock, err := lm.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	if l == (harness.Limit{}) {
		err = lm.healLimit(ctx, n)
	} else if err = errors.Join(l.Validate(), checkLease(lease)); err == nil {
		err = lm.setLimit(ctx, n, l, lease)
	}
	if err != nil {
		return fmt.Errorf("limit of node %d: %w", number, err)
	}
	return nil
}

func (lm *limits) setLimit(ctx context.Context, n *member, l harness.Limit, lease time.Duration) error {
	pid, err := lm.mainProcess(ctx, n)
	if err != nil {
		return err
	}
	a, err := lm.processAgents.processAgent(l.Of.Capability())
	if err != nil {
		return err
	}
	if err := lm.lift(ctx, n); err != nil {
		return err
	}
	*lm.of(n) = limit{args: agent.ProcessArgs{PID: pid, Limit: l}, agent: a, since: lm.exec.Now()}
	undo := func(ctx context.Context) error { return lm.healLimit(ctx, n) }
	lm.of(n).lease.set(n, lease, lm.heal(n, "lift its limit", undo))
	if err := a.call(ctx, agent.OpLimit, lm.of(n).args, nil); err != nil {
		return err
	}
	if l.Of == harness.Descriptors {
		knock(ctx, n.first())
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
func (lm *limits) lift(ctx context.Context, n *member) error {
	l := lm.of(n)
	if l.agent == nil {
		return nil
	}
	var met harness.Pressure
	if err := l.agent.call(ctx, agent.OpLift, l.args, &met); err != nil {
		return err
	}
	l.lease.end()
	l.agent, l.until, l.hit = nil, lm.exec.Now(), met.Hits > 0
	return nil
}

// healLimit lifts a limit, and restarts a node that exited because of it. A node that was killed or wiped
// since stays down.
func (lm *limits) healLimit(ctx context.Context, n *member) error {
	if err := lm.lift(ctx, n); err != nil || !lm.of(n).ended || lm.processes.keptDown(n) {
		return err
	}
	return lm.processes.start(ctx, n)
}

// forgetLimit ends the limit of a process that is gone, before the next one starts.
func (lm *limits) forgetLimit(ctx context.Context, n *member) error {
	if lm.of(n).args.PID == 0 {
		return nil
	}
	if s, _, err := lm.inspect(ctx, n); err != nil || s.Up {
		return err
	}
	err := lm.lift(ctx, n)
	lm.of(n).args.PID, lm.of(n).ended = 0, false
	return err
}

// Pressure implements [harness.World]. It fails if the kernel has another limit than was set.
func (lm *limits) Pressure(ctx context.Context, number int) (harness.Pressure, error) {
	n, unlock, err := lm.lock(number)
	if err != nil {
		return harness.Pressure{}, err
	}
	defer unlock()
	return lm.of(n).pressure(ctx)
}

func (l *limit) pressure(ctx context.Context) (p harness.Pressure, err error) {
	if l.agent != nil {
		err = l.agent.call(ctx, agent.OpPressure, l.args, &p)
	}
	return p, err
}

// blameLimit attributes a crash to a resource limit, if one explains it.
func (lm *limits) blameLimit(c *crash, status int) {
	n := lm.nodes[c.Node]
	n.mu.Lock()
	defer n.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), healTimeout)
	defer cancel()
	l := lm.of(n)
	present := l.args.PID != 0 // no other process was started since
	if !l.covers(c.At, present, status) || !l.explains(ctx, c, status) {
		return
	}
	if c.OutOf = l.args.Limit.Of; c.OutOf == harness.Memory && status == statusKilled {
		c.How = harness.OOMKilled // an engine may miss it
	}
	if l.ended = present; l.agent == nil {
		lm.heal(n, "start", func(ctx context.Context) error { return lm.healLimit(ctx, n) })()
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

func (lm *limits) undoLimit(ctx context.Context, n *member) bool {
	return lm.lift(ctx, n) == nil && !lm.of(n).ended
}

func (lm *limits) endLease(n *member) {
	lm.of(n).lease.end()
}
