package sim

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/refuse"
	"github.com/assay-chaos/assay/harness/internal/virtual"
)

// Supports implements [harness.World].
func (w *World) Supports(c harness.Capability) error {
	if c == harness.CanDuplicate && !w.cfg.Net.duplicates() {
		return errUnshared
	}
	return Supports(w.cfg.System, c)
}

// Supports says whether this world can do something to a system, before one is started.
func Supports(s harness.System, c harness.Capability) error {
	switch c {
	case harness.CanSkewTimers, harness.CanImpair, harness.CanCutClients, harness.CanDuplicate:
		return nil
	case harness.CanReset:
		return errNoConnections
	case harness.CanTerminate:
		return errTerminate
	case harness.CanSuspend, harness.CanChooseMoment:
		return nil
	case harness.CanLimitCPU, harness.CanLimitMemory, harness.CanLimitDescriptors:
		return errLimit
	case harness.CanReconfigure:
		return harness.CheckReconfigurable(s)
	case harness.CanCut, harness.CanKill, harness.CanLosePower, harness.CanChooseLoss, harness.CanPause, harness.CanClock, harness.CanDelayDisk:
		return nil
	case harness.CanIgnoreSyncs, harness.CanAlterDisk:
		return nil
	case harness.CanRot:
		return supportsRot(s)
	case harness.CanFailDisk:
		return errFailDisk
	}
	return fmt.Errorf("sim: %q: no such capability is known", c)
}

// Kill implements [harness.World]. Messages that the node has sent are still on
// their way; those to it are lost when they arrive before it is up again. A
// node that is down already gets the new lease.
func (w *World) Kill(_ context.Context, node int, lease time.Duration) error {
	m, err := w.machine(node)
	if err != nil {
		return err
	}
	if err := w.usableFor(lease); err != nil {
		return err
	}
	if m.up {
		m.kill()
	}
	m.stayDown(lease)
	return nil
}

// errTerminate is why no process ends gracefully.
var errTerminate = errors.New("sim: nodes are state machines here, and take no signals: use the world program or docker")

// Terminate implements [harness.World]. It cannot be done here.
func (w *World) Terminate(context.Context, int, time.Duration, time.Duration) (harness.Ending, error) {
	return harness.Ending{}, errTerminate
}

// LosePower implements [harness.World]. Clients hear nothing either: calls of a machine that
// is off, or was switched off meanwhile, last until it is on again, or their contexts are done.
func (w *World) LosePower(ctx context.Context, nodes []int, loss harness.PowerLoss, lease time.Duration) error {
	machines := make([]*machine, len(nodes))
	for i, n := range nodes {
		m, err := w.machine(n)
		if err != nil {
			return err
		}
		machines[i] = m
	}
	if err := w.usableFor(lease); err != nil {
		return err
	}
	syncing := func() bool { return slices.ContainsFunc(machines, func(m *machine) bool { return m.disk.syncing() }) }
	exposed := func() bool {
		return slices.ContainsFunc(machines, func(m *machine) bool { return m.disk.exposed(loss) })
	}
	if err := w.moments.Await(ctx, w, loss, syncing, exposed); err != nil {
		return err
	}
	for _, m := range machines {
		m.losePower(loss)
		m.stayDown(lease)
	}
	return nil
}

// stayDown keeps a machine without a process until the lease is over.
func (m *machine) stayDown(lease time.Duration) {
	w := m.w
	w.loop.Cancel(m.boot)
	w.loop.Cancel(m.downLease)
	m.boot = virtual.Timer{}
	m.downLease = w.later(lease, m.startBoot)
	m.wakeBooters()
}

// startBoot begins a restart.
func (m *machine) startBoot() {
	w := m.w
	if m.up || m.boot != (virtual.Timer{}) {
		return
	}
	w.loop.Cancel(m.downLease)
	m.downLease = virtual.Timer{}
	m.boot = w.later(time.Duration(w.bootDelay.draw(m.bootRand.Uint64())), m.start)
}

// Start implements [harness.World].
func (w *World) Start(ctx context.Context, node int) error {
	m, err := w.machine(node)
	if err != nil || m.up {
		return err
	}
	return w.loop.Task(ctx, func(ctx context.Context, t *virtual.Task) error {
		c, err := t.Enter(ctx)
		if err != nil {
			return err
		}
		defer t.Leave(c)
		m.startBoot()
		for !m.up && c.Err() == nil {
			if m.boot == (virtual.Timer{}) {
				return fmt.Errorf("sim: node %d %s", node, cmp.Or(m.ended, "was killed again while it was starting"))
			}
			m.booters = append(m.booters, t)
			t.Park("a node to start")
		}
		if i := slices.Index(m.booters, t); i >= 0 {
			m.booters = slices.Delete(m.booters, i, i+1)
		}
		if !m.up {
			return fmt.Errorf("sim: node %d is still starting: %w", node, c.Err())
		}
		return nil
	})
}

// Wipe implements [harness.World].
func (w *World) Wipe(_ context.Context, node int) error {
	m, err := w.machine(node)
	if err != nil {
		return err
	}
	m.end()
	w.loop.Cancel(m.boot)
	w.loop.Cancel(m.downLease)
	m.boot, m.downLease = virtual.Timer{}, virtual.Timer{}
	m.wakeBooters()
	m.disk.wipe()
	m.setDisk(harness.Disk{})
	w.trace(Event{Kind: EventWipe, Node: node, Peer: -1})
	return nil
}

// Pause implements [harness.World]. A second Pause replaces the lease of the
// first.
func (w *World) Pause(_ context.Context, node int, lease time.Duration) error {
	m, err := w.machine(node)
	if err != nil {
		return err
	}
	if err := w.usableFor(lease); err != nil {
		return err
	}
	if !m.up {
		return fmt.Errorf("sim: node %d is down: there is no process to pause", node)
	}
	if !m.paused {
		m.paused = true
		w.trace(Event{Kind: EventPause, Node: node, Peer: -1})
	}
	w.loop.Cancel(m.pauseLease)
	m.pauseLease = w.later(lease, m.resume)
	return nil
}

// Suspend implements [harness.World]. Here it is the same as Pause.
func (w *World) Suspend(ctx context.Context, node int, lease time.Duration) error {
	return w.Pause(ctx, node, lease)
}

// Resume implements [harness.World].
func (w *World) Resume(_ context.Context, node int) error {
	m, err := w.machine(node)
	if err != nil {
		return err
	}
	m.resume()
	return nil
}

// SetClock implements [harness.World]. The node need not be up.
func (w *World) SetClock(_ context.Context, node int, c harness.Clock, lease time.Duration) error {
	m, err := w.machine(node)
	if err != nil {
		return err
	}
	if c == (harness.Clock{}) {
		m.setClock(c)
		return nil
	}
	if err := w.usableFor(lease); err != nil {
		return err
	}
	if err := refuse.Clock(c); err != nil {
		return fmt.Errorf("sim: %w", err)
	}
	m.setClock(c)
	m.clockLease = w.later(lease, func() { m.setClock(harness.Clock{}) })
	return nil
}

// Status implements [harness.World].
func (w *World) Status(_ context.Context, node int) (harness.Status, error) {
	m, err := w.machine(node)
	if err != nil {
		return harness.Status{}, err
	}
	return harness.Status{Up: m.up, Paused: m.paused, Incarnation: uint64(m.inc), Work: m.work}, nil
}

// ClockOffset implements [harness.World]. It is exact. A paused process is read
// as well: what it would see is known.
func (w *World) ClockOffset(_ context.Context, node int) (offset, within time.Duration, err error) {
	m, err := w.machine(node)
	if err != nil {
		return 0, 0, err
	}
	if !m.up {
		return 0, 0, fmt.Errorf("sim: node %d is down: there is no process to read its clock", node)
	}
	return time.Duration(m.clockOffset()), 0, nil
}

// Log implements [harness.World]. Of a long log it is the end. It can be read
// after Close too.
func (w *World) Log(_ context.Context, node int) ([]byte, error) {
	if node < 0 || node >= len(w.machines) {
		return nil, fmt.Errorf("sim: node %d: the nodes are 0 to %d", node, len(w.machines)-1)
	}
	return w.machines[node].log.bytes(), nil
}
