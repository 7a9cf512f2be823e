//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/linuxsig"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// processes starts, ends and pauses the nodes' processes. It notifies the parts whose faults depend on a process.
type processes struct {
	*cluster
	agents        *agents
	assertions    *assertions
	clocks        *clocks
	containers    *containers
	diskFaults    *diskFaults
	disks         *disks
	limits        *limits
	logs          *logs
	network       *network
	processAgents *processAgents
	watcher       *watcher

	perNode[processLeases]
}

// processLeases undo the kill and the pause of one node.
type processLeases struct{ killed, paused lease }

// Kill implements [harness.World].
func (ps *processes) Kill(ctx context.Context, number int, lease time.Duration) error {
	n, unlock, err := ps.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	if err := checkLease(lease); err != nil {
		return fmt.Errorf("kill node %d: %w", number, err)
	}
	return ps.killFor(ctx, n, lease)
}

// killFor kills a node, and starts it again when the lease is over.
func (ps *processes) killFor(ctx context.Context, n *member, lease time.Duration) error {
	if n.container.Load() == nil {
		return fmt.Errorf("kill node %d: it is a spare that was never started", n.number)
	}
	ps.of(n).paused.end()
	// The lease is set first, so that the node restarts even if the kill fails halfway.
	ps.of(n).killed.set(n, lease, ps.heal(n, "start", func(ctx context.Context) error { return ps.start(ctx, n) }))
	return ps.kill(ctx, n)
}

// signal sends a terminating signal to a node's process, if it has one.
func (ps *processes) signal(ctx context.Context, n *member, signal linuxsig.Signal) error {
	ps.watcher.expect(n.number, backend.Signalled)
	if n.turns.last() { // the engine resumes it first
		n.turns.note(false)
	}
	ps.clocks.releaseAgent(n)
	err := n.mu.waiting(func() error { return ps.runtime.Signal(ctx, n.id(), signal) })
	if err != nil && !errors.Is(err, backend.ErrNotRunning) {
		// Podman may report an internal error instead.
		if c, statusErr := ps.runtime.Inspect(ctx, n.id()); statusErr == nil && !c.Running && !c.Paused {
			return nil
		}
		return fmt.Errorf("kill node %d: %w", n.number, err)
	}
	return nil
}

// kill ends a node's process, if there is one, and waits for its end.
func (ps *processes) kill(ctx context.Context, n *member) error {
	if err := ps.signal(ctx, n, linuxsig.Kill); err != nil {
		return err
	}
	if err := ps.awaitEnd(ctx, n); err != nil {
		return fmt.Errorf("wait for the end of node %d: %w", n.number, err)
	}
	ps.clocks.dropAgent(n)
	return nil
}

// awaitEnd waits until a node has no process.
func (ps *processes) awaitEnd(ctx context.Context, n *member) error {
	return n.mu.waiting(func() error {
		_, err := ps.runtime.Wait(ctx, n.id())
		return err
	})
}

// Start implements [harness.World].
func (ps *processes) Start(ctx context.Context, number int) error {
	n, unlock, err := ps.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	return ps.start(ctx, n)
}

func (ps *processes) start(ctx context.Context, n *member) error { return ps.startWith(ctx, n, "") }

// startWith starts a node. The variant may be empty; see [member.nextVariants].
func (ps *processes) startWith(ctx context.Context, n *member, variant string) error {
	ps.of(n).killed.end()
	variants := n.nextVariants(variant)
	if n.container.Load() != nil && !slices.Equal(variants, n.variants) {
		if s, _, err := ps.inspect(ctx, n); err != nil || s.Up {
			return err // a running process keeps its variants
		}
		if err := ps.removeContainer(ctx, n); err != nil {
			return err
		}
	}
	if n.container.Load() == nil {
		if err := ps.containers.createNode(ctx, n, variants); err != nil {
			return err
		}
	}
	if err := ps.limits.forgetLimit(ctx, n); err != nil {
		return fmt.Errorf("start node %d: %w", n.number, err)
	}
	ps.diskFaults.forgetExit(n)
	start := func() error { return n.mu.waiting(func() error { return ps.startProcess(ctx, n) }) }
	if err := ps.clocks.withSkew(ctx, n, start); err != nil {
		// The engine refuses a frozen container, which has its process already.
		if s, _, statusErr := ps.inspect(ctx, n); statusErr == nil && s.Paused {
			return nil
		}
		return err
	}
	n.started, n.upgraded = true, slices.Contains(variants, harness.Upgraded)
	ps.clocks.prepareClock(n)
	return nil
}

// startProcess starts a node's container, unless it is running.
func (ps *processes) startProcess(ctx context.Context, n *member) error {
	if err := ps.network.endSilence(ctx, n); err != nil {
		return fmt.Errorf("start node %d: %w", n.number, err)
	}
	if err := ps.disks.mountDisk(ctx, n); err != nil {
		return fmt.Errorf("start node %d: %w", n.number, err)
	}
	ps.assertions.keepAssertions(ctx, n)
	ps.watcher.expect(n.number, backend.Started)
	if err := n.container.Load().Start(ctx); err != nil {
		return fmt.Errorf("start node %d: %w", n.number, err)
	}
	return nil
}

// Wipe implements [harness.World]. The container and its volume are removed; what
// it has logged is kept.
func (ps *processes) Wipe(ctx context.Context, number int) error {
	if err := ps.refusal(harness.CanReconfigure); err != nil {
		return err
	}
	n, unlock, err := ps.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	ps.endLeases(n)
	if n.container.Load() != nil {
		if err := ps.kill(ctx, n); err != nil {
			return err
		}
		if err := ps.removeContainer(ctx, n); err != nil {
			return err
		}
	}
	n.started = false
	return ps.containers.wipeDisk(ctx, n)
}

// removeContainer removes the container of a node that has no process. It keeps the log and the disk.
func (ps *processes) removeContainer(ctx context.Context, n *member) error {
	s, _, err := ps.inspect(ctx, n)
	if err != nil {
		return err
	}
	awaitLogs := func() error { return ps.watcher.awaitCrashLogs(ctx, n.number, int64(s.Incarnation)) }
	if err := n.mu.waiting(awaitLogs); err != nil {
		return fmt.Errorf("remove node %d: %w", n.number, err)
	}
	log, err := ps.logs.logOf(ctx, n)
	if err != nil {
		return err
	}
	ps.clocks.dropAgent(n)
	if err := ps.clocks.removeDependents(ctx, n); err != nil {
		return fmt.Errorf("remove the clock agents of node %d: %w", n.number, err)
	}
	ps.watcher.expect(n.number, backend.Removed)
	old := n.container.Swap(nil) // first, for callers of inspect that do not hold the lock
	if err := ps.runtime.Remove(ctx, old.ID); err != nil {
		n.container.Store(old)
		return fmt.Errorf("remove node %d: %w", n.number, err)
	}
	ps.logs.setPast(n, log)
	return nil
}

// Status implements [harness.World]. Work is the processor time that the node
// has used since its start, in nanoseconds.
func (ps *processes) Status(ctx context.Context, number int) (harness.Status, error) {
	n, err := ps.node(number)
	if err != nil {
		return harness.Status{}, err
	}
	s, pid, err := ps.inspect(ctx, n)
	if err != nil || !s.Up {
		return s, err
	}
	work, err := ps.work(ctx, n, pid)
	s.Work, s.UserWork = work.NS, work.User
	if err != nil { // it may have ended meanwhile
		if now, _, statusErr := ps.inspect(ctx, n); statusErr == nil && !now.Up {
			return now, nil
		}
	}
	return s, err
}

// work returns a node's CPU time from the host agent, or else from the daemon, which is much slower.
func (ps *processes) work(ctx context.Context, n *member, pid int) (agent.WorkResult, error) {
	var r agent.WorkResult
	agentErr := ps.agents.host.call(ctx, agent.OpWork, agent.WorkArgs{PID: pid}, &r)
	if agentErr == nil {
		return r, nil
	}
	if ps.daemon == nil {
		return r, fmt.Errorf("CPU time of node %d: %w", n.number, agentErr)
	}
	used, err := ps.daemon.CPUTime(ctx, n.id())
	if err != nil {
		return r, fmt.Errorf("CPU time of node %d: %w", n.number, errors.Join(agentErr, err))
	}
	return agent.WorkResult{NS: uint64(used)}, nil
}

// endLeases cancels a node's scheduled restart and resumption.
func (ps *processes) endLeases(n *member) {
	ps.of(n).killed.end()
	ps.of(n).paused.end()
}

// keptDown reports whether a node is killed or wiped, so that healing another fault must not start it.
func (ps *processes) keptDown(n *member) bool {
	return ps.of(n).killed.timer != nil || n.container.Load() == nil
}
