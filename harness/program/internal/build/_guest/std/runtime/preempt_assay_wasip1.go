package runtime

import "internal/runtime/sys"

// preempting reports whether the host preempts goroutines.
var preempting bool

// The kinds of preemption points.
const (
	atSync       = iota // an atomic operation, a lock or a channel operation
	atAllocation        // an allocation on the heap
)

// passesToSkip has, by site, the number of passes until the host is asked again.
var passesToSkip [1 << 16]uint16

//go:wasmimport sim preempt
//go:noescape
func sim_preempt(site, kind uint32, skip *uint32, delay *int64) errno

// enablePreemption is called before main.main.
func enablePreemption() { preempting = gogetenv("ASSAY_PREEMPT") != "" }

// preemptionPoint lets the host deschedule the running goroutine. A site is a hash of the caller and
// the stack depth, which distinguishes the callers of a function that takes a lock.
func preemptionPoint(kind uint32, pc uintptr) {
	gp := getg()
	if gp != gp.m.curg {
		return
	}
	depth := gp.stack.hi - sys.GetCallerSP()
	site := uint16((uint64(pc) ^ uint64(depth)<<40) * 0x9e3779b97f4a7c15 >> 48)
	if passesToSkip[site] > 0 {
		passesToSkip[site]--
		return
	}
	if !canPreemptM(gp.m) || gp.bubble != nil || isSystemGoroutine(gp, false) {
		return
	}
	var skip uint32
	var delay int64
	sim_preempt(uint32(site), kind, &skip, &delay)
	passesToSkip[site] = uint16(skip)

	// A goroutine's first sleep allocates its timer. If that goroutine is starting a garbage collection, the allocation
	// would start another, and wait for itself.
	mustNotSleep := gp.timer == nil && work.startSema == 0
	switch {
	case delay == 0, delay > 0 && mustNotSleep:
		Gosched()
	case delay > 0:
		timeSleep(delay)
	}
}
