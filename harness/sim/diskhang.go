package sim

import (
	"errors"

	"github.com/assay-chaos/assay/harness"
)

var errHangCalls = errors.New("sim: reads and writes of a sim.Disk cannot block, so only syncs can hang: " +
	"use disk:hang:sync, or --world program")

// hungSync is a sync that waits for a hanging disk. It covers the changes up to seq.
type hungSync struct{ token, seq uint64 }

// hangs holds a sync back if the fault blocks it or an earlier one, and reports whether it did.
func (d *Disk) hangs(token uint64) bool {
	if len(d.hung) == 0 && !d.model.Hangs(harness.DiskSync, d.whole()) {
		return false
	}
	d.hung = append(d.hung, hungSync{token, d.journal.Seq()})
	d.model.Blocked(harness.DiskSync, d.whole(), harness.NoOffset)
	return true
}

// resumeSyncs completes the syncs that were held back, in their order, if the disk no longer hangs.
func (d *Disk) resumeSyncs() {
	if d.model.Fault().Hangs[harness.DiskSync] {
		return
	}
	for _, s := range d.hung {
		d.model.Resumed(harness.DiskSync)
		d.completeAt(max(d.m.w.Now(), d.lastSync), s.token, s.seq)
	}
	d.hung = nil
}
