package sim

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk"
	"github.com/assay-chaos/assay/harness/internal/disk/journal"
	"github.com/assay-chaos/assay/harness/internal/random"
)

// Recorder is a [System] that reports where its live records are, so that corruption can target
// them. Most bytes of a log belong to records that were overwritten long ago.
type Recorder interface {
	System
	// AtRest returns the locations of the intact records that a node would use after a restart. It must
	// not change the disk.
	AtRest(d *Disk) []Extent
}

// Extent is a part of a file: bytes From to To-1.
type Extent struct {
	File     string
	From, To int64
}

// supportsRot returns an error unless the system reports which records can be corrupted.
func supportsRot(s harness.System) error {
	if _, ok := s.(Recorder); !ok {
		return fmt.Errorf("sim: the system %s does not report where its records are, so none can be corrupted: "+
			"implement sim.Recorder", s.Name())
	}
	return nil
}

// SetDisk implements [harness.World].
func (w *World) SetDisk(ctx context.Context, node int, d harness.Disk, lease time.Duration) error {
	if d.Failing() {
		if err := supportsDiskErrors(w.cfg.System); err != nil {
			return err
		}
	}
	if d.Hangs[harness.DiskRead] || d.Hanging() && !d.Hangs[harness.DiskSync] {
		return errHangCalls
	}
	if d.Rot > 0 {
		if err := supportsRot(w.cfg.System); err != nil {
			return err
		}
	}
	return w.life.SetDisk(ctx, node, d, lease)
}

// ProbeDisk implements [lifecycle.Machine].
func (m *machine) ProbeDisk() harness.DiskProbe {
	probe := m.disk.model.Probe(time.Duration(m.w.syncDelay.Draw(m.disk.probeRand.Uint64())))
	probe.Spared = m.spared
	return probe
}

// SetDisk implements [lifecycle.Machine].
func (m *machine) SetDisk(d harness.Disk) {
	m.w.loop.Stop(&m.rot)
	m.disk.model.Set(d)
	if m.w.cfg.Trace != nil {
		m.w.trace(Event{Kind: EventDisk, Node: m.id, Peer: -1, Note: d.String()})
	}
	m.disk.resumeSyncs()
	m.revive()
	if d.Rot > 0 {
		m.corrupt()
	}
}

// corrupt damages one record, or as many as the fault's limit allows, and schedules the next attempt.
func (m *machine) corrupt() {
	m.rot = m.w.later(m.disk.model.Fault().Rot, m.corrupt)
	for m.corruptRecord() && m.disk.model.Limited() {
		if m.disk.model.Spent() {
			m.w.loop.Stop(&m.rot)
			return
		}
	}
}

// corruptRecord flips one bit of a durable record or zeroes its page. It reports whether it did.
func (m *machine) corruptRecord() bool {
	d := &m.disk
	var records []Extent
	for _, x := range m.w.cfg.System.(Recorder).AtRest(d) {
		if x.To <= d.durable(x.File) && x.From < x.To && d.model.Selects(diskTarget{name: x.File}) {
			records = append(records, x)
		}
	}
	if len(records) == 0 {
		return false
	}
	x := records[random.UpTo(&d.rotRand, len(records)-1)]
	offset := x.From + int64(random.UpTo(&d.rotRand, int(x.To-x.From)-1))
	b := disk.Byte{File: d.files[x.File], Offset: offset}
	if d.model.Taken(b) {
		return false
	}
	bit := random.UpTo(&d.rotRand, 7) // Seeded histories include this draw even if the page is zeroed.
	from, to := b.Page(), min(b.Page()+harness.PageSize, d.durable(x.File))
	before := d.peek(x.File)[from:to]
	d.overwrite(x.File, from, d.model.Corrupt(b, before, func() int { return bit }))
	d.model.Corrupted(b, x.File, before, d.peek(x.File)[from:to])
	if m.w.cfg.Trace != nil {
		if d.model.Fault().Zero {
			offset = from
		}
		m.w.trace(Event{Kind: EventSpoil, Node: m.id, Peer: -1, Note: fmt.Sprintf("%s at %d", x.File, offset)})
	}
	return true
}

// durable returns the length of the prefix of a file that survives any power loss.
func (d *Disk) durable(name string) int64 {
	f := d.files[name]
	if f == nil {
		return 0
	}
	n := f.data.size()
	for _, e := range d.journal.Pending() {
		if c := e.Change; c.file == f {
			n = min(n, c.prev.size())
		} else if c.file == nil {
			for _, b := range c.names {
				if b.name == name {
					return 0
				}
			}
		}
	}
	return int64(n)
}

// overwrite replaces durable bytes, in the journal too. Earlier results of Read do not change.
func (d *Disk) overwrite(name string, offset int64, page []byte) {
	f := d.files[name]
	corrupt := func(data content) content {
		data = data.joined()
		copy(data.last[offset:], page)
		return data
	}
	f.data = corrupt(f.data)
	for i := range d.journal.Pending() {
		if c := &d.journal.Pending()[i].Change; c.file == f {
			c.prev = corrupt(c.prev)
		}
	}
}

// changesTo returns a function that reports whether a change belongs to the files of a pattern.
func (d *Disk) changesTo(pattern harness.Files) func(journal.Entry[change]) bool {
	files := map[*file]bool{}
	for name, f := range d.files {
		files[f] = pattern.Match(name)
	}
	return func(e journal.Entry[change]) bool { return pattern == "" || files[e.Change.file] }
}

// diskTarget is a [disk.Target]: a file or, for a sync, the whole disk.
type diskTarget struct {
	name  string
	whole *Disk
}

func (d *Disk) whole() diskTarget { return diskTarget{whole: d} }

func (t diskTarget) Path() string { return t.name }

// In selects the whole disk if one of the pattern's files has unsynced changes.
func (t diskTarget) In(pattern harness.Files) bool {
	if d := t.whole; d != nil {
		return slices.ContainsFunc(d.journal.Pending(), d.changesTo(pattern))
	}
	return pattern.Match(t.name)
}

// endSync makes the changes up to seq durable, except those about which the disk lies.
func (d *Disk) endSync(seq uint64) {
	if !d.model.IgnoreSync(d.whole()) {
		d.journal.CommitThrough(seq, nil)
		return
	}
	if pattern := d.model.Fault().Files; pattern != "" {
		ignored := d.changesTo(pattern)
		d.journal.Remove(func(e journal.Entry[change]) bool { return e.Seq <= seq && !ignored(e) })
	}
}
