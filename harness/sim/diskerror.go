package sim

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk"
)

// Fallible is a [System] whose nodes handle disk errors, so that disk:eio and disk:full apply to
// it. Its nodes use [Disk.TryAppend] and [Disk.TryReadPart], and implement [FallibleNode]. The other
// methods of a Disk never fail.
//
// If Boot returns an error that wraps [ErrIO] or [ErrNoSpace], the node is started again when its
// disk has been healed.
type Fallible interface {
	System
	// HandlesDiskErrors is a marker, and is never called.
	HandlesDiskErrors()
}

// FallibleNode is a node of a [Fallible] system.
type FallibleNode interface {
	Node
	// SyncFailed is called instead of Synced. As on Linux, the appends that were not durable stay
	// readable, but no later sync writes them: a power loss replaces them with zeros.
	SyncFailed(token uint64, err error)
}

// The errors of a disk under disk:eio and disk:full.
var (
	ErrIO      = disk.ErrIO
	ErrNoSpace = disk.ErrNoSpace
)

func supportsDiskErrors(s harness.System) error {
	if _, ok := s.(Fallible); !ok {
		return fmt.Errorf("sim: the system %s does not handle disk errors, so none can be injected: "+
			"implement sim.Fallible, or use --world program", s.Name())
	}
	return nil
}

// TryAppend is [Disk.Append] with the errors of a faulty disk. A failed call changes nothing. On a
// full disk no file can be created or grow beyond its last page.
func (d *Disk) TryAppend(name string, p []byte) error {
	size := d.Size(name)
	end := max(size, 0)
	if err := d.model.Admit(harness.DiskWrite, diskTarget{name: name}, end); err != nil {
		return err
	}
	if size < 0 || int64(len(p)) > disk.Room(end, end) {
		if err := d.model.Admit(harness.DiskAllocate, diskTarget{name: name}, end); err != nil {
			return err
		}
	}
	d.Append(name, p)
	return nil
}

// TryReadPart is [Disk.ReadPart] with the errors of a faulty disk.
func (d *Disk) TryReadPart(name string, from, to int64) ([]byte, error) {
	if err := d.model.Admit(harness.DiskRead, diskTarget{name: name}, from); err != nil {
		return nil, err
	}
	return d.ReadPart(name, from, to), nil
}

// admitSync counts a sync, and returns its error.
func (d *Disk) admitSync() error { return d.model.Admit(harness.DiskSync, d.whole(), harness.NoOffset) }

// syncFails reports whether a sync that ended now would fail.
func (d *Disk) syncFails() bool { return d.model.Fails(harness.DiskSync, d.whole()) }

// finishSync ends a sync that covers the changes up to seq, and returns its error.
func (d *Disk) finishSync(seq uint64) error {
	if d.syncFails() {
		err := d.admitSync()
		d.dropPending()
		return err
	}
	d.endSync(seq)
	return nil
}

// hole is a part of a file that only the page cache has: bytes from to to-1.
type hole struct{ from, to int }

// dropPending turns the appends to the fault's files that are not durable into holes.
func (d *Disk) dropPending() {
	d.writeBack()
	selected, from := d.changesTo(d.model.Fault().Files), map[*file]int{}
	for _, e := range d.journal.Pending() {
		if c := e.Change; len(c.added) > 0 && selected(e) {
			if first, ok := from[c.file]; !ok || c.prev.size() < first {
				from[c.file] = c.prev.size()
			}
		}
	}
	for f, first := range from {
		f.holes = append(slices.Clip(f.holes), hole{first, f.data.size()})
	}
}

// holesWithin returns the parts of the holes that lie in the first size bytes.
func holesWithin(holes []hole, size int) (within []hole) {
	for _, h := range holes {
		if h.to = min(h.to, size); h.from < h.to {
			within = append(within, h)
		}
	}
	return within
}

// zeroHoles does what a power loss does to the holes of a file.
func (f *file) zeroHoles() {
	if f.holes == nil {
		return
	}
	f.data = f.data.joined()
	for _, h := range holesWithin(f.holes, f.data.size()) {
		clear(f.data.last[h.from:h.to])
	}
	f.holes = nil
}

// synced reports the end of a sync to the node.
func (m *machine) synced(token uint64, err error) {
	if err == nil {
		m.node.Synced(token)
	} else if n, ok := m.node.(FallibleNode); ok {
		n.SyncFailed(token, err)
	} else {
		m.fail(fmt.Errorf("a sync failed, but %T has no SyncFailed method: implement sim.FallibleNode", m.node))
	}
}

// revive restarts a node that a disk error kept from starting, if the disk works again.
func (m *machine) revive() {
	if m.life.Crash().DiskError != "" && !m.disk.model.Fault().Failing() {
		m.life.Restart()
	}
}
