package machine

import (
	"encoding/binary"
	"slices"

	"github.com/assay-chaos/assay/harness"
)

// Host calls on descriptors.

func fdClose(p *process, _ memory, a []uint64) errno {
	f := p.file(a[0])
	if f == nil {
		return eBADF
	}
	f.close(p.now)
	p.unlockRecords(f)
	p.files[a[0]] = nil
	return success
}

// Flags of a descriptor.
const (
	flagAppend   = 1
	flagNonblock = 4
	flagSync     = 2 | 16 // of the data, or of everything: here it is the same
)

func fdStat(p *process, m memory, a []uint64) errno {
	f := p.file(a[0])
	if f == nil {
		return eBADF
	}
	stat := memory(m.bytes(a[1], 24))
	clear(stat)
	stat[0] = uint8(f.kind())
	flags := uint16(0)
	switch f := f.(type) {
	case *openFile:
		if f.append {
			flags = flagAppend
		}
		if f.polled { // os.NewFile waits after EAGAIN only if it finds this flag
			flags |= flagNonblock
		}
	default:
		flags = flagNonblock // they cannot be otherwise
	}
	stat.putUint16(2, flags)
	stat.putUint64(8, ^uint64(0)) // may do everything
	stat.putUint64(16, ^uint64(0))
	return success
}

func fdSetFlags(p *process, _ memory, a []uint64) errno {
	f := p.file(a[0])
	if f == nil {
		return eBADF
	}
	if f, ok := f.(*openFile); ok {
		f.append, f.polled = a[1]&flagAppend != 0, a[1]&flagNonblock != 0
	}
	return success
}

// root is the descriptor of the directory that paths begin at.
const root = 3

func prestat(_ *process, m memory, a []uint64) errno {
	if a[0] != root {
		return eBADF
	}
	m.putUint32(a[1], 0)
	m.putUint32(a[1]+4, 1) // the length of its name
	return success
}

func prestatName(_ *process, m memory, a []uint64) errno {
	if a[0] != root {
		return eBADF
	}
	copy(m.bytes(a[1], a[2]), "/")
	return success
}

// putStat writes what is to be known of a file.
func putStat(m memory, at uint64, kind filetype, f *inode) errno {
	stat := memory(m.bytes(at, 64))
	clear(stat)
	stat.putUint64(0, 1) // the disk
	stat[16] = uint8(kind)
	if f != nil {
		stat.putUint64(8, f.number)
		stat.putUint64(24, uint64(f.links))
		stat.putUint64(32, uint64(f.size))
		for _, time := range []uint64{40, 48, 56} {
			stat.putUint64(time, uint64(f.modified))
		}
	}
	return success
}

func fileStat(p *process, m memory, a []uint64) errno {
	switch f := p.file(a[0]).(type) {
	case nil:
		return eBADF
	case *openFile:
		return putStat(m, a[1], f.kind(), f.inode)
	default:
		return putStat(m, a[1], f.kind(), nil)
	}
}

func fileSetSize(p *process, _ memory, a []uint64) errno {
	if _, ok := p.file(a[0]).(assertionsFile); ok {
		return success // some versions of the SDK write nothing unless they can truncate the file
	}
	f, ok := p.file(a[0]).(*openFile)
	if !ok || f.inode.kind != regularFile {
		return eBADF
	}
	if int64(a[1]) < 0 || f.denied&rightWrite != 0 {
		return eINVAL
	}
	return p.truncate(f.inode, int64(a[1]))
}

func fdSeek(p *process, m memory, a []uint64) errno {
	f, ok := p.file(a[0]).(*openFile)
	if !ok {
		return eBADF
	}
	off := int64(a[1])
	switch a[2] {
	case 1:
		off += f.off
	case 2:
		off += f.inode.size
	}
	if off < 0 {
		return eINVAL
	}
	f.off = off
	m.putUint64(a[3], uint64(off))
	return success
}

// transfer does f with the buffers of a list, and notes what went through them.
func transfer(p *process, m memory, list, n, total uint64, f func([]byte) (int, errno)) errno {
	k, e := m.each(list, n, func(b []byte) (int, errno) {
		k, e := f(b)
		p.c.trail.addBytes(b[:k])
		return k, e
	})
	m.putUint32(total, k)
	return e
}

func fdRead(p *process, m memory, a []uint64) errno {
	f := p.file(a[0])
	if f == nil {
		return eBADF
	}
	return transfer(p, m, a[1], a[2], a[3], func(b []byte) (int, errno) { return f.read(p, b) })
}

func fdWrite(p *process, m memory, a []uint64) errno {
	f := p.file(a[0])
	if f == nil {
		return eBADF
	}
	if f, ok := f.(*openFile); ok && f.sync && (f.polled || f.pending != nil) && a[2] == 1 && p.repeats(harness.DiskWrite) {
		if e, handled := p.writePolled(f, m, a[1], a[3]); handled {
			return e
		}
	}
	e := transfer(p, m, a[1], a[2], a[3], func(b []byte) (int, errno) { return f.write(p, b) })
	return p.written(f, e)
}

// syncedWrite is a write with O_SYNC whose result the program has not received yet.
type syncedWrite struct {
	data    []byte // by which the repeated call is recognized
	written uint32
	number  uint64 // of the machine's syncs
	result  errno
	done    bool
}

// writePolled is a write with O_SYNC that blocks only its goroutine. It writes, starts the sync and
// returns EAGAIN. Package os then waits until the file is ready and repeats the call, which gets
// the result. It does that only for files that it has made non-blocking, and not for pwrite.
func (p *process) writePolled(f *openFile, m memory, list, total uint64) (e errno, handled bool) {
	var data []byte
	_, _ = m.each(list, 1, func(b []byte) (int, errno) { data = b; return len(b), success })
	w := f.pending
	if w == nil && f.polled && len(data) > 0 {
		var written int
		if e := transfer(p, m, list, 1, total, func(b []byte) (n int, e errno) {
			written, e = f.write(p, b)
			return written, e
		}); e != success {
			return e, true
		}
		at, done, result := p.sync(f)
		w = &syncedWrite{data: slices.Clone(data), written: uint32(written), number: p.m.felt.Syncs, result: result}
		f.pending = w
		p.atSyncEnd(at, f.inode, func() {
			done()
			w.done = true
			p.notify()
		})
	}
	switch {
	case w == nil || !slices.Equal(w.data, data):
		return success, false
	case !w.done:
		m.putUint32(total, 0)
		return eAGAIN, true
	}
	f.pending = nil
	p.c.cfg.Observer.Synced(p.now, p.m.index, w.number)
	p.step("syncing", f.inode)
	m.putUint32(total, w.written)
	return w.result, true
}

func (f *openFile) ready(write bool) bool {
	if !write {
		return !f.parked[harness.DiskRead]
	}
	return !f.parked[harness.DiskWrite] && (f.pending == nil || f.pending.done)
}

// written ends a write. With O_SYNC that is when it is durable.
func (p *process) written(f file, e errno) errno {
	if f, ok := f.(*openFile); ok && f.sync && e == success {
		return p.awaitSync(f)
	}
	return e
}

func fdPread(p *process, m memory, a []uint64) errno {
	f, ok := p.file(a[0]).(*openFile)
	if !ok {
		return eBADF
	}
	off := int64(a[3])
	return transfer(p, m, a[1], a[2], a[4], func(b []byte) (int, errno) {
		n, e := f.readAt(p, b, off)
		off += int64(n)
		return n, e
	})
}

func fdPwrite(p *process, m memory, a []uint64) errno {
	f, ok := p.file(a[0]).(*openFile)
	if !ok {
		return eBADF
	}
	off := int64(a[3])
	e := transfer(p, m, a[1], a[2], a[4], func(b []byte) (int, errno) {
		n, e := f.writeAt(p, b, off)
		off += int64(n)
		return n, e
	})
	return p.written(f, e)
}

// readDir writes the entries of a directory from number a[3] on, the last one cut off
// where the buffer ends.
func readDir(p *process, m memory, a []uint64) errno {
	f, ok := p.file(a[0]).(*openFile)
	if !ok || f.inode.kind != directory {
		return eNOTDIR
	}
	var entries []byte
	if a[3] == 0 {
		f.listed = f.inode.names()
	}
	names := f.listed
	for i := min(a[3], uint64(len(names))); i < uint64(len(names)) && uint64(len(entries)) < a[2]; i++ {
		name := names[i]
		file := f.inode.entries[name]
		if file == nil { // removed since
			continue
		}
		entries = binary.LittleEndian.AppendUint64(entries, i+1)
		entries = binary.LittleEndian.AppendUint64(entries, file.number)
		entries = binary.LittleEndian.AppendUint32(entries, uint32(len(name)))
		entries = append(entries, uint8(file.kind), 0, 0, 0)
		entries = append(entries, name...)
	}
	m.putUint32(a[4], uint32(copy(m.bytes(a[1], a[2]), entries)))
	return success
}

func fdSync(p *process, _ memory, a []uint64) errno {
	f, ok := p.file(a[0]).(*openFile)
	if !ok {
		return eINVAL
	}
	return p.awaitSync(f)
}

// awaitSync makes a file durable, and keeps the whole process waiting.
func (p *process) awaitSync(f *openFile) errno {
	p.awaitDisk(harness.DiskSync, f.inode, harness.NoOffset)
	p.collect(f.inode, 0, never)
	at, done, result := p.sync(f)
	number := p.m.felt.Syncs
	p.c.at(at, done)
	p.wait(at, false)
	p.c.cfg.Observer.Synced(p.now, p.m.index, number)
	p.step("syncing", f.inode)
	return result
}

// startFsync is sim.fsync(fd int32, sync *int32): it begins a sync, and opens a
// descriptor that is readable when the sync is complete.
func startFsync(p *process, m memory, a []uint64) errno {
	f, ok := p.file(a[0]).(*openFile)
	if !ok {
		return eINVAL
	}
	p.collect(f.inode, 0, never)
	m.putUint32(a[1], p.openSync(f))
	return success
}

// openSync begins a sync, and returns a descriptor that is readable when the sync is complete.
func (p *process) openSync(f *openFile) uint32 {
	at, done, result := p.sync(f)
	s := &syncing{file: f.inode, number: p.m.felt.Syncs, result: result}
	p.atSyncEnd(at, f.inode, func() {
		done()
		s.done = true
		p.notify()
	})
	return p.open(s)
}

// fsynced is sim.fsynced(sync int32).
func fsynced(p *process, _ memory, a []uint64) errno {
	s, ok := p.file(a[0]).(*syncing)
	switch {
	case !ok:
		return eBADF
	case !s.done:
		return eAGAIN
	}
	p.c.cfg.Observer.Synced(p.now, p.m.index, s.number)
	p.step("syncing", s.file)
	return s.result
}
