package machine

import (
	"bytes"
	"encoding/binary"
	"math/rand/v2"
	"path"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk"
	"github.com/assay-chaos/assay/harness/internal/disk/journal"
	"github.com/assay-chaos/assay/harness/internal/disk/ledger"
	"github.com/assay-chaos/assay/harness/internal/disk/outage"
	"github.com/assay-chaos/assay/harness/internal/random"
)

// Risk lists the paths that a crash could affect.
type Risk struct {
	// Written are the files with writes that are not durable, and Tearable those of them with such a write
	// that spans sectors. Several means that there is more than one such write.
	Written, Tearable []string
	Several           bool
	// Named are the names whose changes are not durable, and Reorderable those that are not under
	// [harness.LoseReordered].
	Named, Reorderable []string
	// Stored are the files in which programs have put data.
	Stored []string
}

// Risk returns what a crash at a time could affect. Reorderable omits the changes before since. The disk is not
// changed. A file with a shared mapping always counts as written, because finding its stores is slow.
func (m *Machine) Risk(now, since int64) (r Risk) {
	writes := 0
	m.disk.root.walk(func(f *inode) {
		if f.kind != regularFile || f.given {
			return
		}
		mapped := m.process != nil &&
			slices.ContainsFunc(m.process.views, func(v view) bool { return v.shared && v.file.inode == f })
		var recent journal.Journal[write]
		for _, e := range f.unsynced.Pending() {
			if e.At >= now-writeBack {
				recent.Add(e.At, e.Change)
			}
		}
		name := f.Path()
		if writes += recent.Len(); mapped || recent.Len() > 0 || len(f.stale) > 0 {
			r.Written = append(r.Written, name)
		}
		if mapped || journal.WritesAtRisk(&recent, harness.LoseTorn) {
			r.Tearable = append(r.Tearable, name)
		}
		if f.written() > 0 {
			r.Stored = append(r.Stored, name)
		}
	})
	r.Several = writes > 1
	paths := func(changes []journal.Entry[rename], from int64) (all []string) {
		for _, e := range changes {
			if e.At >= from {
				all = append(all, e.Change.Paths()...)
			}
		}
		return all
	}
	r.Named = paths(m.disk.renames.Unordered(), now-writeBack)
	r.Reorderable = paths(m.disk.renames.Pending(), max(now-writeBack, since))
	return r
}

// KeepsOrder reports whether a power loss with a seed would undo only the latest changes of each directory.
// See [Image.After] for since.
func (m *Machine) KeepsOrder(now, since int64, loss harness.PowerLoss, seed uint64) bool {
	names, draws := m.disk.renames.Clone(func(r rename) rename { return r }), powerStream(seed)
	names.CommitBefore(max(now-writeBack, since), nil)
	pending := slices.Clone(names.Pending())
	lost, _ := names.Lose(outage.New(loss, &draws), nil)
	undone := map[*inode]bool{} // the directories that have lost a change so far
	for _, e := range pending {
		isLost := len(lost) > 0 && &lost[0].before[0] == &e.Change.before[0]
		if isLost {
			lost = lost[1:]
		}
		for _, p := range e.Change.before {
			if undone[p.dir] && !isLost {
				return false
			}
			undone[p.dir] = isLost
		}
	}
	return true
}

func powerStream(seed uint64) rand.PCG { return random.Stream(seed, forPower, 0, 0) }

// An Image is a copy of a disk, with the changes that are not durable.
type Image struct {
	disk *storage
	now  int64
}

// Image copies the disk at a time, with the stores to mapped files. The disk is not changed.
func (m *Machine) Image(now int64) *Image {
	d, copies := m.disk.clone()
	if p := m.process; p != nil {
		for _, v := range p.views {
			if f := copies[v.file.inode]; f != nil {
				for off, b := range p.stores(v, 0, never) {
					f.write(now, b, off)
				}
			}
		}
	}
	return &Image{d, now}
}

// Compact replaces blocks of zeros by holes, and returns the bytes that remain. Call it before the image is shared.
func (i *Image) Compact() (size int) {
	zeros := make([]byte, blockSize)
	i.disk.root.walk(func(f *inode) {
		for n, block := range f.blocks {
			if bytes.Equal(block, zeros) {
				f.blocks[n] = nil
			}
			size += len(f.blocks[n])
		}
	})
	return size
}

// instant is a [Clock] that stands still.
type instant int64

func (t instant) Now() int64     { return int64(t) }
func (instant) At(int64, func()) {}

// After returns the image that a trap with a Seed leaves. A loss that reorders names spares the changes before
// since, because a run with such a fault syncs the disks then.
func (i *Image) After(t harness.SiteTrap, since int64) *Image {
	m := &Machine{c: &Cluster{clock: instant(i.now)}}
	m.disk, _ = i.disk.clone()
	m.disk.model = disk.New[*inode](&m.felt, m.disk.ledger)
	m.SeedCrash(t.Seed)
	if _, reorders := t.Loss.Reorders(); reorders {
		m.disk.renames.CommitBefore(since, nil)
	}
	if t.Power {
		m.disk.losePower(i.now, t.Loss, nil, &m.felt)
	}
	if t.Corrupt != "" {
		m.FlipBit(t.Corrupt)
	}
	return &Image{m.disk, i.now}
}

// SeedCrash restarts the random streams that decide what a power loss takes and which bit flips.
func (m *Machine) SeedCrash(seed uint64) {
	m.disk.power, m.disk.rot = powerStream(seed), random.Stream(seed, forRot, 0, 0)
}

// FlipBit corrupts one durable byte of the files that match, if they have one.
func (m *Machine) FlipBit(files harness.Files) {
	model := m.disk.model
	defer model.Set(model.Fault())
	model.Set(harness.Disk{DamageLimit: 1, Files: files})
	m.spendQuota()
}

// Hash is equal for images with the same names and contents.
func (i *Image) Hash() uint64 {
	h := xxhash.New()
	add := func(number int64, data []byte) { // writes to a digest never fail
		var header [16]byte
		binary.LittleEndian.PutUint64(header[:], uint64(number))
		binary.LittleEndian.PutUint64(header[8:], uint64(len(data)))
		_, _ = h.Write(header[:])
		_, _ = h.Write(data)
	}
	i.disk.root.walk(func(dir *inode) {
		for _, name := range dir.names() {
			f := dir.entries[name]
			add(int64(f.kind), []byte(path.Join(dir.Path(), name)))
			add(f.size, []byte(f.target))
			for n, block := range f.blocks {
				if block = bytes.TrimRight(block, "\x00"); len(block) > 0 {
					add(int64(n), block)
				}
			}
		}
	})
	return h.Sum64()
}

// Install replaces the files of a machine without a process by those of an image. Changes that were not durable
// in the image still are not.
func (m *Machine) Install(i *Image) {
	from, _ := i.disk.clone()
	d, later := m.disk, m.c.clock.Now()-i.now
	devices := d.root.entries["dev"] // those of the image belong to a different machine
	d.root, d.inodes, d.renames = from.root, max(d.inodes, from.inodes), from.renames
	bind(place{d.root, "dev", devices})
	postpone(d.renames.Pending(), later)
	d.root.walk(func(f *inode) {
		f.use = ledger.File{}
		postpone(f.unsynced.Pending(), later)
	})
}

func postpone[C any](changes []journal.Entry[C], by int64) {
	for i := range changes {
		changes[i].At += by
	}
}
