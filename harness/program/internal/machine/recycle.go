package machine

import (
	"sync"

	"github.com/tetratelabs/wazero/experimental"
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
const maxKept = 512 << 20

// Allocate implements [experimental.MemoryAllocator].
func (r *recycler) Allocate(_, _ uint64) experimental.LinearMemory {
	r.Lock()
	defer r.Unlock()
	n := len(r.free) - 1
	if n < 0 {
		return &recycled{home: r, release: func() {}}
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
	release func() // gives it back to the operating system
	used    int    // what is behind it was never used, and so is zero
}

// Reallocate implements [experimental.LinearMemory].
func (m *recycled) Reallocate(size uint64) []byte {
	n := len(m.all)
	if int(size) > cap(m.all) {
		all, release := reserve(int(size))
		copy(all, m.all)
		m.release()
		m.all, m.release, m.used = all, release, int(size)
		return m.all
	}
	m.all = m.all[:size]
	clear(m.all[n:max(n, min(int(size), m.used))])
	m.used = max(m.used, int(size))
	return m.all
}

// Free implements [experimental.LinearMemory].
func (m *recycled) Free() {
	r := m.home
	r.Lock()
	defer r.Unlock()
	if m.all = m.all[:0]; r.kept+m.used <= maxKept {
		r.free, r.kept = append(r.free, m), r.kept+m.used
	} else {
		m.release()
	}
}

// onHeap is [reserve] without the help of the operating system.
func onHeap(size int) (all []byte, release func()) {
	return make([]byte, size, size+size/4), func() {}
}
