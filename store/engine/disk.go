package engine

import (
	"errors"
	"io"
	"os"
	"path"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// errGivenUp is why a database that did not fail by itself takes no writes.
var errGivenUp = errors.New("engine: this database was abandoned")

// flushes is the category under which Pebble writes memtables to tables.
const flushes vfs.DiskWriteCategory = "pebble-memtable-flush"

// disk is the file system of one Pebble database. It hides from Pebble what
// Pebble does not survive: an error of the log, the manifest or a directory makes
// it panic in the middle of I/O for which it had released a lock, and the deferred
// unlock on the way out ends the process ("fatal error: sync: unlock of unlocked
// mutex"), which nobody can recover from.
//
// So the first error of a change is told to onFail, and the database goes on in
// memory. No change reaches the files any more, which are free for the next
// database. This one can be read, and closed, as if nothing had happened. Whoever
// reports a write as durable has to ask failure first.
//
//	        first error of a change
//	files ───────────────────────────▶ memory: what is created from now on
//	                                   files:  what is there, to be read
//
// Tables are different, since Pebble tries them again: it hears of an error, and the
// next flush goes to memory. Compactions fail then, for they can be larger than
// memory.
//
// The directory's lock is the engine's, and stays when databases come and go.
type disk struct {
	vfs.FS
	memory *vfs.MemFS // flat: files by their base name
	onFail func(error)
	dead   chan struct{} // closed at the first error

	changing sync.RWMutex // held for reading during a change of the files

	mu       sync.Mutex
	err      error // the first
	deletes  bool  // see use
	obsolete []string
}

var _ vfs.FS = (*disk)(nil)

func newDisk(fs vfs.FS, onFail func(error)) *disk {
	return &disk{FS: fs, memory: vfs.NewMem(), onFail: onFail, dead: make(chan struct{})}
}

// failure is the first error, nil while there is none.
func (d *disk) failure() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.err
}

// leave keeps the database from its files from now on, and says whether it was not
// kept from them before. A change can still be under way, see drain.
func (d *disk) leave(why error) (first bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.err != nil {
		return false
	}
	d.err = why
	close(d.dead)
	return true
}

// fail is leave for an error that the owner does not know of. It returns the first
// error.
func (d *disk) fail(err error) error {
	if d.leave(err) {
		d.onFail(err)
	}
	return d.failure()
}

// drain waits for the change that was under way when the database left its files.
func (d *disk) drain() {
	d.changing.Lock()
	defer d.changing.Unlock()
}

// try runs a change of the files, unless the database has left them.
func (d *disk) try(change func() error) error {
	d.changing.RLock()
	defer d.changing.RUnlock()
	if err := d.failure(); err != nil {
		return err
	}
	return change()
}

// do is try for a change without which the database is not what it should be.
func (d *disk) do(change func() error) error {
	err := d.try(change)
	if err != nil {
		return d.fail(err)
	}
	return nil
}

// create makes a file, in memory if it cannot be in its place.
func (d *disk) create(name string, c vfs.DiskWriteCategory, open func() (vfs.File, error)) (f vfs.File, err error) {
	err = d.do(func() error {
		f, err = open()
		return err
	})
	switch {
	case err == nil:
		return &diskFile{File: f, disk: d, table: isTable(name)}, nil
	case isTable(name) && c != flushes:
		return nil, err
	}
	return d.memory.Create(d.PathBase(name), c)
}

func (d *disk) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return d.create(name, c, func() (vfs.File, error) { return d.FS.Create(name, c) })
}

func (d *disk) OpenReadWrite(name string, c vfs.DiskWriteCategory, o ...vfs.OpenOption) (vfs.File, error) {
	return d.create(name, c, func() (vfs.File, error) { return d.FS.OpenReadWrite(name, c, o...) })
}

func (d *disk) ReuseForWrite(old, name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return d.create(name, c, func() (vfs.File, error) { return d.FS.ReuseForWrite(old, name, c) })
}

// OpenDir returns a directory to sync.
func (d *disk) OpenDir(name string) (vfs.File, error) {
	f, err := d.FS.OpenDir(name)
	if err != nil {
		return nil, err
	}
	return &diskFile{File: f, disk: d}, nil
}

// holder is the file system that has a file.
func (d *disk) holder(name string) (vfs.FS, string) {
	if d.failure() != nil {
		if _, err := d.memory.Stat(d.PathBase(name)); err == nil {
			return d.memory, d.PathBase(name)
		}
	}
	return d.FS, name
}

func (d *disk) Open(name string, o ...vfs.OpenOption) (vfs.File, error) {
	fs, name := d.holder(name)
	return fs.Open(name, o...)
}

func (d *disk) Stat(name string) (vfs.FileInfo, error) {
	fs, name := d.holder(name)
	return fs.Stat(name)
}

// List returns nothing if it fails: where opening ends with an error, Pebble leaves
// compactions behind that panic.
func (d *disk) List(dir string) ([]string, error) {
	names, err := d.FS.List(dir)
	if err != nil {
		_ = d.fail(err) // the owner has heard of it
	}
	return names, nil
}

func (d *disk) Rename(old, name string) error {
	if err := d.do(func() error { return d.FS.Rename(old, name) }); err != nil {
		_ = d.memory.Rename(d.PathBase(old), d.PathBase(name)) // it may be in its place
	}
	return nil
}

func (d *disk) Link(old, name string) error {
	return d.do(func() error { return d.FS.Link(old, name) })
}

func (d *disk) MkdirAll(dir string, perm os.FileMode) error {
	return d.do(func() error { return d.FS.MkdirAll(dir, perm) })
}

func (d *disk) RemoveAll(name string) error {
	return d.try(func() error { return d.FS.RemoveAll(name) })
}

// Remove deletes a file. One that cannot be deleted is in nobody's way: the next
// opening tries again.
func (d *disk) Remove(name string) error {
	if d.failure() != nil {
		_ = d.memory.Remove(d.PathBase(name)) // what is not there belongs to the next database
		return nil
	}
	if isTable(name) && d.postpone(name) {
		return nil
	}
	return d.try(func() error { return d.FS.Remove(name) })
}

// postpone keeps a table till use.
func (d *disk) postpone(name string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.deletes {
		d.obsolete = append(d.obsolete, name)
	}
	return !d.deletes
}

// use says that this database has taken the place of the one before it, which may
// have read tables that this one does not need. They are deleted now.
func (d *disk) use() {
	d.mu.Lock()
	obsolete := d.obsolete
	d.deletes, d.obsolete = true, nil
	d.mu.Unlock()
	for _, name := range obsolete {
		_ = d.Remove(name) // the next opening tries again
	}
}

// Lock does nothing: the engine holds the lock.
func (d *disk) Lock(string) (io.Closer, error) { return io.NopCloser(nil), nil }

func (d *disk) Unwrap() vfs.FS { return d.FS }

// isTable says that Pebble survives an error of the file.
func isTable(name string) bool {
	switch path.Ext(name) {
	case ".sst", ".blob":
		return true
	}
	return false
}

// diskFile is a file on the disk that is written, or a directory that is synced.
type diskFile struct {
	vfs.File
	disk  *disk
	table bool
}

// change runs a change of the file. Only a table's error is returned.
func (f *diskFile) change(do func() error) error {
	if err := f.disk.do(do); f.table {
		return err
	}
	return nil
}

func (f *diskFile) Write(p []byte) (int, error) {
	n := len(p)
	err := f.change(func() (err error) { n, err = f.File.Write(p); return err })
	if err == nil {
		n = len(p)
	}
	return n, err
}

func (f *diskFile) WriteAt(p []byte, at int64) (int, error) {
	n := len(p)
	err := f.change(func() (err error) { n, err = f.File.WriteAt(p, at); return err })
	if err == nil {
		n = len(p)
	}
	return n, err
}

func (f *diskFile) Preallocate(at, length int64) error {
	return f.change(func() error { return f.File.Preallocate(at, length) })
}

func (f *diskFile) Sync() error     { return f.change(f.File.Sync) }
func (f *diskFile) SyncData() error { return f.change(f.File.SyncData) }

func (f *diskFile) SyncTo(length int64) (full bool, err error) {
	err = f.change(func() (err error) { full, err = f.File.SyncTo(length); return err })
	return full, err
}

// Stat is asked for the size of a log that is used again.
func (f *diskFile) Stat() (info vfs.FileInfo, err error) {
	if info, err = f.File.Stat(); err == nil || f.table {
		return info, err
	}
	_ = f.disk.fail(err) // the owner has heard of it
	empty, err := f.disk.memory.Create("empty", vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, err
	}
	defer empty.Close()
	return empty.Stat()
}

// Close frees the file, also when the database has left it.
func (f *diskFile) Close() error {
	err := f.File.Close()
	if err == nil || f.disk.failure() != nil {
		return nil
	}
	return f.change(func() error { return err })
}
