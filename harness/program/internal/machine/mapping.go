package machine

import (
	"bytes"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// A program stores to a mapped file without a host call, so the host finds the stores by comparing the
// memory with the file. It collects them, as ordinary writes, before anything can depend on the file:
// a read, a write, a truncation, a sync, an unmapping, a fault, or the end of the process.
//
// It follows that a store never fails, and that storing the value that is already there has no effect.

// view is memory of a process that shows a part of a file.
type view struct {
	file     *openFile // it outlives its descriptor
	ptr, len uint64
	off      int64
	shared   bool     // stores are written to the file
	tracker  *tracker // nil: any page may have been stored to
	window   uint64   // the length that the program asked for, of a view from mmapWindow
	fixed    bool     // it is inside another mapping, and owns no whole WebAssembly pages
}

func (v view) end() int64 { return v.off + int64(v.len) }

// mappings is the state of a process's mapped files.
type mappings struct {
	views      []view
	shared     bool // some view is shared
	aliased    bool // a shared view overlaps another one, which has to show its stores
	collecting bool // an event will collect the stores
}

const (
	// collectAfter is the longest that a store goes uncollected. Its write-back time counts from then.
	collectAfter = int64(time.Second)
	// wasmPage is the unit in which programs allocate shared mappings.
	wasmPage = 64 << 10
	// minTracked is the size from which a tracker costs less than comparing all pages.
	minTracked = 256 << 10
)

// mmap is sim.mmap(fd int32, ptr *byte, len uint32, off int64): from now on the memory
// shows what is in the file. What is written to the memory stays there.
func mmap(p *process, m memory, a []uint64) errno {
	f, ok := p.file(a[0]).(*openFile)
	if !ok || f.inode.kind != regularFile {
		return eBADF
	}
	p.mapView(m, view{file: f, ptr: a[1], len: a[2], off: int64(a[3])}, 0)
	return success
}

// mmapShared is sim.mmap_shared(fd int32, ptr *byte, len, off int64): like mmap, and stores reach the
// file. The memory is whole WebAssembly pages of zeros. Without a ptr, the mapping does not fit.
func mmapShared(p *process, m memory, a []uint64) errno {
	f, ok := p.file(a[0]).(*openFile)
	switch {
	case !ok || f.inode.kind != regularFile:
		return eBADF
	case a[1] == 0:
		return p.cannotMap(f.inode.Path(), a[2])
	case f.denied != 0:
		return eACCES
	case a[3] > maxWritten-a[2]:
		return eFBIG
	}
	p.mapView(m, view{file: f, ptr: a[1], len: a[2], off: int64(a[3]), shared: true}, 0)
	return success
}

// mmapWindow is sim.mmap_window(fd int32, ptr *byte, room, len, off int64): like mmap, for whole WebAssembly
// pages of zeros, and only room bytes of the mapping exist. Without a ptr, the mapping does not fit.
func mmapWindow(p *process, m memory, a []uint64) errno {
	f, ok := p.file(a[0]).(*openFile)
	switch {
	case int32(a[0]) < 0 && a[1] == 0:
		return p.cannotMap("anonymous memory", a[3])
	case !ok || f.inode.kind != regularFile:
		return eBADF
	case a[1] == 0:
		return p.cannotMap(f.inode.Path(), a[3])
	}
	p.mapView(m, view{file: f, ptr: a[1], len: a[2], window: a[3], off: int64(a[4])}, 0)
	p.checkRoom(f.inode, f.inode.size)
	return success
}

// checkRoom fails the simulation if a file of a size reaches the part of a mapping that does not exist.
func (p *process) checkRoom(f *inode, size int64) {
	for _, v := range p.views {
		if v.file.inode == f && v.window > v.len && size > v.end() {
			p.c.fail(p.m, fmt.Errorf("%s has outgrown the %s that its mapping of %s has in the "+
				"32-bit addresses of a simulated process. Store less data, or use --world local",
				f.Path(), textfmt.Bytes(v.len), textfmt.Bytes(v.window)))
		}
	}
}

// mmapFixed is sim.mmap_fixed(fd int32, ptr *byte, len, off int64, shared uint32): it removes the views
// that begin in some memory, and zeroes it. Unless fd is negative, it then maps a file there.
func mmapFixed(p *process, m memory, a []uint64) errno {
	f, ok := p.file(a[0]).(*openFile)
	switch anonymous := int32(a[0]) < 0; {
	case !anonymous && (!ok || f.inode.kind != regularFile):
		return eBADF
	case !anonymous && a[4] != 0 && f.denied != 0:
		return eACCES
	}
	for i := len(p.views) - 1; i >= 0; i-- {
		if v := p.views[i]; a[1] <= v.ptr && v.ptr < a[1]+a[2] {
			p.unmapView(m, i)
		}
	}
	p.zero(m.bytes(a[1], a[2]))
	if ok {
		p.mapView(m, view{file: f, ptr: a[1], len: a[2], off: int64(a[3]), shared: a[4] != 0, fixed: true}, 0)
	}
	return success
}

// zero clears memory of the process, without touching it if it is large.
func (p *process) zero(b []byte) {
	if len(b) < minTracked || len(b)%wasmPage != 0 || !p.linear.reserved() || !discard(b) {
		clear(b)
	}
}

// cannotMap fails the simulation. ENOMEM would make a correct server crash, and be reported as its bug.
func (p *process) cannotMap(what string, size uint64) errno {
	p.c.fail(p.m, fmt.Errorf("cannot map %s of %s: a simulated process has 32-bit addresses, and room for 1536 MiB of mapped files in total. "+
		"Lower the option that sets the size of this file or mapping (such as ValueLogFileSize or MemTableSize in Badger, or InitialMmapSize in bbolt), "+
		"or use --world local", textfmt.Bytes(size), what))
	p.wait(never, false)
	return eNOMEM
}

// mremap is sim.mremap(old, ptr *byte, len int64). The program has copied a mapping that is not shared.
func mremap(p *process, m memory, a []uint64) errno {
	i := slices.IndexFunc(p.views, func(v view) bool { return v.ptr == a[0] })
	switch {
	case i < 0 && a[1] == 0:
		return p.cannotMap("anonymous memory", a[2])
	case i < 0: // anonymous memory
		return success
	case a[1] == 0:
		return p.cannotMap(p.views[i].file.inode.Path(), a[2])
	}
	old := p.views[i]
	p.unmapView(m, i)
	v := view{file: old.file, ptr: a[1], len: a[2], off: old.off, shared: old.shared}
	if old.window > 0 {
		if v.window = v.len; v.ptr == old.ptr && v.len <= old.window { // it may not have got new addresses
			v.len = min(v.len, old.len)
		}
	}
	p.mapView(m, v, min(old.len, a[2]))
	return success
}

// munmap is sim.munmap(ptr *byte).
func munmap(p *process, m memory, a []uint64) errno {
	if i := slices.IndexFunc(p.views, func(v view) bool { return v.ptr == a[0] }); i >= 0 {
		p.unmapView(m, i)
	}
	return success
}

// msync is sim.msync(ptr *byte, len uint32, sync *int32): it begins a sync as [startFsync] does, without
// collecting the stores to other pages. The descriptor is -1 if the memory is not a shared mapping.
func msync(p *process, m memory, a []uint64) errno {
	m.putUint32(a[2], ^uint32(0))
	for _, v := range p.views {
		if v.shared && v.ptr <= a[0] && a[0] < v.ptr+v.len {
			off := v.off + int64(a[0]-v.ptr)
			p.collect(v.file.inode, off, off+int64(a[1]))
			m.putUint32(a[2], p.openSync(v.file))
		}
	}
	return success
}

// mapView fills the memory of a view, and adds it. Of a view that is not shared, the first bytes are kept.
func (p *process) mapView(m memory, v view, kept uint64) {
	f, b := v.file.inode, m.bytes(v.ptr, v.len)
	p.collect(f, v.off, v.end())
	if v.shared || v.window > 0 {
		if v.shared && !v.fixed && v.len >= minTracked && p.linear.reserved() {
			p.linear.sparse = true
			v.tracker = track(m.bytes(v.ptr, (v.len+wasmPage-1)/wasmPage*wasmPage))
		}
		for i := v.off / blockSize; i < int64(len(f.blocks)) && i*blockSize < v.end(); i++ { // holes stay untouched
			to, start := from(b, i*blockSize-v.off), v.off-i*blockSize
			p.c.trail.addBytes(to[:copy(to, from(f.blocks[i], start))])
		}
	} else {
		b = b[kept:]
		p.c.trail.addBytes(b[:f.readAt(b, v.off+int64(kept))])
	}
	p.m.disk.ledger.Read(&f.use)
	p.logMapping(v)
	p.views = append(p.views, v)
	p.classify()
}

// unmapView removes a view. The memory of one outside the program's heap is zero afterwards.
func (p *process) unmapView(m memory, i int) {
	v := p.views[i]
	if v.shared {
		p.collect(v.file.inode, v.off, v.end())
	}
	if !v.fixed && (v.shared || v.window > 0) {
		if b := m.bytes(v.ptr, (v.len+wasmPage-1)/wasmPage*wasmPage); v.window > 0 {
			p.zero(b)
		} else if !v.tracker.discard(b) {
			clear(b)
		}
	}
	p.views = slices.Delete(p.views, i, i+1)
	p.classify()
}

// unmapAll leaves the stores of a process that has ended in the page cache.
func (p *process) unmapAll() {
	p.collectAll()
	for _, v := range p.views {
		v.tracker.close()
	}
	p.mappings = mappings{}
}

func (s *mappings) classify() {
	s.shared, s.aliased = false, false
	for _, v := range s.views {
		if v.shared {
			s.shared = true
			s.aliased = s.aliased || slices.ContainsFunc(s.views, func(o view) bool {
				return o.ptr != v.ptr && o.file.inode == v.file.inode && o.off < v.end() && v.off < o.end()
			})
		}
	}
}

// show puts what was written to a file where it is mapped.
func (p *process) show(f *inode, b []byte, off int64) {
	p.checkRoom(f, off+int64(len(b)))
	for _, v := range p.views {
		from, to := max(off, v.off), min(off+int64(len(b)), v.end())
		if v.file.inode == f && from < to {
			p.memory.Write(uint32(v.ptr)+uint32(from-v.off), b[from-off:to-off])
		}
	}
}

// collect writes the stores to the pages in a range of a file.
func (p *process) collect(f *inode, start, end int64) {
	if !p.shared {
		return
	}
	now := max(p.now, p.c.clock.Now())
	for _, v := range p.views {
		if v.file.inode == f {
			for off, b := range p.stores(v, start, end) {
				p.m.logStore(now, f, b, off, false, nil)
				p.modify(now, f, b, off)
				p.c.trail.addBytes(b)
				p.c.cfg.Observer.Wrote(now, p.m.index, Named{f}, off, b)
			}
		}
	}
}

// collectAll writes all stores of a process, which may be nil.
func (p *process) collectAll() {
	if p == nil {
		return
	}
	for _, v := range p.views {
		if v.shared {
			p.collect(v.file.inode, v.off, v.end())
		}
	}
}

// collectLater is called when the process stops running, so that its stores age as writes do.
func (p *process) collectLater() {
	if p.shared && !p.collecting {
		p.collecting = true
		p.c.at(p.now+collectAfter, func() {
			p.collecting = false
			p.collectAll()
		})
	}
}

// stores yields the parts of a view that differ from the file, by their offset in it: one for each run of
// changed pages in a range, from the first to the last changed byte. What is beyond the end of the file,
// where Linux would raise SIGBUS, is left out.
func (p *process) stores(v view, start, end int64) iter.Seq2[int64, []byte] {
	return func(yield func(int64, []byte) bool) {
		if !v.shared {
			return
		}
		f := v.file.inode
		b, _ := p.memory.Read(uint32(v.ptr), uint32(v.len))
		b = b[:max(0, min(v.end(), f.size)-v.off)]
		start, end := max(0, start-v.off), min(end-v.off, int64(len(b)))
		var old [pageSize]byte
		first, last := int64(0), int64(0) // of the run so far
		for from, to := range v.tracker.touched(b, start-start%pageSize, end) {
			for at := from; at < to; at += pageSize {
				page := b[at:min(at+pageSize, int64(len(b)))]
				if f.readAt(old[:len(page)], v.off+at); bytes.Equal(page, old[:len(page)]) {
					continue
				}
				i, j := changed(old[:], page)
				if adjacent := last > max(0, at-pageSize); !adjacent {
					if last > 0 && !yield(v.off+first, b[first:last]) {
						return
					}
					first = at + i
				}
				last = at + j
			}
		}
		if last > 0 {
			yield(v.off+first, b[first:last])
		}
	}
}

// changed returns the bounds of the bytes in which b differs from old. There must be some.
func changed(old, b []byte) (from, to int64) {
	for to = int64(len(b)); b[to-1] == old[to-1]; {
		to--
	}
	for b[from] == old[from] {
		from++
	}
	return from, to
}
