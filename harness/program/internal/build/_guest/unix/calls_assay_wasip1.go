package unix

import (
	"syscall"
	"time"
	"unsafe"
)

// The part of the surface for Linux that works, and that package syscall does not have under the same
// name. The rest is generated.

var (
	Stdin  = 0
	Stdout = 1
	Stderr = 2
)

func MmapPtr(fd int, offset int64, addr unsafe.Pointer, length uintptr, prot int, flags int) (unsafe.Pointer, error) {
	return syscall.AssayMmapAt(fd, offset, addr, length, prot, flags)
}

func MunmapPtr(addr unsafe.Pointer, length uintptr) error {
	return Munmap((*[1 << 40]byte)(addr)[:length:length])
}

func Kill(pid int, sig syscall.Signal) error { return syscall.Kill(pid, sig) }

func Mkdev(major, minor uint32) uint64 { return uint64(major)<<8 | uint64(minor) }

func TimeToTimespec(t time.Time) (Timespec, error) {
	return Timespec{Sec: t.Unix(), Nsec: int64(t.Nanosecond())}, nil
}

func ByteSliceToString(s []byte) string {
	for i, c := range s {
		if c == 0 {
			return string(s[:i])
		}
	}
	return string(s)
}
