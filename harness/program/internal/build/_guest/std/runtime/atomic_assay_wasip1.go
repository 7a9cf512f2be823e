package runtime

import (
	"internal/runtime/sys"
	"unsafe"
)

// These functions implement package sync/atomic, and through it the locks of package sync. Each begins
// with a preemption point. There is only one thread, so plain accesses are atomic.
//
// The functions for uintptr stay as they are: the runtime calls them after a write barrier, where a
// goroutine must not be preempted.

//go:linkname preemptibleLoad
//go:nosplit
func preemptibleLoad(p *uint32) uint32 {
	if preempting {
		preemptionPoint(atSync, sys.GetCallerPC())
	}
	return *p
}

//go:linkname preemptibleLoad64
//go:nosplit
func preemptibleLoad64(p *uint64) uint64 {
	if preempting {
		preemptionPoint(atSync, sys.GetCallerPC())
	}
	return *p
}

//go:linkname preemptibleLoadp
//go:nosplit
func preemptibleLoadp(p *unsafe.Pointer) unsafe.Pointer {
	if preempting {
		preemptionPoint(atSync, sys.GetCallerPC())
	}
	return *p
}

//go:linkname preemptibleStore
//go:nosplit
func preemptibleStore(p *uint32, v uint32) {
	if preempting {
		preemptionPoint(atSync, sys.GetCallerPC())
	}
	*p = v
}

//go:linkname preemptibleStore64
//go:nosplit
func preemptibleStore64(p *uint64, v uint64) {
	if preempting {
		preemptionPoint(atSync, sys.GetCallerPC())
	}
	*p = v
}

//go:linkname preemptibleXadd
//go:nosplit
func preemptibleXadd(p *uint32, delta uint32) uint32 {
	if preempting {
		preemptionPoint(atSync, sys.GetCallerPC())
	}
	*p += delta
	return *p
}

//go:linkname preemptibleXadd64
//go:nosplit
func preemptibleXadd64(p *uint64, delta uint64) uint64 {
	if preempting {
		preemptionPoint(atSync, sys.GetCallerPC())
	}
	*p += delta
	return *p
}

//go:linkname preemptibleXchg
//go:nosplit
func preemptibleXchg(p *uint32, v uint32) uint32 {
	if preempting {
		preemptionPoint(atSync, sys.GetCallerPC())
	}
	v, *p = *p, v
	return v
}

//go:linkname preemptibleXchg64
//go:nosplit
func preemptibleXchg64(p *uint64, v uint64) uint64 {
	if preempting {
		preemptionPoint(atSync, sys.GetCallerPC())
	}
	v, *p = *p, v
	return v
}

//go:linkname preemptibleCas
//go:nosplit
func preemptibleCas(p *uint32, old, v uint32) bool {
	if preempting {
		preemptionPoint(atSync, sys.GetCallerPC())
	}
	if *p != old {
		return false
	}
	*p = v
	return true
}

//go:linkname preemptibleCas64
//go:nosplit
func preemptibleCas64(p *uint64, old, v uint64) bool {
	if preempting {
		preemptionPoint(atSync, sys.GetCallerPC())
	}
	if *p != old {
		return false
	}
	*p = v
	return true
}
