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
)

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
	case file && (prot&PROT_WRITE != 0 && flags&MAP_SHARED != 0 || length > maxMapped):
		b = takeAddresses(length)
		if errno = sim_mmap_shared(int32(fd), unsafe.SliceData(b), int64(length), offset); errno != 0 {
			returnAddresses(b)
		}
	case length > maxMapped:
		errno = ENOMEM
	default:
		if b = heapPages(length); file {
			errno = sim_mmap(int32(fd), &b[0], uint32(length), offset)
		}
	}
	if errno != 0 {
		return nil, errno
	}
	mapped[&b[0]] = b
	return b, nil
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
	sim_munmap(&b[0])
	returnAddresses(b)
	delete(mapped, &b[0])
	return nil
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
	switch {
	case flags&mayMove != 0 && returnAddresses(old):
		b = takeAddresses(length)
	case length <= len(old):
		b = old[:length:length]
	case flags&mayMove == 0:
		return nil, ENOMEM
	case length <= maxMapped:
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

// Writable shared mappings are outside the heap. They are often large and sparse, and the garbage
// collector would clear their memory and let the heap grow in proportion.

// extent is a range of addresses for mappings.
type extent struct {
	start, size uintptr
	used        bool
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
	if extents[best] = (extent{e.start, size, true}); e.size > size {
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
			e.used, found = false, true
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
