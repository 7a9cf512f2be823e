//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// Pause implements [harness.World].
func (ps *processes) Pause(ctx context.Context, number int, lease time.Duration) error {
	n, unlock, err := ps.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	if err := checkLease(lease); err != nil {
		return fmt.Errorf("pause node %d: %w", number, err)
	}
	ps.of(n).paused.set(n, lease, ps.heal(n, "resume", func(ctx context.Context) error { return ps.resume(ctx, n) }))
	ps.watcher.expect(number, backend.Paused)
	if err := ps.freeze(ctx, n); err != nil {
		// A second pause only renews the lease.
		if s, _, statusErr := ps.inspect(ctx, n); statusErr == nil && s.Paused {
			return nil
		}
		ps.of(n).paused.end()
		return fmt.Errorf("pause node %d: %w", number, err)
	}
	return nil
}

// freeze has the engine pause a node.
func (ps *processes) freeze(ctx context.Context, n *member) error {
	notify := ps.diskFaults.pauseNotifier(ctx, n)
	return n.mu.waiting(func() error { return errors.Join(notify(true), ps.turn(ctx, n, true), notify(false)) })
}

// Resume implements [harness.World].
func (ps *processes) Resume(ctx context.Context, number int) error {
	n, unlock, err := ps.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	return ps.resume(ctx, n)
}

func (ps *processes) resume(ctx context.Context, n *member) error {
	ps.of(n).paused.end()
	if err := ps.sigcont(ctx, n); err != nil {
		return fmt.Errorf("resume node %d: %w", n.number, err)
	}
	ps.watcher.expect(n.number, backend.Resumed)
	if err := ps.turn(ctx, n, false); err != nil {
		if s, _, statusErr := ps.inspect(ctx, n); statusErr != nil || s.Paused {
			return fmt.Errorf("resume node %d: %w", n.number, err)
		} else if !s.Up {
			return nil // nothing to resume
		}
	}
	if err := ps.clocks.reapplyClock(ctx, n); err != nil {
		return fmt.Errorf("resume node %d: its clock: %w", n.number, err)
	}
	return nil
}

// Suspend implements [harness.World].
func (ps *processes) Suspend(ctx context.Context, number int, lease time.Duration) error {
	a, err := ps.processAgents.processAgent(harness.CanSuspend)
	if err != nil {
		return err
	}
	n, unlock, err := ps.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	pid, err := ps.mainProcess(ctx, n)
	if err = errors.Join(err, checkLease(lease)); err != nil {
		return fmt.Errorf("suspend node %d: %w", number, err)
	}
	ps.of(n).paused.set(n, lease, ps.heal(n, "resume", func(ctx context.Context) error { return ps.resume(ctx, n) }))
	n.suspended.Store(int64(pid))
	return a.call(ctx, agent.OpStop, agent.ProcessArgs{PID: pid}, nil)
}

// sigcont undoes Suspend, if the node is suspended.
func (ps *processes) sigcont(ctx context.Context, n *member) error {
	pid := n.suspended.Load()
	if pid == 0 {
		return nil
	}
	signals := ps.processAgents.signals.channel
	if err := signals.call(ctx, agent.OpContinue, agent.ProcessArgs{PID: int(pid)}, nil); err != nil {
		return err
	}
	n.suspended.Store(0)
	return nil
}
