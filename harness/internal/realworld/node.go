//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/node"
)

// A member is one node of the cluster. Its address lasts as long as the world, across restarts.
type member struct {
	number    int
	name      string
	addr      netip.Addr
	ports     map[int]string // container port to address for clients
	first     string         // address of the first port
	holder    *channel
	probePort int
	run       node.Container
	container atomic.Pointer[backend.Container] // nil: the node is a spare
	suspended atomic.Int64                      // the main process that has got SIGSTOP; 0: none
	lostPower atomic.Bool                       // at any time of the run
	turns     turns

	assertionsLost atomic.Pointer[error] // why its assertions were not read before a start

	mu     nodeLock // held over every change of the process
	past   []byte   // the stamped logs of its earlier containers
	killed lease
	paused lease
	limit  limit
	disk   disk
	silent bool // its packets are dropped after a power loss
	clock  clock

	hasDisk  bool     // its volume is there, and Init has run
	started  bool     // since its disk was empty
	upgraded bool     // it has been started with [harness.Upgraded]
	variants []string // with which its container was created
}

// id returns the container's ID. Without a container, it returns a name that the runtime does not know.
func (n *member) id() string {
	if c := n.container.Load(); c != nil {
		return c.ID
	}
	return n.name
}

// A lease heals a fault when it expires. Its methods require the node's lock.
type lease struct{ timer *time.Timer }

// set schedules heal after d, and cancels the previous schedule.
func (l *lease) set(n *member, d time.Duration, heal func()) {
	l.end()
	var own *time.Timer
	own = time.AfterFunc(d, func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		// The lease may have ended while this waited for the lock.
		if l.timer == own {
			l.timer = nil
			heal()
		}
	})
	l.timer = own
}

func (l *lease) end() {
	if l.timer != nil {
		l.timer.Stop()
		l.timer = nil
	}
}

// healTimeout bounds a change that the world makes by itself.
const healTimeout = 30 * time.Second

// heal returns the function for an expired lease. It calls f unless the world is closing.
func (w *World) heal(n *member, what string, f func(ctx context.Context) error) func() {
	return func() {
		if w.closing.Load() {
			return
		}
		ctx, cancel := context.WithTimeout(context.Background(), healTimeout)
		defer cancel()
		if err := f(ctx); err != nil && !w.closing.Load() {
			w.cfg.Logf("node %d: could not %s after the lease expired: %v", n.number, what, err)
		}
	}
}

// Kill implements [harness.World].
func (w *World) Kill(ctx context.Context, number int, lease time.Duration) error {
	n, unlock, err := w.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	if err := checkLease(lease); err != nil {
		return fmt.Errorf("kill node %d: %w", number, err)
	}
	return w.killFor(ctx, n, lease)
}

// killFor kills a node, and starts it again when the lease is over.
func (w *World) killFor(ctx context.Context, n *member, lease time.Duration) error {
	if n.container.Load() == nil {
		return fmt.Errorf("kill node %d: it is a spare that was never started", n.number)
	}
	n.paused.end()
	// The lease is set first, so that the node restarts even if the kill fails halfway.
	n.killed.set(n, lease, w.heal(n, "start", func(ctx context.Context) error { return w.start(ctx, n) }))
	return w.kill(ctx, n)
}

// signal sends a terminating signal to a node's process, if it has one.
func (w *World) signal(ctx context.Context, n *member, signal backend.Signal) error {
	w.watcher.expect(n.number, backend.Signalled)
	if n.turns.last() { // the engine resumes it first
		n.turns.note(false)
	}
	if n.clock.agent != nil {
		n.clock.agent.released.Store(true) // it shares the node's process namespace, and dies with it
	}
	err := n.mu.waiting(func() error { return w.runtime.Signal(ctx, n.id(), signal) })
	if err != nil && !errors.Is(err, backend.ErrNotRunning) {
		// Podman may report an internal error instead.
		if c, statusErr := w.runtime.Inspect(ctx, n.id()); statusErr == nil && !c.Running && !c.Paused {
			return nil
		}
		return fmt.Errorf("kill node %d: %w", n.number, err)
	}
	return nil
}

// kill ends a node's process, if there is one, and waits for its end.
func (w *World) kill(ctx context.Context, n *member) error {
	if err := w.signal(ctx, n, backend.SigKill); err != nil {
		return err
	}
	if err := w.awaitEnd(ctx, n); err != nil {
		return fmt.Errorf("wait for the end of node %d: %w", n.number, err)
	}
	n.clock.drop()
	return nil
}

// awaitEnd waits until a node has no process.
func (w *World) awaitEnd(ctx context.Context, n *member) error {
	return n.mu.waiting(func() error {
		_, err := w.runtime.Wait(ctx, n.id())
		return err
	})
}

// Start implements [harness.World].
func (w *World) Start(ctx context.Context, number int) error {
	n, unlock, err := w.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	return w.start(ctx, n)
}

func (w *World) start(ctx context.Context, n *member) error { return w.startWith(ctx, n, "") }

// startWith starts a node. The variant may be empty; see [member.nextVariants].
func (w *World) startWith(ctx context.Context, n *member, variant string) error {
	n.killed.end()
	variants := n.nextVariants(variant)
	if n.container.Load() != nil && !slices.Equal(variants, n.variants) {
		if s, _, err := w.inspect(ctx, n); err != nil || s.Up {
			return err // a running process keeps its variants
		}
		if err := w.removeContainer(ctx, n); err != nil {
			return err
		}
	}
	if n.container.Load() == nil {
		if err := w.createNode(ctx, n, variants); err != nil {
			return err
		}
	}
	if err := w.forgetLimit(ctx, n); err != nil {
		return fmt.Errorf("start node %d: %w", n.number, err)
	}
	n.disk.gaveUp = false
	if err := n.mu.waiting(func() error { return w.startProcess(ctx, n) }); err != nil {
		// The engine refuses a frozen container, which has its process already.
		if s, _, statusErr := w.inspect(ctx, n); statusErr == nil && s.Paused {
			return nil
		}
		return err
	}
	n.started, n.upgraded = true, slices.Contains(variants, harness.Upgraded)
	if err := w.reapplyClock(ctx, n); err != nil {
		return fmt.Errorf("start node %d: its clock: %w", n.number, err)
	}
	if n.clock.agent == nil {
		w.prepareClock(n)
	}
	return nil
}

// startProcess starts a node's container, unless it is running.
func (w *World) startProcess(ctx context.Context, n *member) error {
	if n.silent {
		if err := w.silence(ctx, []int{n.number}, 0); err != nil {
			return fmt.Errorf("start node %d: %w", n.number, err)
		}
	}
	if err := w.mountDisk(ctx, n); err != nil {
		return fmt.Errorf("start node %d: %w", n.number, err)
	}
	w.keepAssertions(ctx, n)
	w.watcher.expect(n.number, backend.Started)
	if err := n.container.Load().Start(ctx); err != nil {
		return fmt.Errorf("start node %d: %w", n.number, err)
	}
	return nil
}

// Wipe implements [harness.World]. The container and its volume are removed; what
// it has logged is kept.
func (w *World) Wipe(ctx context.Context, number int) error {
	n, unlock, err := w.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	n.killed.end()
	n.paused.end()
	if n.container.Load() != nil {
		if err := w.kill(ctx, n); err != nil {
			return err
		}
		if err := w.removeContainer(ctx, n); err != nil {
			return err
		}
	}
	n.started = false
	if !n.hasDisk {
		return nil
	}
	return w.removeDisk(ctx, n)
}

// removeContainer removes the container of a node that has no process. It keeps the log and the disk.
func (w *World) removeContainer(ctx context.Context, n *member) error {
	s, _, err := w.inspect(ctx, n)
	if err != nil {
		return err
	}
	if err := n.mu.waiting(func() error { return w.awaitCrashLogs(ctx, n.number, int64(s.Incarnation)) }); err != nil {
		return fmt.Errorf("remove node %d: %w", n.number, err)
	}
	log, err := w.logOf(ctx, n)
	if err != nil {
		return err
	}
	n.clock.drop()
	if err := w.removeDependents(ctx, n); err != nil {
		return fmt.Errorf("remove the clock agents of node %d: %w", n.number, err)
	}
	w.watcher.expect(n.number, backend.Removed)
	old := n.container.Swap(nil) // first, for callers of inspect that do not hold the lock
	if err := w.runtime.Remove(ctx, old.ID); err != nil {
		n.container.Store(old)
		return fmt.Errorf("remove node %d: %w", n.number, err)
	}
	n.past = log
	return nil
}

// removeDisk discards the data of a node that has no container.
func (w *World) removeDisk(ctx context.Context, n *member) (err error) {
	if w.disks.agent != nil { // it has the volume in use
		err = w.disks.call(ctx, agent.OpWipe, n, agent.DiskArgs{}, nil)
	} else {
		for _, v := range w.dataVolumes(n) {
			err = errors.Join(err, w.runtime.RemoveVolume(ctx, v.name))
		}
	}
	if err != nil {
		return fmt.Errorf("remove the disk of node %d: %w", n.number, err)
	}
	n.hasDisk = false
	return nil
}

// removeDependents removes the containers that have joined a node's process namespace. Podman
// refuses to remove the node while one of them exists.
func (w *World) removeDependents(ctx context.Context, n *member) error {
	if w.daemon == nil || !w.traits.StrictOwners {
		return nil
	}
	return w.daemon.RemoveLabelled(ctx, w.nodeLabels(agent.RoleClock, n))
}

// Pause implements [harness.World].
func (w *World) Pause(ctx context.Context, number int, lease time.Duration) error {
	n, unlock, err := w.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	if err := checkLease(lease); err != nil {
		return fmt.Errorf("pause node %d: %w", number, err)
	}
	n.paused.set(n, lease, w.heal(n, "resume", func(ctx context.Context) error { return w.resume(ctx, n) }))
	w.watcher.expect(number, backend.Paused)
	if err := w.freeze(ctx, n); err != nil {
		// A second pause only renews the lease.
		if s, _, statusErr := w.inspect(ctx, n); statusErr == nil && s.Paused {
			return nil
		}
		n.paused.end()
		return fmt.Errorf("pause node %d: %w", number, err)
	}
	return nil
}

// Resume implements [harness.World].
func (w *World) Resume(ctx context.Context, number int) error {
	n, unlock, err := w.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	return w.resume(ctx, n)
}

func (w *World) resume(ctx context.Context, n *member) error {
	n.paused.end()
	if err := w.sigcont(ctx, n); err != nil {
		return fmt.Errorf("resume node %d: %w", n.number, err)
	}
	w.watcher.expect(n.number, backend.Resumed)
	if err := w.turn(ctx, n, false); err != nil {
		if s, _, statusErr := w.inspect(ctx, n); statusErr != nil || s.Paused {
			return fmt.Errorf("resume node %d: %w", n.number, err)
		} else if !s.Up {
			return nil // nothing to resume
		}
	}
	if err := w.reapplyClock(ctx, n); err != nil {
		return fmt.Errorf("resume node %d: its clock: %w", n.number, err)
	}
	return nil
}

// Status implements [harness.World]. Work is the processor time that the node
// has used since its start, in nanoseconds.
func (w *World) Status(ctx context.Context, number int) (harness.Status, error) {
	n, err := w.node(number)
	if err != nil {
		return harness.Status{}, err
	}
	s, pid, err := w.inspect(ctx, n)
	if err != nil || !s.Up {
		return s, err
	}
	work, err := w.work(ctx, n, pid)
	s.Work, s.UserWork = work.NS, work.User
	if err != nil { // it may have ended meanwhile
		if now, _, statusErr := w.inspect(ctx, n); statusErr == nil && !now.Up {
			return now, nil
		}
	}
	return s, err
}

// work returns a node's CPU time from the host agent, or else from the daemon, which is much slower.
func (w *World) work(ctx context.Context, n *member, pid int) (agent.WorkResult, error) {
	var r agent.WorkResult
	agentErr := w.host.call(ctx, agent.OpWork, agent.WorkArgs{PID: pid}, &r)
	if agentErr == nil {
		return r, nil
	}
	if w.daemon == nil {
		return r, fmt.Errorf("CPU time of node %d: %w", n.number, agentErr)
	}
	used, err := w.daemon.CPUTime(ctx, n.id())
	if err != nil {
		return r, fmt.Errorf("CPU time of node %d: %w", n.number, errors.Join(agentErr, err))
	}
	return agent.WorkResult{NS: uint64(used)}, nil
}

// inspect returns a node's status without Work, and the PID of its main process on the runtime's host.
func (w *World) inspect(ctx context.Context, n *member) (s harness.Status, pid int, err error) {
	before := n.container.Load()
	if before == nil {
		return s, 0, nil
	}
	c, err := w.state(ctx, n)
	if errors.Is(err, backend.ErrNotFound) && n.container.Load() != before {
		return s, 0, nil // it is being wiped or replaced
	}
	if err != nil {
		return s, 0, fmt.Errorf("status of node %d: %w", n.number, err)
	}
	return harness.Status{
		Up: c.Running, Paused: c.Paused || c.Running && n.suspended.Load() == int64(c.PID),
		Incarnation: uint64(c.Started.UnixNano()),
	}, c.PID, nil
}
