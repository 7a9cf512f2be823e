package machine

import (
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/domain/filelog"
)

// file is the object behind a descriptor.
type file interface {
	kind() filetype
	read(p *process, b []byte) (int, errno)
	write(p *process, b []byte) (int, errno)
	// ready reports whether a read, or a write, would return without blocking.
	ready(write bool) bool
	close(at int64)
}

// device is a file that can be neither read nor written. Other files embed it.
type device struct{}

func (device) kind() filetype                      { return characterDevice }
func (device) read(*process, []byte) (int, errno)  { return 0, eBADF }
func (device) write(*process, []byte) (int, errno) { return 0, eBADF }
func (device) ready(bool) bool                     { return true }
func (device) close(int64)                         {}

// nothing is standard input, and /dev/null.
type nothing struct{ device }

func (nothing) read(*process, []byte) (int, errno)      { return 0, success }
func (nothing) write(_ *process, b []byte) (int, errno) { return len(b), success }

// noise is /dev/urandom.
type noise struct{ device }

func (noise) read(p *process, b []byte) (int, errno) {
	_, _ = p.rand.Read(b) // never fails
	return len(b), success
}

// console is standard output and standard error.
type console struct {
	device
	m *Machine
}

func (c console) write(p *process, b []byte) (int, errno) {
	c.m.log.Write(p.now, b)
	return len(b), success
}

// openFile is a file or a directory of the disk.
type openFile struct {
	device
	inode  *inode
	off    int64
	denied uint64   // rightRead, rightWrite, or 0
	listed []string // of a directory: its names when reading began
	append bool
	sync   bool   // each write is durable when it returns
	told   int    // how many of the inode's failed syncs are no news to it
	lock   uint64 // lockShared, lockExclusive, or 0

	polled  bool // the program has made it non-blocking
	pending *syncedWrite
	parked  [harness.DiskWrite + 1]bool // a goroutine waits for a hanging disk, by call
}

func (f *openFile) kind() filetype { return f.inode.kind }

func (f *openFile) read(p *process, b []byte) (int, errno) {
	if f.parks(p, harness.DiskRead) {
		return 0, eAGAIN
	}
	n, e := f.readAt(p, b, f.off)
	f.off += int64(n)
	return n, e
}

func (f *openFile) readAt(p *process, b []byte, off int64) (int, errno) {
	if f.inode.kind == directory {
		return 0, eISDIR
	}
	if f.denied&rightRead != 0 {
		return 0, eBADF
	}
	p.awaitDisk(harness.DiskRead, f.inode, off)
	if !f.inode.given { // /etc/hosts and the like are not on the disk for data
		if e := p.admit(harness.DiskRead, f.inode, off); e != success {
			p.logCall(f.inode, filelog.Event{Kind: filelog.Read, Offset: off, Failed: true})
			return 0, e
		}
	}
	p.m.disk.ledger.Read(&f.inode.use)
	p.collect(f.inode, off, off+int64(len(b)))
	n := f.inode.readAt(b, off)
	p.logCall(f.inode, filelog.Event{Kind: filelog.Read, Offset: off, Length: int64(n)})
	return n, success
}

func (f *openFile) write(p *process, b []byte) (int, errno) {
	if f.append {
		f.off = f.inode.size
	}
	if len(b) > 0 && f.parks(p, harness.DiskWrite) { // package os does not repeat an empty write
		return 0, eAGAIN
	}
	n, e := f.writeAt(p, b, f.off)
	f.off += int64(n)
	return n, e
}

func (f *openFile) writeAt(p *process, b []byte, off int64) (int, errno) {
	if f.inode.kind == directory {
		return 0, eISDIR
	}
	if f.denied&rightWrite != 0 {
		return 0, eBADF
	}
	if off > maxWritten-int64(len(b)) {
		return 0, eFBIG
	}
	if len(b) > 0 {
		p.awaitDisk(harness.DiskWrite, f.inode, off)
	} else if p.m.disk.model.Fault().Fails[harness.DiskWrite] {
		return 0, success // an empty write does not reach the disk
	}
	if e := p.admit(harness.DiskWrite, f.inode, off); e != success {
		p.logWrite(f.inode, nil, off, true)
		return 0, e
	}
	fit, err := p.m.disk.model.Allocate(f.inode, f.inode.written(), off, int64(len(b)))
	if e := p.refuse(err); e != success && fit == 0 {
		p.logWrite(f.inode, nil, off, true)
		return 0, e
	}
	b = b[:fit] // After a short write, the next one gets the error.
	p.passFile(harness.BeforeWrite, f.inode)
	p.collect(f.inode, off, off+int64(len(b)))
	p.logWrite(f.inode, b, off, err != nil)
	p.modify(p.now, f.inode, b, off)
	p.c.cfg.Observer.Wrote(p.now, p.m.index, Named{f.inode}, off, b)
	p.step("writing", f.inode)
	return len(b), success
}

// modify puts data into the page cache.
func (p *process) modify(now int64, f *inode, b []byte, off int64) {
	f.write(now, b, off)
	p.m.disk.ledger.Write(now, &f.use, len(b), f.Path)
	f.modified = p.m.wall(now)
	p.show(f, b, off)
}

// truncate changes the size of a file. What is added is a hole, and needs no space.
func (p *process) truncate(f *inode, size int64) errno {
	e := p.admit(harness.DiskWrite, f, size)
	if e == success {
		p.passFile(harness.BeforeTruncate, f)
		if p.sites != nil && size < f.size {
			p.sites.Shrinks(f.Path())
		}
		if len(p.views) > 0 {
			p.collect(f, 0, never)
			for off, b := range f.behind(size) {
				clear(b)
				p.show(f, b, off)
			}
		}
		p.logCall(f, filelog.Event{Kind: filelog.Truncate, Offset: size, Size: f.size})
		p.checkRoom(f, size)
		f.truncate(p.now, size)
		f.modified = p.m.wall(p.now)
		p.step("resizing", f)
	}
	return e
}

// syncing is a sync under way: it is readable when the sync is complete.
type syncing struct {
	device
	number uint64 // of the machine's syncs
	file   *inode
	done   bool
	result errno
}

func (s *syncing) ready(bool) bool { return s.done }

// file returns what a descriptor stands for, or nil.
func (p *process) file(fd uint64) file {
	if fd >= uint64(len(p.files)) {
		return nil
	}
	return p.files[fd]
}

// open gives a file the lowest descriptor that is free.
func (p *process) open(f file) uint32 {
	for i := 3; i < len(p.files); i++ {
		if p.files[i] == nil {
			p.files[i] = f
			return uint32(i)
		}
	}
	p.files = append(p.files, f)
	return uint32(len(p.files) - 1)
}

// sync begins to make a file durable. It returns when that will be over, what to call
// then, and the result. As on Linux since 4.13, a failure is reported once through each
// descriptor that was open at the time.
func (p *process) sync(f *openFile) (at int64, done func(), result errno) {
	p.passFile(harness.BeforeSync, f.inode)
	at, done = p.m.disk.startSync(p.now, p.c.cfg.Sync, f.inode)
	p.m.disk.model.CountSync(f.inode, time.Duration(at-p.now))
	p.c.cfg.Observer.Syncing(p.m.index, p.m.felt.Syncs, Named{f.inode})
	ignored := p.m.disk.model.IgnoreSync(f.inode)
	if ignored {
		done = func() {}
	}
	if !p.m.disk.hangs(harness.DiskSync, f.inode) && p.admit(harness.DiskSync, f.inode, harness.NoOffset) != success {
		f.inode.age(p.now)
		f.inode.failedSyncs++
		written := f.inode.unsynced.Seq()
		done = func() { f.inode.syncFailed(written) }
	}
	if f.told != f.inode.failedSyncs {
		f.told, result = f.inode.failedSyncs, eIO
	}
	return at, p.logSync(f.inode, result != success, ignored, done), result
}
