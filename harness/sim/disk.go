package sim

import (
	"context"
	"fmt"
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

// Disk is one node's set of append-only files. It survives a kill entirely; a power loss may
// discard unsynced data.
//
// Unless a [harness.PowerLoss] selects the outcome, each file keeps its durable data and a random
// prefix of the later appends and truncations. Part of the first lost append may remain, truncated
// or with garbage in it (a torn write). Files are independent: a later write to one may survive an
// earlier write to a different one. A prefix of the name changes (creation, Rename, Remove)
// survives, independently of the contents, so a renamed file may be empty, as on a real file
// system.
//
// Only the calls of a [Fallible] system can return errors. An invalid call, such as renaming a file that does not exist, fails the run.
type Disk struct {
	m         *machine
	model     *disk.Model[diskTarget]
	files     map[string]*file
	recent    binding                 // the latest successful lookup in files
	journal   journal.Journal[change] // one for all files, because a sync covers the whole disk
	syncRand  rand.PCG
	rand      rand.PCG // of losses of power
	rotRand   rand.PCG // of what is spoiled
	probeRand rand.PCG
	trialRand rand.PCG // of what they leave of a trial
	lastSync  int64    // when the last sync will be complete
	hung      []hungSync
	ledger    ledger.Ledger
}

// file is the content of a file, independent of its name.
type file struct {
	data  content
	name  string // the latest that it was given
	use   ledger.File
	holes []hole    // what failed syncs have dropped
	rand  *rand.PCG // what a loss of power draws from for it; nil: that of the disk
}

// change is something that a loss of power may undo.
type change struct {
	file  *file   // whose content it changed; nil: it changed names
	prev  content // what it held before
	added []byte  // what an append added
	holes []hole  // those that the file had before
	names []binding
}

// binding is the file that a name referred to before a change.
type binding struct {
	name string
	file *file // nil: nothing
}

// lookup returns the file of a name, or nil. Most calls ask for the same file as the previous one.
func (d *Disk) lookup(name string) *file {
	if d.recent.file == nil || d.recent.name != name {
		d.recent = binding{name, d.files[name]}
	}
	return d.recent.file
}

// bind gives a file a name, or removes the name if f is nil.
func (d *Disk) bind(name string, f *file) {
	if d.recent = (binding{}); f == nil {
		delete(d.files, name)
	} else {
		d.files[name], f.name = f, name
	}
}

// Append copies p to the end of a file, creating the file if necessary. A power loss may discard
// the bytes until a later Sync completes.
func (d *Disk) Append(name string, p []byte) {
	f := d.lookup(name)
	if f == nil {
		f = &file{name: name}
		d.bind(name, f)
		d.note(change{names: []binding{{name, nil}}})
	}
	d.ledger.Write(d.m.w.Now(), &f.use, len(p), func() string { return name })
	d.appendTo(f, p)
	d.step("writing", name)
}

func (d *Disk) appendTo(f *file, p []byte) {
	prev := f.data
	f.data = prev.plus(p)
	d.note(change{file: f, prev: prev, added: f.data.part(prev.size(), f.data.size()), holes: f.holes})
}

// Sync makes all earlier changes durable, and then Node.Synced is called with the same token,
// unless the process dies first. Syncs complete in call order.
func (d *Disk) Sync(token uint64) {
	w := d.m.w
	delay := d.model.Delay(d.whole())
	at := max(w.Now()+w.drawDelay(w.syncDelay, d.syncRand.Uint64())+int64(delay), d.lastSync)
	d.lastSync = at
	d.m.passes(harness.WhileSyncing)
	d.model.CountSync(d.whole(), time.Duration(at-w.Now()))
	if !d.hangs(token) {
		d.completeAt(at, token, d.journal.Seq())
	}
	if w.cfg.Trace != nil {
		w.trace(Event{Kind: EventSync, Node: d.m.id, Peer: -1, ID: token})
	}
	d.step("starting a sync", "")
}

// completeAt schedules the end of a sync that covers the changes up to seq.
func (d *Disk) completeAt(at int64, token, seq uint64) {
	// It counts now, so that a sync in flight does not contradict a fault that begins before its end.
	if !d.syncFails() {
		_ = d.admitSync()
	}
	it, _ := d.m.w.loop.Push(at, kindSynced)
	it.Node, it.Inc, it.ID, it.Aux = int32(d.m.id), d.m.inc, token, seq
}

var _ harness.DiskSyncer = (*World)(nil)

// SyncDisks implements [harness.DiskSyncer]. It takes no time, and the nodes do not notice it.
func (w *World) SyncDisks(context.Context) error {
	for i := range w.machines {
		w.machines[i].disk.journal.Clear()
	}
	return w.loop.Closed()
}

// Read returns a file's content, or nil if the file does not exist. The caller must not modify the
// result, and later changes to the file do not affect it.
func (d *Disk) Read(name string) []byte {
	if f := d.lookup(name); f != nil {
		d.ledger.Read(&f.use)
	}
	return d.peek(name)
}

// peek is Read for the simulator itself.
func (d *Disk) peek(name string) []byte {
	f := d.lookup(name)
	if f == nil {
		return nil
	}
	if f.data.before != nil {
		f.data = f.data.joined()
	}
	return slices.Clip(f.data.last)
}

// ReadPart returns Read(name)[from:to]. Read may have to copy a file that has grown; ReadPart does
// not copy a range that a single Append wrote.
func (d *Disk) ReadPart(name string, from, to int64) []byte {
	f := d.lookup(name)
	if f == nil || from < 0 || from > to || to > int64(f.data.size()) {
		d.m.fail(fmt.Errorf("disk: read %q from %d to %d: its size is %d (-1: no such file)", name, from, to, d.Size(name)))
		return nil
	}
	d.ledger.Read(&f.use)
	return f.data.part(int(from), int(to))
}

// Size returns a file's length in bytes, or -1 if the file does not exist.
func (d *Disk) Size(name string) int64 {
	if f := d.lookup(name); f != nil {
		return int64(f.data.size())
	}
	return -1
}

// Files returns the names of all files, sorted.
func (d *Disk) Files() []string {
	names := make([]string, 0, len(d.files))
	for name := range d.files {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// Truncate shortens a file to size bytes.
func (d *Disk) Truncate(name string, size int64) {
	f := d.lookup(name)
	if f == nil || size < 0 || size > int64(f.data.size()) {
		d.m.fail(fmt.Errorf("disk: truncate %q to %d bytes: its size is %d (-1: no such file)", name, size, d.Size(name)))
		return
	}
	prev := f.data
	f.data = prev.cut(int(size))
	d.note(change{file: f, prev: prev, holes: f.holes})
	f.holes = holesWithin(f.holes, int(size))
	d.step("resizing", name)
}

// Rename renames a file, replacing any file that has the new name.
func (d *Disk) Rename(from, to string) {
	f := d.files[from]
	if f == nil {
		d.m.fail(fmt.Errorf("disk: rename %q to %q: no such file", from, to))
		return
	}
	if from == to {
		return
	}
	d.note(change{names: []binding{{from, f}, {to, d.files[to]}}})
	d.bind(from, nil)
	d.bind(to, f)
	d.step("renaming to", to)
}

// Remove removes a file, if it exists.
func (d *Disk) Remove(name string) {
	f := d.lookup(name)
	if f == nil {
		return
	}
	d.note(change{names: []binding{{name, f}}})
	d.bind(name, nil)
	d.step("removing", name)
}

// note records a change so that a loss of power can undo it.
func (d *Disk) note(c change) {
	if d.m.w.cfg.Disk.KeepUnsynced {
		return
	}
	d.writeBack()
	d.journal.Add(d.m.w.Now(), c)
}

// writeBack makes old changes durable. Calling it on demand is equivalent to running it in the background.
func (d *Disk) writeBack() {
	if age := d.m.w.cfg.Disk.WriteBack; age >= 0 {
		d.journal.CommitBefore(d.m.w.Now()-int64(age), nil)
	}
}

// losePower undoes what does not survive.
func (d *Disk) losePower(loss harness.PowerLoss) {
	d.writeBack()
	var names journal.Names[change]
	writes := map[*file]*journal.Journal[change]{nil: &names.Journal}
	for _, e := range d.journal.Pending() {
		f := e.Change.file
		if writes[f] == nil {
			writes[f] = new(journal.Journal[change])
		}
		writes[f].Add(e.At, e.Change)
	}

	lost, unsynced := names.Lose(outage.New(loss, &d.rand), nil)
	d.m.felt.UnsyncedNames += uint64(unsynced)
	for _, c := range slices.Backward(lost) {
		d.undoNames(c.names)
	}

	// Seeded runs depend on the order of the random draws: a file's survivors are drawn at its first
	// write, and the tear at its first lost write. Draws for other files may come in between.
	survivors := map[*file]int{} // not yet visited; negative after the first lost write
	lostWrites := map[*file][]change{}
	for _, e := range d.journal.Pending() {
		c, f := e.Change, e.Change.file
		if f == nil {
			continue
		}
		if n := writes[f].Len(); n > 0 {
			lostWrites[f] = journal.LoseWrites(writes[f], d.outageOf(f, loss), nil)
			survivors[f] = n - len(lostWrites[f])
		}
		if survivors[f] == 0 {
			durable := c.prev.cut(c.prev.size())
			f.data, f.holes = durable.plus(d.remains(lostWrites[f], loss)), c.holes
		}
		survivors[f]--
	}
	for _, f := range d.files {
		f.zeroHoles()
	}
	d.journal.Clear()
	d.lastSync = 0
}

// undoNames restores the bindings that one change replaced.
func (d *Disk) undoNames(before []binding) {
	d.m.felt.LostNames++
	d.ledger.Undo(before[len(before)-1].name)
	for _, b := range before {
		d.bind(b.name, b.file)
	}
}

// tear returns what is left of a write that was under way: in half of the cases
// nothing, in a quarter its beginning, in a quarter its beginning followed by
// garbage.
func tear(r *rand.PCG, p []byte) []byte {
	how := r.Uint64() % 4
	if how < 2 || len(p) == 0 {
		return nil
	}
	left := slices.Clone(p[:random.UpTo(r, len(p)-1)])
	if how == 2 {
		return left
	}
	for range 1 + random.UpTo(r, len(p)-len(left)-1) {
		left = append(left, byte(r.Uint64()))
	}
	return left
}

// wipe empties the disk.
func (d *Disk) wipe() {
	d.files, d.recent = map[string]*file{}, binding{}
	d.journal.Clear()
}

// Ledger implements [lifecycle.Machine].
func (m *machine) Ledger() *ledger.Ledger { return &m.disk.ledger }

// noteStart records that a process starts, and which files it finds.
func (d *Disk) noteStart() {
	d.ledger.Start(d.m.w.Now())
	for name, f := range d.files {
		if f.data.size() > 0 {
			d.ledger.Survived(&f.use, func() string { return name })
		}
	}
}
