package sim

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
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
	return w.life.Kill(node, lease)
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
	return w.life.LosePower(ctx, nodes, loss, lease)
}

// Start implements [harness.World].
func (w *World) Start(ctx context.Context, node int) error { return w.life.Start(ctx, node) }

// Wipe implements [harness.World].
func (w *World) Wipe(_ context.Context, node int) error { return w.life.Wipe(node) }

// Pause implements [harness.World]. A second Pause replaces the lease of the
// first.
func (w *World) Pause(_ context.Context, node int, lease time.Duration) error {
	return w.life.Pause(node, lease)
}

// Suspend implements [harness.World]. Here it is the same as Pause.
func (w *World) Suspend(ctx context.Context, node int, lease time.Duration) error {
	return w.Pause(ctx, node, lease)
}

// Resume implements [harness.World].
func (w *World) Resume(_ context.Context, node int) error { return w.life.Resume(node) }

// SetClock implements [harness.World]. The node need not be up.
func (w *World) SetClock(_ context.Context, node int, c harness.Clock, lease time.Duration) error {
	return w.life.SetClock(node, c, lease)
}

// Status implements [harness.World].
func (w *World) Status(_ context.Context, node int) (harness.Status, error) {
	m, err := w.machine(node)
	if err != nil {
		return harness.Status{}, err
	}
	return m.Status(), nil
}

// ClockOffset implements [harness.World]. It is exact. A paused process is read
// as well: what it would see is known.
func (w *World) ClockOffset(_ context.Context, node int) (offset, within time.Duration, err error) {
	return w.life.ClockOffset(node)
}

// Log implements [harness.World]. Of a long log it is the end. It can be read
// after Close too.
func (w *World) Log(_ context.Context, node int) ([]byte, error) {
	if err := w.life.CheckIndex(node); err != nil {
		return nil, err
	}
	return w.machines[node].log.Bytes(), nil
}
