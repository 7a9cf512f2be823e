// Package disk is the fault model of the three disks: those of the sim world and the program world, and
// the FUSE disk of the real worlds. A disk stores files and makes its callers wait. For each call it asks
// its [Model] whether the call fails, hangs, is delayed or is ignored, and the model records the evidence.
//
// The subpackages hold the rest of the model:
//
//	journal  the changes that are not durable
//	outage   which of them survive a power loss
//	damage   truncation and rollback of files
//	ledger   which files a node used and lost, and where faults took effect
//
// The model has no clock and no random stream. Seeded histories depend on the order of each disk's draws.
package disk

import (
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/damage"
)

// WriteBack is the age at which a change becomes durable without a sync.
const WriteBack = 5 * time.Second

// A Target is what a call addresses, usually a file. The model does not call its methods while the disk is healthy.
type Target interface {
	// Path returns the path as the node sees it.
	Path() string
	// In reports whether a pattern, which is not empty, selects the target.
	In(harness.Files) bool
}

// A Recorder records where faults take effect. A ledger is one.
type Recorder interface {
	Affected(effect harness.DiskEffect, file string, offset int64)
	Damaged(...harness.DiskHit)
}

// Model decides what the current fault does to one node's disk. It is not safe for concurrent use.
type Model[T Target] struct {
	felt *harness.Felt
	hits Recorder

	fault       harness.Disk
	epoch       int
	taken       map[Byte]bool // corrupted by the current fault, if it has a DamageLimit
	corruptions int           // by all faults
	alterer     damage.Alterer
}

// New returns the model of a healthy disk, which counts calls and damage in felt.
func New[T Target](felt *harness.Felt, hits Recorder) *Model[T] {
	return &Model[T]{felt: felt, hits: hits, taken: map[Byte]bool{}}
}

// Set replaces the fault. The disk must then resume the calls that no longer hang.
func (m *Model[T]) Set(fault harness.Disk) {
	m.fault = fault
	m.epoch++
	clear(m.taken)
}

// Reset ends the fault and discards the snapshot. The counts continue.
func (m *Model[T]) Reset() {
	m.Set(harness.Disk{})
	m.alterer = damage.Alterer{}
}

// Fault returns the current fault.
func (m *Model[T]) Fault() harness.Disk { return m.fault }

// Epoch changes with every call of Set, so that work which one fault scheduled can end with that fault.
func (m *Model[T]) Epoch() int { return m.epoch }

// Selects reports whether the fault applies to a target.
func (m *Model[T]) Selects(t T) bool { return m.fault.Files == "" || t.In(m.fault.Files) }

// Probe returns the state of a disk whose sync takes the given time without a fault.
func (m *Model[T]) Probe(sync time.Duration) harness.DiskProbe {
	return harness.DiskProbe{Disk: m.fault, Sync: sync + m.fault.Delay, Spoiled: m.corruptions}
}
