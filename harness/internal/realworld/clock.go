//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/refuse"
)

// clock is the clock fault of one node. Its agent shares the node's PID namespace, so it exits with the
// node and must be restarted. The agent is kept after healing, because starting a container on a busy
// machine can take longer than a fault lasts.
type clock struct {
	set   harness.Clock
	since int64 // when it was set, on the executor's clock
	until int64 // when its lease is over
	agent *channel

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
func (w *World) SetClock(ctx context.Context, number int, c harness.Clock, lease time.Duration) error {
	if c == (harness.Clock{}) && w.healAhead(ctx, number, undoClock) {
		return nil
	}
	n, unlock, err := w.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	if err := w.clockable(); err != nil {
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
		return w.restoreClock(ctx, n)
	}
	if err := checkLease(lease); err != nil {
		return fmt.Errorf("clock of node %d: %w", number, err)
	}
	before := n.clock
	now := w.Now()
	n.clock.set, n.clock.since, n.clock.until = c, now, now+int64(lease)
	status, _, err := w.inspect(ctx, n)
	if err != nil {
		return err
	}
	if !status.Up || status.Paused {
		return nil // Start or Resume does it
	}
	if err := w.applyClock(ctx, n); err != nil {
		n.clock.set, n.clock.since, n.clock.until = before.set, before.since, before.until
		return fmt.Errorf("clock of node %d: %w", number, err)
	}
	return nil
}

func (w *World) restoreClock(ctx context.Context, n *member) error {
	n.clock.set, n.clock.until = harness.Clock{}, 0
	if n.clock.agent == nil {
		return nil
	}
	err := n.clock.agent.call(ctx, agent.OpSet, agent.SetArgs{}, nil)
	if errors.Is(err, errAgentGone) {
		// The agent was killed, possibly before it restored the clock.
		n.clock.drop()
		err = w.setTrueTime(ctx, n, 0)
	}
	if err != nil {
		return fmt.Errorf("clock of node %d: %w", n.number, err)
	}
	return nil
}

// setTrueTime sets a running node's clock to the true time. With a lease, it uses the same mechanism as a
// fault.
func (w *World) setTrueTime(ctx context.Context, n *member, lease time.Duration) error {
	if s, _, err := w.inspect(ctx, n); err != nil || !s.Up {
		return err
	}
	return w.withClockAgent(ctx, n, func() error {
		return n.clock.agent.call(ctx, agent.OpSet, agent.SetArgs{MS: lease.Milliseconds()}, nil)
	})
}

// reapplyClock applies the active clock fault to a restarted or resumed node.
func (w *World) reapplyClock(ctx context.Context, n *member) error {
	if n.clock.set == (harness.Clock{}) || n.clock.until <= w.Now() {
		return nil
	}
	return w.applyClock(ctx, n)
}

// applyClock applies the active clock fault to a running node.
func (w *World) applyClock(ctx context.Context, n *member) error {
	return w.withClockAgent(ctx, n, func() error { return w.tellClock(ctx, n) })
}

// withClockAgent calls f, after starting the node's clock agent if necessary.
func (w *World) withClockAgent(ctx context.Context, n *member, f func() error) error {
	if n.clock.agent != nil {
		if err := f(); !errors.Is(err, errAgentGone) {
			return err
		}
		n.clock.drop()
	}
	if err := w.startClock(ctx, n); err != nil {
		return err
	}
	return f()
}

func (w *World) startClock(ctx context.Context, n *member) error {
	var started *channel
	err := n.mu.waiting(func() (err error) {
		started, err = w.clockAgent(ctx, n)
		return err
	})
	n.clock.agent = started
	return err
}

// clockAgent starts an agent in the process namespace of a node that runs.
func (w *World) clockAgent(ctx context.Context, n *member) (*channel, error) {
	process, _, err := w.inspect(ctx, n)
	if err != nil {
		return nil, err
	}
	l := w.nodeLabels(agent.RoleClock, n)
	a, _, err := w.startAgent(ctx, backend.Spec{
		Name: fmt.Sprintf("%s-clock%d-%d", w.prefix, n.number, w.clockAgents.Add(1)), Image: w.agentImage, Labels: l,
		PID: backend.Namespace(n.id()), Caps: []string{"SYS_PTRACE", "DAC_OVERRIDE"}, AutoRemove: true,
	}, agent.RoleClock, nil)
	if err == nil {
		go w.mindClock(n, process.Incarnation, a)
	}
	return a, err
}

// mindClock records a loss if a clock agent exits, unless it exited together with the node's process.
func (w *World) mindClock(n *member, incarnation uint64, a *channel) {
	<-a.closed
	if a.released.Load() {
		return
	}
	what, fatal := duty(agent.RoleClock, strconv.Itoa(n.number))
	replace := w.losses.add(fatal, what+" was lost")
	ctx, cancel := context.WithTimeout(context.Background(), explainTimeout)
	defer cancel()
	for {
		now, _, err := w.inspect(ctx, n)
		if err == nil && (!now.Up || now.Incarnation != incarnation) {
			replace("")
			return
		}
		if err != nil || w.Sleep(ctx, eventsPoll) != nil {
			return
		}
	}
}

// prepareClock starts a restarted node's clock agent in the background, ahead of the next clock fault.
// Errors are ignored, because that fault starts the agent if it is missing.
func (w *World) prepareClock(n *member) {
	if !w.clockTrial.passed.Load() {
		return
	}
	w.preparing.Go(func() {
		ctx, cancel := context.WithTimeout(context.Background(), healTimeout)
		defer cancel()
		a, err := w.clockAgent(ctx, n)
		if err != nil {
			return
		}
		n.mu.Lock()
		defer n.mu.Unlock()
		if n.clock.agent != nil || w.closing.Load() {
			a.close()
			return
		}
		n.clock.agent = a
	})
}

func (w *World) tellClock(ctx context.Context, n *member) error {
	now := w.Now()
	c := n.clock.set
	left := max(time.Duration(n.clock.until-now), time.Millisecond)
	return n.clock.agent.call(ctx, agent.OpSet, agent.SetArgs{
		OffsetNS: int64(c.Offset), Drift: c.Drift, Period: c.Period, MS: left.Milliseconds(),
		Age: time.Duration(now - n.clock.since), Trace: n.run.ClockSyscalls,
	}, nil)
}

// ClockOffset implements [harness.World]. It reads the exact offset from the memory of the node's
// processes. [World.Felt] reports whether they use that clock.
func (w *World) ClockOffset(ctx context.Context, number int) (offset, within time.Duration, err error) {
	if err := w.losses.err(); err != nil {
		return 0, 0, err
	}
	n, unlock, err := w.lock(number)
	if err != nil {
		return 0, 0, err
	}
	defer unlock()
	err = w.withClockAgent(ctx, n, func() (err error) {
		offset, err = n.clock.read(ctx)
		return err
	})
	if err != nil {
		return 0, 0, fmt.Errorf("clock of node %d: %w", number, err)
	}
	return offset, 0, nil
}

// Felt implements [harness.World]. It counts disk calls if [Config.FaultyDisks] is set, and wall clock
// reads by processes whose clock was set, once [World.ClockOffset] has been called.
func (w *World) Felt(ctx context.Context, number int) (harness.Felt, error) {
	n, err := w.node(number)
	if err != nil {
		return harness.Felt{}, err
	}
	n.mu.state.Lock() // healing calls Felt, and must not wait for another change
	defer n.mu.state.Unlock()
	if !n.clock.watched && !w.cfg.FaultyDisks {
		return harness.Felt{}, fmt.Errorf("reading a node's fault counters: %w", errors.ErrUnsupported)
	}
	if n.clock.watched && n.clock.agent != nil && !n.clock.agent.released.Load() {
		// An agent ends with its node, which reads no clock from then on.
		if _, err := n.clock.read(ctx); err != nil && !errors.Is(err, errAgentGone) {
			return harness.Felt{}, fmt.Errorf("clock of node %d: %w", number, err)
		}
	}
	felt, err := w.disks.felt(ctx, n)
	felt.ClockReads, felt.ClockOffset = n.clock.reads, n.clock.readOffset
	return felt, err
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
