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

// Supports returns an error if this world lacks a capability for the system. It starts no world.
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
	case harness.CanIgnoreSyncs, harness.CanAlterDisk, harness.CanHangSyncs, harness.CanInterruptBoot:
		return nil
	case harness.CanAimAtSites, harness.CanDelayFailpoints:
		return harness.ErrNoSites
	case harness.CanHangCalls:
		return errHangCalls
	case harness.CanRot:
		return supportsRot(s)
	case harness.CanFailDisk:
		return supportsDiskErrors(s)
	}
	return fmt.Errorf("sim: unknown capability %q", c)
}

// errTerminate is why no process ends gracefully.
var errTerminate = errors.New("sim: nodes are state machines and receive no signals: use the program or docker world")

// Terminate implements [harness.World]. This world does not support it.
func (w *World) Terminate(context.Context, int, time.Duration, time.Duration) (harness.Ending, error) {
	return harness.Ending{}, errTerminate
}
