package machine

import (
	"errors"
	"iter"
	"unsafe"

	"golang.org/x/sys/unix"
)

// tracker knows which pages of some memory were ever accessed. Databases map large files and use
// little of them, and comparing all of one would cost milliseconds at each sync.
//
// The memory is backed by a sparse file in RAM, in which the kernel allocates a page at its first
// access. Unlike mincore(2), that also counts the pages in swap. A tracker affects only speed, and a
// nil one reports all pages.
type tracker struct {
	fd     int
	memory []byte
}

// track replaces zeroed pages outside Go's heap with tracked memory. It returns nil if that is impossible.
func track(b []byte) *tracker {
	fd, err := unix.MemfdCreate("assay", unix.MFD_CLOEXEC)
	if err != nil {
		return nil
	}
	t := &tracker{fd, b}
	if err = unix.Ftruncate(fd, int64(len(b))); err == nil {
		_, err = unix.MmapPtr(fd, 0, unsafe.Pointer(&b[0]), uintptr(len(b)), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED|unix.MAP_FIXED)
	}
	if err != nil {
		t.close()
		return nil
	}
	return t
}

// follows reports whether b is still the tracked memory. That of a process moves if it outgrows its reserve.
func (t *tracker) follows(b []byte) bool { return t != nil && unsafe.SliceData(b) == &t.memory[0] }

// touched yields ascending ranges of b that cover all accesses between two offsets. Each begins at
// start or at a page.
func (t *tracker) touched(b []byte, start, end int64) iter.Seq2[int64, int64] {
	return func(yield func(from, to int64) bool) {
		for at := start; at < end; {
			from, to := at, end
			if t.follows(b) {
				data, err := unix.Seek(t.fd, at, unix.SEEK_DATA)
				if errors.Is(err, unix.ENXIO) || err == nil && data >= end {
					return
				}
				if hole, holeErr := unix.Seek(t.fd, data, unix.SEEK_HOLE); err == nil && holeErr == nil {
					from, to = data, min(hole, end)
				}
			}
			if !yield(from, to) {
				return
			}
			at = to
		}
	}
}

// discard closes the tracker, and reports whether it has replaced b with ordinary zeroed memory.
func (t *tracker) discard(b []byte) bool {
	defer t.close()
	if !t.follows(b) {
		return false
	}
	_, err := unix.MmapPtr(-1, 0, unsafe.Pointer(&b[0]), uintptr(len(t.memory)), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANON|unix.MAP_NORESERVE|unix.MAP_FIXED)
	return err == nil
}

// close leaves the memory as it is.
func (t *tracker) close() {
	if t != nil {
		_ = unix.Close(t.fd) // nothing is buffered
	}
}
