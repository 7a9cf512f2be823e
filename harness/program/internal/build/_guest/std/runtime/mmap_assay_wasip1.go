package runtime

import _ "unsafe" // for go:linkname

// syscall_newAddresses returns n bytes of zeroed memory outside the heap, or 0.
//
//go:linkname syscall_newAddresses syscall.newAddresses
func syscall_newAddresses(n uintptr) uintptr { return uintptr(sysAllocOS(n, "mapped file")) }
