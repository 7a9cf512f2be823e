package sim

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/damage"
	"github.com/assay-chaos/assay/harness/internal/journal"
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

// supportsRot says whether the system tells what could be spoiled.
func supportsRot(s harness.System) error {
	if _, ok := s.(Recorder); !ok {
		return fmt.Errorf("sim: the system %s does not report where its records are, so none can be corrupted: implement sim.Recorder", s.Name())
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
	return harness.DiskProbe{
		Disk:    m.bad,
		Sync:    time.Duration(m.w.syncDelay.Draw(m.disk.probeRand.Uint64())) + m.bad.Delay,
		Spoiled: m.spoiled,
		Spared:  m.spared,
	}
}

// SetDisk implements [lifecycle.Machine].
func (m *machine) SetDisk(d harness.Disk) {
	m.w.loop.Stop(&m.rot)
	m.bad, m.quota = d, damage.NewQuota[*file](d.DamageLimit)
	if m.w.cfg.Trace != nil {
		m.w.trace(Event{Kind: EventDisk, Node: m.id, Peer: -1, Note: d.String()})
	}
	m.disk.resumeSyncs()
	m.revive()
	if d.Rot > 0 {
		m.spoil()
	}
}

// spoil corrupts one record, or as many as the fault's limit allows, and schedules the next attempt.
func (m *machine) spoil() {
	m.rot = m.w.later(m.bad.Rot, m.spoil)
	for m.corruptRecord() && m.bad.DamageLimit > 0 {
		if m.quota.Spent() {
			m.w.loop.Stop(&m.rot)
			return
		}
	}
}

// corruptRecord flips one bit of a durable record or zeroes its page. It reports whether it did.
func (m *machine) corruptRecord() bool {
	var at []Extent
	for _, x := range m.w.cfg.System.(Recorder).AtRest(&m.disk) {
		if x.To <= m.disk.durable(x.File) && x.From < x.To && m.bad.Files.Match(x.File) {
			at = append(at, x)
		}
	}
	if len(at) == 0 {
		return false
	}
	x := at[random.UpTo(&m.disk.rotRand, len(at)-1)]
	offset := x.From + int64(random.UpTo(&m.disk.rotRand, int(x.To-x.From)-1))
	if m.quota.Taken(m.disk.files[x.File], offset) {
		return false
	}
	m.quota.Take(m.disk.files[x.File], offset)
	before := m.disk.peek(x.File)
	mask := []byte{1 << random.UpTo(&m.disk.rotRand, 7)}
	if m.bad.Zero {
		offset -= offset % harness.PageSize
		mask = before[offset:min(offset+harness.PageSize, m.disk.durable(x.File))]
	}
	m.disk.flip(x.File, offset, mask)
	m.spoiled++
	m.disk.ledger.Rotted(x.File, offset, m.bad.Zero, len(mask))
	if n := damage.Differing(before[offset:][:len(mask)], m.disk.peek(x.File)[offset:][:len(mask)]); n > 0 {
		m.felt.AddDamage(1, n)
	}
	if m.w.cfg.Trace != nil {
		m.w.trace(Event{Kind: EventSpoil, Node: m.id, Peer: -1, Note: fmt.Sprintf("%s at %d", x.File, offset)})
	}
	return true
}

// durable is how much of a file no loss of power takes away.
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

// flip turns the bits of a mask in durable bytes. What Read has given out stays as it is.
func (d *Disk) flip(name string, offset int64, mask []byte) {
	f := d.files[name]
	spoil := func(data content) content {
		data = data.joined()
		for i, bits := range mask {
			data.last[offset+int64(i)] ^= bits
		}
		return data
	}
	f.data = spoil(f.data)
	for i := range d.journal.Pending() {
		if c := &d.journal.Pending()[i].Change; c.file == f {
			c.prev = spoil(c.prev)
		}
	}
}

// struck returns whether a change is one of the files that the disk's fault is about.
func (d *Disk) struck() func(journal.Entry[change]) bool {
	pattern := d.m.bad.Files
	files := map[*file]bool{}
	for name, f := range d.files {
		files[f] = pattern.Match(name)
	}
	return func(e journal.Entry[change]) bool { return pattern == "" || files[e.Change.file] }
}

// strikesSync reports whether the disk's fault is about a sync now. A sync is of the whole
// disk, so it is enough that one of the fault's files has something to write.
func (d *Disk) strikesSync() bool {
	return d.m.bad.Files == "" || slices.ContainsFunc(d.journal.Pending(), d.struck())
}

// delay returns how much longer a sync takes that begins now.
func (d *Disk) delay() time.Duration {
	if d.m.bad.Delay > 0 && d.strikesSync() {
		return d.m.bad.Delay
	}
	return 0
}

// endSync makes the changes up to seq durable, except those about which the disk lies.
func (d *Disk) endSync(seq uint64) {
	if !d.m.bad.Lying || !d.strikesSync() {
		d.journal.CommitThrough(seq, nil)
		return
	}
	d.m.felt.IgnoredSyncs++
	d.ledger.Affected(harness.SyncIgnored, "", harness.NoOffset)
	if d.m.bad.Files != "" {
		struck := d.struck()
		d.journal.Remove(func(e journal.Entry[change]) bool { return e.Seq <= seq && !struck(e) })
	}
}
