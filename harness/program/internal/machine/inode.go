package machine

import (
	"bytes"
	"maps"
	"math/rand/v2"
	"path"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk"
	"github.com/assay-chaos/assay/harness/internal/disk/journal"
	"github.com/assay-chaos/assay/harness/internal/disk/ledger"
	"github.com/assay-chaos/assay/harness/internal/disk/outage"
)

// filetype is a type of file as WASI numbers it.
type filetype uint8

const (
	characterDevice filetype = 2
	directory       filetype = 3
	regularFile     filetype = 4
	socketDatagram  filetype = 5
	socketStream    filetype = 6
	symbolicLink    filetype = 7
)

// inode is a file, a directory, a symbolic link or a device.
type inode struct {
	number   uint64
	kind     filetype
	links    int
	modified int64
	entries  map[string]*inode // of a directory
	target   string            // of a symbolic link
	device   file              // of a character device
	content
	unsynced journal.Journal[write]
	given    bool // it came with the machine, and no program has written to it
	use      ledger.File

	dir  *inode // in which it got its latest name; nil: it is the root
	name string

	stale       map[int64][]byte // by offset, what the disk has of pages whose sync has failed
	failedSyncs int
}

// Path returns the file's most recent path.
func (f *inode) Path() string {
	if f.dir == nil {
		return "/"
	}
	return path.Join(f.dir.Path(), f.name)
}

// write is a change of a file's content that a loss of power may undo.
type write struct {
	off    int64
	length int              // what it wrote; 0: it only changed the size
	size   int64            // of the file before
	old    []byte           // what was there before, from off on
	cut    map[int64][]byte // or what it cut off, see content.behind

	metadata  bool // it changed the size or allocated a page
	redundant bool // it wrote what was there before
}

// write writes to the file, as a program does.
func (f *inode) write(now int64, b []byte, off int64) {
	if len(b) == 0 {
		return
	}
	old := make([]byte, max(0, min(int64(len(b)), f.size-off)))
	f.readAt(old, off)
	end := off + int64(len(b))
	f.note(now, write{
		off: off, length: len(b), size: f.size, old: old,
		metadata: end > f.size || f.isHole(end-1), redundant: bytes.Equal(old, b),
	})
	f.writeAt(b, off)
}

// truncate changes the file's size, as a program does.
func (f *inode) truncate(now int64, size int64) {
	f.note(now, write{off: size, size: f.size, cut: f.behind(size), metadata: size != f.size})
	f.resize(size)
}

const writeBack = int64(disk.WriteBack)

func (f *inode) note(now int64, w write) {
	f.given = false
	f.age(now)
	f.unsynced.Add(now, w)
}

// age makes old writes durable.
func (f *inode) age(now int64) { f.unsynced.CommitBefore(now-writeBack, f.reached) }

// synced makes the writes up to a sequence number durable.
func (f *inode) synced(seq uint64) { f.unsynced.CommitThrough(seq, f.reached) }

// hasUnsyncedMetadata reports whether a sync would have to commit the file system's journal.
func (f *inode) hasUnsyncedMetadata(now int64) bool {
	return slices.ContainsFunc(f.unsynced.Pending(), func(e journal.Entry[write]) bool {
		return e.Change.metadata && e.At >= now-writeBack
	})
}

// undo takes back the latest write.
func (f *inode) undo(w *write) {
	f.resize(w.size)
	f.writeAt(w.old, w.off)
	for off, b := range w.cut {
		f.writeAt(b, off)
	}
}

// Extent implements [journal.Write].
func (w write) Extent() outage.Extent {
	if w.redundant { // A tear would lose nothing. bbolt often ends a transaction with such a page.
		return outage.Extent{Sector: sector}
	}
	return outage.Extent{Offset: w.off, Length: w.length, Sector: sector}
}

// losePower keeps a prefix of the writes that are not durable, and perhaps a part of
// the next one.
func (f *inode) losePower(loss harness.PowerLoss, r *rand.PCG) {
	defer f.forget()
	if f.unsynced.Len() == 0 {
		return
	}
	o, size := outage.New(loss, r), f.size
	lost := journal.LoseWrites(&f.unsynced, o, f.reached)
	for i, w := range slices.Backward(lost) {
		torn := make([]byte, w.length)
		f.readAt(torn, w.off)
		f.undo(&w)
		switch {
		case i > 0:
		case loss == harness.LoseTorn:
			f.writeAt(torn[:min(o.Tear(w.Extent()), w.Extent().BeforeLastChange(w.old, torn))], w.off)
		case loss == harness.LosePadded:
			f.resize(journal.PaddedSize(lost, func(w write) int64 { return w.size }, size))
		case loss == harness.LoseAny && r.Uint64()%2 == 0:
			f.tear(r, torn, w.off)
		}
	}
}

const sector = 512

// tear writes some sectors of b.
func (f *inode) tear(r *rand.PCG, b []byte, off int64) {
	for len(b) > 0 {
		n := min(len(b), sector-int(off%sector))
		if r.Uint64()%2 == 0 {
			f.writeAt(b[:n], off)
		}
		b, off = b[n:], off+int64(n)
	}
}

// names returns what is in a directory, sorted.
func (f *inode) names() []string { return slices.Sorted(maps.Keys(f.entries)) }

// walk calls visit for the inode and everything below it, in the order of names.
func (f *inode) walk(visit func(*inode)) {
	visit(f)
	for _, name := range f.names() {
		f.entries[name].walk(visit)
	}
}

// place is a resolved path: a directory, a name in it, and the file with that name, if any.
type place struct {
	dir  *inode
	name string
	file *inode // nil: nothing
}

// maxLinks is how many symbolic links a path may lead through.
const maxLinks = 40

// maxName is how long a name in a directory may be.
const maxName = 255

// find resolves a path below the directory f. If follow is set, it also follows a final symbolic link.
func (f *inode) find(name string, follow bool) (place, errno) {
	for range maxLinks {
		to, next, e := f.step(name, follow)
		if e != success || next == "" {
			return to, e
		}
		name = next
	}
	return place{}, eLOOP
}

// step goes as far as the first symbolic link, and returns the path that it leads to.
func (f *inode) step(name string, follow bool) (to place, next string, e errno) {
	names := strings.Split(strings.Trim(path.Clean("/"+name), "/"), "/")
	if names[0] == "" {
		return place{f, ".", f}, "", success
	}
	dir := f
	for i, name := range names {
		file, last := dir.entries[name], i == len(names)-1
		switch {
		case len(name) > maxName:
			return place{}, "", eNAMETOOLONG
		case file != nil && file.kind == symbolicLink && (!last || follow):
			to := file.target
			if !path.IsAbs(to) {
				to = path.Join(path.Join(names[:i]...), to)
			}
			return place{}, "/" + path.Join(to, path.Join(names[i+1:]...)), success
		case last:
			return place{dir, name, file}, "", success
		case file == nil:
			return place{}, "", eNOENT
		case file.kind != directory:
			return place{}, "", eNOTDIR
		}
		dir = file
	}
	panic("a path without a last name")
}
