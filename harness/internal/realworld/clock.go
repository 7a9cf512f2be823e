//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/refuse"
)

// clocks changes the nodes' wall clocks.
type clocks struct {
	*cluster
	agents *agents
	losses *losses

	perNode[clock]
	clockAgents atomic.Int64 // numbers them
	trial       clockTrial
	preparing   sync.WaitGroup // clock agents that nobody waits for yet
}

// clock is the clock fault of one node. Its agent shares the node's PID namespace, so it exits with the
// node and must be restarted. The agent is kept after healing, because starting a container on a busy
// machine can take longer than a fault lasts.
type clock struct {
	set   harness.Clock
	since int64 // when it was set, on the executor's clock
	until int64 // when its lease is over
	agent *channel
	clockReadings
}

// clockReadings describes how a node has read its clock.
type clockReadings struct {
	watched    bool          // an agent was asked for the node's own readings
	reads      uint64        // the number of readings, across restarts
	readOffset time.Duration // how far the latest was from the true time
}

func (c *clock) drop() {
	if c.agent != nil {
		c.agent.close()
		c.agent = nil
	}
}

// Bounds of a clock fault. Outside of them a clock in nanoseconds would
// overflow within a long run, or run backwards.
const (
	maxOffset = 20 * 365 * 24 * time.Hour
	minDrift  = -0.99
	maxDrift  = 100
)

var errTimers = errors.New("the monotonic clock of a real process cannot be changed: use a simulated world")

// SetClock implements [harness.World]. It changes what programs read through the
// vDSO or by system calls; see package agent for how.
func (ck *clocks) SetClock(ctx context.Context, number int, c harness.Clock, lease time.Duration) error {
	if c == (harness.Clock{}) && ck.healAhead(ctx, number, ck.undoClock) {
		return nil
	}
	n, unlock, err := ck.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	if err := ck.clockable(); err != nil {
		return err
	}
	if c.Monotonic {
		return errTimers
	}
	if c.Offset.Abs() > maxOffset || !(c.Drift >= minDrift && c.Drift <= maxDrift) {
		return fmt.Errorf("clock of node %d: offset %v or drift %v is out of range: "+
			"use an offset within ±%v and a drift of %v to %v",
			number, c.Offset, c.Drift, maxOffset, minDrift, maxDrift)
	}
	if err := refuse.Clock(c); err != nil {
		return fmt.Errorf("clock of node %d: %w", number, err)
	}
	if c == (harness.Clock{}) {
		return ck.restoreClock(ctx, n)
	}
	if err := checkLease(lease); err != nil {
		return fmt.Errorf("clock of node %d: %w", number, err)
	}
	own := ck.of(n)
	before := *own
	now := ck.exec.Now()
	own.set, own.since, own.until = c, now, now+int64(lease)
	status, _, err := ck.inspect(ctx, n)
	if err != nil {
		return err
	}
	if !status.Up || status.Paused {
		return nil // Start or Resume does it
	}
	if err := ck.applyClock(ctx, n); err != nil {
		own.set, own.since, own.until = before.set, before.since, before.until
		return fmt.Errorf("clock of node %d: %w", number, err)
	}
	return nil
}

func (ck *clocks) restoreClock(ctx context.Context, n *member) error {
	ck.of(n).set, ck.of(n).until = harness.Clock{}, 0
	if ck.of(n).agent == nil {
		return nil
	}
	err := ck.of(n).agent.call(ctx, agent.OpSet, agent.SetArgs{}, nil)
	if errors.Is(err, errAgentGone) {
		// The agent was killed, possibly before it restored the clock.
		ck.of(n).drop()
		err = ck.setTrueTime(ctx, n, 0)
	}
	if err != nil {
		return fmt.Errorf("clock of node %d: %w", n.number, err)
	}
	return nil
}

// setTrueTime sets a running node's clock to the true time. With a lease, it uses the same mechanism as a
// fault.
func (ck *clocks) setTrueTime(ctx context.Context, n *member, lease time.Duration) error {
	if s, _, err := ck.inspect(ctx, n); err != nil || !s.Up {
		return err
	}
	return ck.withClockAgent(ctx, n, func() error {
		return ck.of(n).agent.call(ctx, agent.OpSet, agent.SetArgs{MS: lease.Milliseconds()}, nil)
	})
}

// skewed reports whether a node has an active clock fault.
func (ck *clocks) skewed(n *member) bool {
	return ck.of(n).set != (harness.Clock{}) && ck.of(n).until > ck.exec.Now()
}

// reapplyClock applies the active clock fault to a resumed node.
func (ck *clocks) reapplyClock(ctx context.Context, n *member) error {
	if !ck.skewed(n) {
		return nil
	}
	return ck.applyClock(ctx, n)
}

// applyClock applies the active clock fault to a running node.
func (ck *clocks) applyClock(ctx context.Context, n *member) error {
	return ck.withClockAgent(ctx, n, func() error { return ck.tellClock(ctx, n, ck.of(n).agent) })
}

// withClockAgent calls f, after starting the node's clock agent if necessary.
func (ck *clocks) withClockAgent(ctx context.Context, n *member, f func() error) error {
	if ck.of(n).agent != nil {
		if err := f(); !errors.Is(err, errAgentGone) {
			return err
		}
		ck.of(n).drop()
	}
	if err := ck.startClock(ctx, n); err != nil {
		return err
	}
	return f()
}

func (ck *clocks) startClock(ctx context.Context, n *member) error {
	var started *channel
	err := n.mu.waiting(func() (err error) {
		started, err = ck.clockAgent(ctx, n)
		return err
	})
	ck.of(n).agent = started
	return err
}

// clockAgent starts an agent in the process namespace of a node that runs.
func (ck *clocks) clockAgent(ctx context.Context, n *member) (*channel, error) {
	if err := ck.refusal(harness.CanClock); err != nil {
		return nil, err
	}
	process, _, err := ck.inspect(ctx, n)
	if err != nil {
		return nil, err
	}
	l := ck.nodeLabels(agent.RoleClock, n)
	a, _, err := ck.agents.startAgent(ctx, backend.Spec{
		Name:  fmt.Sprintf("%s-clock%d-%d", ck.prefix, n.number, ck.clockAgents.Add(1)),
		Image: ck.agents.image, Labels: l,
		PID: backend.Namespace(n.id()), Caps: []string{"SYS_PTRACE", "DAC_OVERRIDE"}, AutoRemove: true,
	}, agent.RoleClock, nil)
	if err == nil {
		go ck.mindClock(n, process.Incarnation, a)
	}
	return a, err
}

// mindClock records a loss if a clock agent exits, unless it exited together with the node's process.
func (ck *clocks) mindClock(n *member, incarnation uint64, a *channel) {
	<-a.closed
	if a.released.Load() {
		return
	}
	what, fatal := duty(agent.RoleClock, strconv.Itoa(n.number))
	replace := ck.losses.add(fatal, what+" was lost")
	ctx, cancel := context.WithTimeout(context.Background(), explainTimeout)
	defer cancel()
	for {
		now, _, err := ck.inspect(ctx, n)
		if err == nil && (!now.Up || now.Incarnation != incarnation) {
			replace("")
			return
		}
		if err != nil || ck.exec.Sleep(ctx, eventsPoll) != nil {
			return
		}
	}
}

// prepareClock starts a restarted node's clock agent in the background, ahead of the next clock fault.
// Errors are ignored, because that fault starts the agent if it is missing.
func (ck *clocks) prepareClock(n *member) {
	if ck.of(n).agent != nil || !ck.trial.passed.Load() {
		return
	}
	ck.preparing.Go(func() {
		ctx, cancel := context.WithTimeout(context.Background(), healTimeout)
		defer cancel()
		a, err := ck.clockAgent(ctx, n)
		if err != nil {
			return
		}
		n.mu.Lock()
		defer n.mu.Unlock()
		if ck.of(n).agent != nil || ck.closing.Load() {
			a.close()
			return
		}
		ck.of(n).agent = a
	})
}

func (ck *clocks) tellClock(ctx context.Context, n *member, to *channel) error {
	now := ck.exec.Now()
	c := ck.of(n).set
	left := max(time.Duration(ck.of(n).until-now), time.Millisecond)
	return to.call(ctx, agent.OpSet, agent.SetArgs{
		OffsetNS: int64(c.Offset), Drift: c.Drift, Period: c.Period, MS: left.Milliseconds(),
		Age: time.Duration(now - ck.of(n).since), Trace: n.run.ClockSyscalls,
	}, nil)
}

// ClockOffset implements [harness.World]. It reads the exact offset from the memory of the node's
// processes. [World.Felt] reports whether they use that clock.
func (ck *clocks) ClockOffset(ctx context.Context, number int) (offset, within time.Duration, err error) {
	if err := ck.losses.err(); err != nil {
		return 0, 0, err
	}
	n, unlock, err := ck.lock(number)
	if err != nil {
		return 0, 0, err
	}
	defer unlock()
	err = ck.withClockAgent(ctx, n, func() (err error) {
		offset, err = ck.of(n).read(ctx)
		return err
	})
	if err != nil {
		return 0, 0, fmt.Errorf("clock of node %d: %w", number, err)
	}
	return offset, 0, nil
}

// read returns how far the clock is from the true time, and notes the node's own readings.
func (c *clock) read(ctx context.Context) (time.Duration, error) {
	var r agent.ReadResult
	if err := c.agent.call(ctx, agent.OpRead, nil, &r); err != nil {
		return 0, err
	}
	c.watched = true
	if r.Reads > 0 {
		c.reads += r.Reads
		c.readOffset = r.ReadOffset
	}
	return r.Offset, nil
}

func (ck *clocks) undoClock(ctx context.Context, n *member) bool {
	ck.of(n).set, ck.of(n).until = harness.Clock{}, 0
	return ck.of(n).agent == nil || ck.of(n).agent.call(ctx, agent.OpSet, agent.SetArgs{}, nil) == nil
}

// removeDependents removes the containers that have joined a node's process namespace. Podman
// refuses to remove the node while one of them exists.
func (ck *clocks) removeDependents(ctx context.Context, n *member) error {
	if ck.daemon == nil || !ck.traits.StrictOwners {
		return nil
	}
	return ck.daemon.RemoveLabelled(ctx, ck.nodeLabels(agent.RoleClock, n))
}

// releaseAgent expects the exit of a node's agent, which shares the node's process namespace and dies with it.
func (ck *clocks) releaseAgent(n *member) {
	if a := ck.of(n).agent; a != nil {
		a.released.Store(true)
	}
}

// dropAgent stops a node's agent, if it has one.
func (ck *clocks) dropAgent(n *member) {
	ck.of(n).drop()
}

// readings updates and returns a node's readings of its clock.
func (ck *clocks) readings(ctx context.Context, n *member) (clockReadings, error) {
	c := ck.of(n)
	if c.watched && c.agent != nil && !c.agent.released.Load() {
		// An agent ends with its node, which reads no clock from then on.
		if _, err := c.read(ctx); err != nil && !errors.Is(err, errAgentGone) {
			return clockReadings{}, err
		}
	}
	return c.clockReadings, nil
}

// awaitPrepared waits for the agents that are starting in the background.
func (ck *clocks) awaitPrepared() {
	ck.preparing.Wait()
}
