package syscall

import (
	"sync"
	"unsafe"
)

const (
	PROT_NONE  = 0
	PROT_READ  = 1
	PROT_WRITE = 2
	PROT_EXEC  = 4

	MAP_FILE      = 0
	MAP_SHARED    = 1
	MAP_PRIVATE   = 2
	mapFixed      = 0x10
	MAP_ANON      = 0x20
	MAP_ANONYMOUS = MAP_ANON
	MAP_NORESERVE = 0x4000
	MAP_POPULATE  = 0x8000

	MADV_NORMAL     = 0
	MADV_RANDOM     = 1
	MADV_SEQUENTIAL = 2
	MADV_WILLNEED   = 3
	MADV_DONTNEED   = 4

	MS_ASYNC      = 1
	MS_INVALIDATE = 2
	MS_SYNC       = 4
)

// sim_mmap makes the memory at b show what is in the file, also what is written
// to it later.
//
//go:wasmimport sim mmap
//go:noescape
func sim_mmap(fd int32, b *byte, n uint32, off int64) Errno

// sim_mmap_shared is sim_mmap for a mapping whose stores reach the file. The memory is zero
// before, and again after it is unmapped. A nil b reports that the mapping does not fit.
//
//go:wasmimport sim mmap_shared
//go:noescape
func sim_mmap_shared(fd int32, b *byte, n, off int64) Errno

// sim_mremap replaces the mapping at old with one at b. A nil b is as for sim_mmap_shared.
//
//go:wasmimport sim mremap
//go:noescape
func sim_mremap(old, b *byte, n int64) Errno

// sim_mmap_window is sim_mmap for zeroed memory of which only room bytes exist. It is zero again after it
// is unmapped. A nil b reports that the mapping does not fit; fd is -1 for an anonymous one.
//
//go:wasmimport sim mmap_window
//go:noescape
func sim_mmap_window(fd int32, b *byte, room, n, off int64) Errno

// sim_mmap_fixed removes the mappings in some memory and zeroes it. It then maps a file there, unless fd is -1.
//
//go:wasmimport sim mmap_fixed
//go:noescape
func sim_mmap_fixed(fd int32, b *byte, n, off int64, shared uint32) Errno

//go:wasmimport sim msync
//go:noescape
func sim_msync(b *byte, n uint32, done *int32) Errno

//go:wasmimport sim munmap
//go:noescape
func sim_munmap(b *byte) Errno

// mapped has the mappings, and keeps those in the heap from the garbage collector.
var mapped = map[*byte][]byte{}

// mapping guards mapped and extents.
var mapping sync.Mutex

const (
	mappedPage = 4096
	// maxMapped leaves a quarter of the 2 GiB of a process to its heap.
	maxMapped = 3 << 29

	// Mappings that are not written to a file are in the heap up to maxInHeap in total, which the seeded
	// histories of programs depend on. The heap may be unable to reuse the memory of a large one.
	maxInHeap   = 448 << 20
	largeInHeap = 128 << 20
)

// inHeap counts towards maxInHeap.
var inHeap int

// hasFixed is set once a file was mapped into another mapping.
var hasFixed bool

// Mmap supports anonymous, read-only, private and writable shared mappings.
func Mmap(fd int, offset int64, length int, prot int, flags int) ([]byte, error) {
	mapping.Lock()
	defer mapping.Unlock()
	file := flags&MAP_ANON == 0
	var b []byte
	var errno Errno
	switch {
	case length <= 0 || offset < 0 || offset%mappedPage != 0:
		errno = EINVAL
	case file && prot&PROT_WRITE != 0 && flags&MAP_SHARED != 0:
		b = takeAddresses(length)
		if errno = sim_mmap_shared(int32(fd), unsafe.SliceData(b), int64(length), offset); errno != 0 {
			returnAddresses(b)
		}
	case length <= maxInHeap-inHeap && (file || prot != PROT_NONE):
		inHeap += length
		if b = heapPages(length); file {
			errno = sim_mmap(int32(fd), &b[0], uint32(length), offset)
		}
	case file:
		b, errno = mapWindow(fd, offset, length)
	default:
		b = anonymousPages(length)
	}
	if errno != 0 {
		return nil, errno
	}
	mapped[&b[0]] = b
	return b, nil
}

// mapWindow maps a file outside the heap. Databases map gigabytes so that the file can grow, and an access
// beyond its end is a fault on Linux. So a large mapping gets addresses only for its beginning, and the
// rest of the slice overlaps other memory. The host ends the simulation if the file grows into that part.
func mapWindow(fd int, offset int64, length int) ([]byte, Errno) {
	var st Stat_t
	if err := Fstat(fd, &st); err != nil {
		return nil, errnoOf(err)
	}
	free := maxMapped
	for _, e := range extents {
		if e.used {
			free -= int(e.size)
		}
	}
	room, least := length, min(length, max(int(int64(st.Size)-offset), 1<<20))
	if room > free/2 {
		room = min(length, max(free/8, 2*least))
	}
	b := takeAddresses(room)
	for b == nil && room > least {
		room = max(least, room/2)
		b = takeAddresses(room)
	}
	if errno := sim_mmap_window(int32(fd), unsafe.SliceData(b), int64(room), int64(length), offset); errno != 0 {
		returnAddresses(b)
		return nil, errno
	}
	return bytesAt(addressOf(b), uintptr(length)), 0
}

// anonymousPages returns memory outside the heap. The simulation ends if there is no room.
func anonymousPages(length int) []byte {
	b := takeAddresses(length)
	if b == nil {
		sim_mmap_window(-1, nil, 0, int64(length), 0)
	}
	extentOf(b).anonymous = true
	return b
}

// mmapFixed replaces a part of a mapping. The whole of it must have been anonymous.
func mmapFixed(fd int, offset int64, b []byte, prot, flags int) Errno {
	mapping.Lock()
	defer mapping.Unlock()
	if len(b) == 0 || addressOf(b)%mappedPage != 0 || offset < 0 || offset%mappedPage != 0 {
		return EINVAL
	}
	inside := false
	for _, m := range mapped {
		e := extentOf(m)
		inside = inside || (e == nil || e.anonymous) && addressOf(m) <= addressOf(b) && addressOf(b)+uintptr(len(b)) <= addressOf(m)+uintptr(len(m))
	}
	if !inside {
		return AssayRefuse("mmap with MAP_FIXED outside an anonymous mapping")
	}
	var shared uint32
	if flags&MAP_ANON != 0 {
		fd = -1
	} else if prot&PROT_WRITE != 0 && flags&MAP_SHARED != 0 {
		shared = 1
	}
	hasFixed = true
	return sim_mmap_fixed(int32(fd), &b[0], int64(len(b)), offset, shared)
}

func heapPages(length int) []byte {
	b := make([]byte, length+mappedPage)
	skip := int(-uintptr(unsafe.Pointer(&b[0])) & (mappedPage - 1))
	return b[skip : skip+length : skip+length]
}

// Munmap removes a whole mapping.
func Munmap(b []byte) error {
	mapping.Lock()
	defer mapping.Unlock()
	if len(b) == 0 || mapped[&b[0]] == nil {
		return EINVAL
	}
	unmap(mapped[&b[0]])
	return nil
}

func unmap(b []byte) {
	sim_munmap(&b[0])
	switch e := extentOf(b); {
	case e != nil && e.anonymous:
		sim_mmap_fixed(-1, &b[0], int64(e.size), 0, 0)
	case e == nil && hasFixed:
		sim_mmap_fixed(-1, &b[0], int64(len(b)), 0, 0)
	}
	if !returnAddresses(b) && len(b) < largeInHeap {
		inHeap -= len(b)
	}
	delete(mapped, &b[0])
}

// mremap resizes a whole mapping. A shared one moves if it may, also to shrink, so that its
// addresses remain in one piece for the next large file.
func mremap(old []byte, length, flags int) (b []byte, errno Errno) {
	const mayMove = 1
	mapping.Lock()
	defer mapping.Unlock()
	if len(old) == 0 || len(mapped[&old[0]]) != len(old) || length <= 0 || flags&^mayMove != 0 {
		return nil, EINVAL
	}
	switch e := extentOf(old); {
	case flags&mayMove != 0 && e != nil && e.anonymous:
		b = anonymousPages(length)
		copy(b, old)
		unmap(old)
		mapped[&b[0]] = b
		return b, 0
	case flags&mayMove != 0 && returnAddresses(old):
		b = takeAddresses(length)
	case length <= len(old):
		b = old[:length:length]
	case flags&mayMove == 0:
		return nil, ENOMEM
	case length <= maxInHeap:
		inHeap += length - len(old)
		b = heapPages(length)
		copy(b, old)
	}
	if errno := sim_mremap(&old[0], unsafe.SliceData(b), int64(length)); errno != 0 {
		return nil, errno
	}
	delete(mapped, &old[0])
	mapped[&b[0]] = b
	return b, 0
}

// msync with MS_ASYNC does nothing, as on Linux.
func msync(b []byte, flags int) error {
	switch {
	case addressOf(b)%mappedPage != 0,
		flags&^(MS_ASYNC|MS_INVALIDATE|MS_SYNC) != 0, flags&MS_ASYNC != 0 && flags&MS_SYNC != 0:
		return EINVAL
	case len(b) == 0 || flags&MS_SYNC == 0:
		return nil
	}
	var done int32
	if errno := sim_msync(&b[0], uint32(len(b)), &done); errno != 0 || done < 0 {
		return errnoErr(errno)
	}
	return awaitSync(done)
}

func Madvise(b []byte, advice int) error { return nil }
func Mlock(b []byte) error               { return nil }
func Munlock(b []byte) error             { return nil }

// Writable shared mappings and large ones are outside the heap. They are often sparse, and the garbage
// collector would clear their memory and let the heap grow in proportion.

// extent is a range of addresses for mappings.
type extent struct {
	start, size     uintptr
	used, anonymous bool
}

// extentOf returns the extent of a mapping, or nil if that is in the heap.
func extentOf(b []byte) *extent {
	for i := range extents {
		if extents[i].start == addressOf(b) {
			return &extents[i]
		}
	}
	return nil
}

// extents are sorted by address, and free ones are never adjacent.
var extents []extent

// newAddresses is defined in package runtime.
//
//go:linkname newAddresses
func newAddresses(n uintptr) uintptr

// takeAddresses returns zeroed memory in whole WebAssembly pages, or nil if there is no room. It
// uses the smallest free extent, and a much larger one only as a last resort.
func takeAddresses(length int) []byte {
	const page = 64 << 10
	size, total, best := (uintptr(length)+page-1)&^(page-1), uintptr(0), -1
	for i, e := range extents {
		if total += e.size; !e.used && e.size >= size && (best < 0 || e.size < extents[best].size) {
			best = i
		}
	}
	if (best < 0 || extents[best].size > 2*size) && total+size <= maxMapped {
		if start := newAddresses(size); start != 0 {
			for best = 0; best < len(extents) && extents[best].start < start; {
				best++
			}
			insertExtent(best, extent{start: start, size: size})
		}
	}
	if best < 0 {
		return nil
	}
	e := extents[best]
	if extents[best] = (extent{start: e.start, size: size, used: true}); e.size > size {
		insertExtent(best+1, extent{start: e.start + size, size: e.size - size})
	}
	return bytesAt(e.start, uintptr(length))
}

func insertExtent(i int, e extent) {
	extents = append(extents, e)
	copy(extents[i+1:], extents[i:])
	extents[i] = e
}

// returnAddresses frees the memory of b, and reports whether it came from takeAddresses.
func returnAddresses(b []byte) (found bool) {
	merged := extents[:0]
	for _, e := range extents {
		if e.start == addressOf(b) {
			e.used, e.anonymous, found = false, false, true
		}
		if n := len(merged) - 1; n >= 0 && !e.used && !merged[n].used && merged[n].start+merged[n].size == e.start {
			merged[n].size += e.size
		} else {
			merged = append(merged, e)
		}
	}
	extents = merged
	return found
}
