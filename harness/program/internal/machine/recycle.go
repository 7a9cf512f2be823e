package machine

import (
	"sync"

	"github.com/tetratelabs/wazero/experimental"

	"github.com/assay-chaos/assay/internal/base/workpool"
)

// recycler gives processes the memory of earlier ones. Runs follow each other, with the
// same programs: their memory does not have to grow again, and the
// operating system has nothing to do with it.
type recycler struct {
	sync.Mutex
	free []*recycled
	kept int // bytes in free
}

// maxKept is how much memory that no process has is kept, of one program.
func maxKept() int { return int(min(2<<30-1, workpool.Memory()/8)) }

// largeGrowth is a step by which memory grows for a mapping or a buffer, most of which is never touched.
const largeGrowth = 32 << 20

// Allocate implements [experimental.MemoryAllocator].
func (r *recycler) Allocate(_, _ uint64) experimental.LinearMemory {
	r.Lock()
	defer r.Unlock()
	n := len(r.free) - 1
	if n < 0 {
		return &recycled{home: r}
	}
	m := r.free[n]
	r.free[n] = nil
	r.free, r.kept = r.free[:n], r.kept-m.used
	return m
}

// recycled is the memory of one process after the other.
type recycled struct {
	home    *recycler
	all     []byte // as long as the process has it
	release func() // gives it back to the operating system; nil: it is in the heap
	used    int    // what is behind it was never used, and so is zero
	sparse  bool   // it has had large mappings, which would be expensive to clear
}

// Reallocate implements [experimental.LinearMemory].
func (m *recycled) Reallocate(size uint64) []byte {
	n := len(m.all)
	if int(size) > cap(m.all) {
		all, release := reserve(int(size))
		copy(all, m.all)
		m.giveBack()
		m.all, m.release, m.used = all, release, int(size)
		return m.all
	}
	m.all = m.all[:size]
	if stale := m.all[n:max(n, min(int(size), m.used))]; n == 0 || len(stale) < largeGrowth || !m.reserved() || !discard(stale) {
		clear(stale)
	}
	m.used = max(m.used, int(size))
	return m.all
}

// reserved reports whether the memory is a mapping of the operating system, and not in Go's heap.
func (m *recycled) reserved() bool { return m.release != nil }

func (m *recycled) giveBack() {
	if m.reserved() {
		m.release()
	}
}

// Free implements [experimental.LinearMemory].
func (m *recycled) Free() {
	r := m.home
	r.Lock()
	defer r.Unlock()
	if m.all = m.all[:0]; !m.sparse && m.used <= maxKept()-r.kept {
		r.free, r.kept = append(r.free, m), r.kept+m.used
	} else {
		m.giveBack()
	}
}

// onHeap is [reserve] without the help of the operating system.
func onHeap(size int) (all []byte, release func()) {
	return make([]byte, size, size+size/4), nil
}
