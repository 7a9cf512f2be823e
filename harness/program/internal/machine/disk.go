package machine

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk"
	"github.com/assay-chaos/assay/harness/internal/disk/journal"
	"github.com/assay-chaos/assay/harness/internal/disk/ledger"
	"github.com/assay-chaos/assay/harness/internal/disk/outage"
	"github.com/assay-chaos/assay/harness/internal/random"
)

// storage is the disk of one machine.
type storage struct {
	root    *inode
	inodes  uint64
	renames journal.Names[rename]

	power, trial, rot, sync, probe rand.PCG

	lastSync int64 // when the last sync will be complete
	hung     []hungCall
	undone   func(rename) // if not nil, it is called before a power loss undoes a change

	// These outlast a wipe.
	model  *disk.Model[*inode]
	ledger *ledger.Ledger
	spared int // see harness.DiskProbe
}

func (d *storage) inode(kind filetype, now int64) *inode {
	d.inodes++
	f := &inode{number: d.inodes, kind: kind, modified: now}
	if kind == directory {
		f.entries = map[string]*inode{}
	}
	return f
}

// bind sets a directory entry, or removes it if the place has no file.
func bind(p place) {
	if old := p.dir.entries[p.name]; old != nil {
		old.links--
	}
	if p.file == nil {
		delete(p.dir.entries, p.name)
		return
	}
	p.dir.entries[p.name] = p.file
	p.file.links++
	p.file.dir, p.file.name = p.dir, p.name
}

// change atomically updates the directory entries that create, rename or remove file.
func (d *storage) change(now int64, file *inode, places ...place) {
	d.age(now)
	d.renames.Add(now, newRename(file, places))
	for _, p := range places {
		bind(p)
	}
}

// age makes old name changes durable.
func (d *storage) age(now int64) { d.renames.CommitBefore(now-writeBack, nil) }

// queueSync returns when a sync ends, given its end on a healthy, idle disk. Syncs complete in order, except that a
// delay limited to some files does not hold up later syncs.
func (d *storage) queueSync(at int64, f *inode) int64 {
	delay := int64(d.model.Delay(f))
	if d.model.Fault().Files == "" {
		at, delay = at+delay, 0
	}
	d.lastSync = max(at, d.lastSync)
	return d.lastSync + delay
}

// startSync begins to make a file or a directory durable, as it is now. It returns
// when that will be done, and what to call then.
func (d *storage) startSync(now int64, delay Delay, f *inode) (at int64, done func()) {
	at = d.queueSync(now+delay(d.sync.Uint64()), f)
	written := f.unsynced.Seq()
	if f.kind == directory {
		named := d.renames.Seq()
		return at, func() { d.renames.SyncDir(named, func(r rename) bool { return r.in(f) }, nil) }
	}
	metadata := f.hasUnsyncedMetadata(now)
	named := d.renames.LastOf(func(e journal.Entry[rename]) bool { return metadata || e.Change.file == f })
	return at, func() {
		f.synced(written)
		d.renames.SyncFile(named)
	}
}

// Exposed reports whether the loss would take something now.
func (m *Machine) Exposed(loss harness.PowerLoss) bool {
	d, now := m.disk, m.c.clock.Now()
	m.process.collectAll()
	d.age(now)
	exposed := d.renames.AtRisk(loss)
	d.root.walk(func(f *inode) {
		f.age(now)
		exposed = exposed || journal.WritesAtRisk(&f.unsynced, loss)
	})
	return exposed
}

// losePower undoes the changes that do not survive, including those of the trial files, and counts the lost names.
func (d *storage) losePower(now int64, loss harness.PowerLoss, trials []*inode, felt *harness.Felt) {
	d.age(now)
	lost, unsynced := d.renames.Lose(outage.New(loss, &d.power), nil)
	felt.UnsyncedNames += uint64(unsynced)
	for _, r := range slices.Backward(lost) {
		felt.LostNames++
		d.ledger.Undo(r.file.Path())
		if d.undone != nil {
			d.undone(r)
		}
		for _, p := range r.before {
			bind(p)
		}
	}
	d.root.walk(func(f *inode) {
		f.age(now)
		f.losePower(loss, &d.power)
	})
	for _, f := range trials {
		f.losePower(harness.LoseAny, &d.trial)
	}
	d.lastSync = 0
}

// remnant is a write that was not durable, and what it had written.
type remnant struct {
	file *inode
	off  int64
	data []byte
}

// remnants returns the writes to a file that a loss of power could take away now.
func (f *inode) remnants(now int64) (writes []remnant) {
	f.age(now)
	for _, e := range f.unsynced.Pending() {
		if w := e.Change; w.length > 0 {
			b := make([]byte, w.length)
			writes = append(writes, remnant{f, w.off, b[:f.readAt(b, w.off)]})
		}
	}
	for at := range f.stale { // each counts as one write
		b := make([]byte, pageSize)
		writes = append(writes, remnant{f, at, b[:f.readAt(b, at)]})
	}
	return writes
}

// gone counts the writes that are no longer readable. It inspects the files, so it is evidence of the loss.
func gone(writes []remnant, there func(*inode) bool) (n, bytes uint64) {
	for _, w := range writes {
		var b []byte
		if there(w.file) {
			b = make([]byte, len(w.data))
			b = b[:w.file.readAt(b, w.off)]
		}
		if missing := outage.Missing(w.data, b); missing > 0 || !there(w.file) {
			n, bytes = n+1, bytes+missing
		}
	}
	return n, bytes
}

// trials returns hidden files with enough unsynced writes that a power loss is all but certain to drop one.
func trials(now int64) (files []*inode) {
	const n, writes = 32, 3 // that all survive has a chance below 3^-32
	for range n {
		f := &inode{kind: regularFile}
		for i := range writes {
			f.write(now, []byte{'x'}, int64(i*sector))
		}
		files = append(files, f)
	}
	return files
}

// lose calls do, which may drop unsynced writes, and counts the lost ones in felt. It returns how many were
// unsynced.
func (d *storage) lose(now int64, felt *harness.Felt, do func()) (unsynced int) {
	var own []remnant
	d.root.walk(func(f *inode) { own = append(own, f.remnants(now)...) })
	names := map[*inode]string{}
	for _, w := range own {
		if names[w.file] == "" {
			names[w.file] = w.file.Path()
		}
	}
	do()
	there := map[*inode]bool{}
	d.root.walk(func(f *inode) { there[f] = true })
	for i, w := range own {
		lost, bytes := gone(own[i:i+1], func(f *inode) bool { return there[f] })
		felt.Lost += lost
		felt.LostBytes += bytes
		d.ledger.Lose(names[w.file], bytes)
	}
	return len(own)
}

// crash simulates a power loss, and counts the lost data in felt.
func (d *storage) crash(now int64, loss harness.PowerLoss, felt *harness.Felt) {
	d.ledger.LosePower()
	var trial []remnant
	files := trials(now)
	for _, f := range files {
		trial = append(trial, f.remnants(now)...)
	}
	felt.Unsynced += uint64(d.lose(now, felt, func() { d.losePower(now, loss, files, felt) }))
	if lost, _ := gone(trial, func(*inode) bool { return true }); lost == 0 {
		d.spared++
	}
}

// Ledger returns the record of what the machine's programs do with its files.
func (m *Machine) Ledger() *ledger.Ledger { return m.disk.ledger }

// noteStart records that a process starts, and which files it finds.
func (d *storage) noteStart(now int64) {
	d.ledger.Start(now)
	d.root.walk(func(f *inode) {
		if f.size > 0 {
			d.ledger.Survived(&f.use, f.Path)
		}
	})
}

// victim draws a byte that is durable and not zero, in a file that a program has
// written. It returns the file and the place, or nil if there is nothing.
func (d *storage) victim(now int64) (*inode, int64) {
	var files []*inode
	total := int64(0)
	d.root.walk(func(f *inode) {
		f.age(now)
		if f.kind == regularFile && !f.given && f.unsynced.Len() == 0 && f.written() > 0 && d.model.Selects(f) {
			files = append(files, f)
			total += f.written()
		}
	})
	if total == 0 {
		return nil, 0
	}
	at := int64(d.rot.Uint64() % uint64(total))
	for range 2 { // from there to the end, then from the beginning
		for _, f := range files {
			if n := f.written(); at >= n {
				at -= n
				continue
			}
			if off := f.nonzero(at); off >= 0 {
				return f, off
			}
			at = 0
		}
		at = 0
	}
	return nil, 0
}

// nonzero returns the offset of the first nonzero byte at or after off, or -1.
func (f *inode) nonzero(off int64) int64 {
	b := make([]byte, blockSize)
	for end := min(f.size, f.written()); off < end; off += blockSize {
		part := b[:f.readAt(b[:min(blockSize, end-off)], off)]
		for i, c := range part {
			if c != 0 {
				return off + int64(i)
			}
		}
	}
	return -1
}

// SetDisk replaces the disk's fault. Corruption can affect any durable nonzero byte, even an unused one. Programs
// see it immediately, as if nothing were cached.
func (m *Machine) SetDisk(f harness.Disk) {
	m.disk.model.Set(f)
	m.resumeHung()
	if f.Rot > 0 {
		m.rot(m.disk.model.Epoch())
	}
}

// DiskFails reports whether calls to the disk fail.
func (m *Machine) DiskFails() bool { return m.disk.model.Fault().Failing() }

// rot corrupts data at the fault's interval, until the fault of that epoch ends or reaches its limit.
func (m *Machine) rot(epoch int) {
	d := m.disk
	if d.model.Epoch() != epoch {
		return
	}
	m.process.collectAll()
	if d.model.Limited() {
		m.spendQuota()
	} else if f, off := d.victim(m.c.clock.Now()); f != nil {
		m.corrupt(f, off)
	}
	if !d.model.Spent() {
		m.c.at(m.c.clock.Now()+int64(d.model.Fault().Rot), func() { m.rot(epoch) })
	}
}

// corrupt flips a bit of a byte, or zeroes its page.
func (m *Machine) corrupt(f *inode, off int64) {
	d, b := m.disk, disk.Byte{File: f, Offset: off}
	before := make([]byte, pageSize)
	before = before[:f.readAt(before, b.Page())]
	after := d.model.Corrupt(b, before, func() int { return random.UpTo(&d.rot, 7) })
	f.writeAt(after, b.Page())
	m.logDamage(f, d.model.Corrupted(b, f.Path(), before, after))
	if m.process != nil {
		m.process.show(f, after, b.Page())
	}
}

// ProbeDisk returns the state of the disk. It needs no process.
func (m *Machine) ProbeDisk() harness.DiskProbe {
	d := m.disk
	probe := d.model.Probe(time.Duration(m.c.cfg.Sync(d.probe.Uint64())))
	probe.Spared = d.spared
	return probe
}
