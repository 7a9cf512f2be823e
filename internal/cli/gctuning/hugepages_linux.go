package gctuning

import (
	"runtime"

	"golang.org/x/sys/unix"
)

// preferHugePages asks the kernel to back the next size bytes of the heap with huge pages. Short runs
// cycle through far more small pages than the TLB holds. The advice outlives the block that it was
// given for, and the allocator reuses that address range.
func preferHugePages(size int) {
	_ = unix.Madvise(make([]byte, size), unix.MADV_HUGEPAGE) // a kernel without huge pages refuses
	runtime.GC()
}
