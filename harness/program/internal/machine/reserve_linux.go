package machine

import (
	"math"
	"syscall"
)

// reserve returns zeroed memory with room to grow, and what gives it back. Addresses cost nothing
// until they are used, so there are as many as a process can need: it is never copied.
func reserve(size int) (all []byte, release func()) {
	mapping, err := syscall.Mmap(-1, 0, max(size, math.MaxInt32), syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_PRIVATE|syscall.MAP_ANON|syscall.MAP_NORESERVE)
	if err != nil { // as under ulimit -v
		return onHeap(size)
	}
	_ = syscall.Madvise(mapping, syscall.MADV_HUGEPAGE) // fewer page faults, where the kernel has them
	return mapping[:size], func() { _ = syscall.Munmap(mapping) }
}

// discard zeroes whole pages of reserved memory without touching them, and reports whether it did.
func discard(pages []byte) bool { return syscall.Madvise(pages, syscall.MADV_DONTNEED) == nil }
