package syscall

import (
	"sync"
	"unsafe"
)

// The part of the surface for Linux that works. The rest is generated, and refuses.

const (
	// Their values on Linux are other flags here.
	O_NOCTTY = 0
	O_NDELAY = 0
	O_ASYNC  = 0
	O_FSYNC  = O_SYNC
	O_RSYNC  = O_SYNC

	EDEADLOCK = EDEADLK
	SIGCLD    = SIGCHLD
	SIGIO     = SIGPOLL
	SIGIOT    = SIGABRT
	SIGVTALRM = SIGVTARLM
)

var ForkLock sync.RWMutex

// sim_refused notes a call that the simulator lacks. It takes no time and leaves no trail. number is
// that of a raw system call, or -1.
//
//go:wasmimport sim refused
//go:noescape
func sim_refused(name *byte, n uint32, number int32, fatal uint32)

// AssayRefuse returns the error of a call that the simulator lacks.
func AssayRefuse(name string) Errno {
	sim_refused(unsafe.StringData(name), uint32(len(name)), -1, 0)
	return ENOSYS
}

// AssayAbort ends the simulation at a call that the simulator lacks, and that cannot return an error.
func AssayAbort(name string) { sim_refused(unsafe.StringData(name), uint32(len(name)), -1, 1) }

func refuseNumber(trap uintptr) {
	const name = "system call"
	sim_refused(unsafe.StringData(name), uint32(len(name)), int32(trap), 0)
}

//go:wasmimport sim raise
func sim_raise(number uint32) Errno

// Kill can reach only the calling process, because a machine has no other.
func Kill(pid int, signum Signal) error {
	const lastSignal = 64
	ownGroup := pid == 0 || pid == -Getpgrp()
	switch {
	case signum > lastSignal:
		return EINVAL
	case pid != Getpid() && !ownGroup:
		return ESRCH
	case signum == 0: // tests whether the process exists
		return nil
	}
	return errnoErr(sim_raise(uint32(signum)))
}

// Access finds every file accessible, as there are no users.
func Access(path string, mode uint32) error { return Stat(path, new(Stat_t)) }

// Setrlimit succeeds and changes nothing.
func Setrlimit(resource int, rlim *Rlimit) error { return nil }

// Mprotect succeeds, but WebAssembly cannot protect memory.
func Mprotect(b []byte, prot int) error { return nil }

func Mlockall(flags int) error { return nil }
func Munlockall() error        { return nil }
func Gettid() int              { return Getpid() }
func Getpgrp() int             { return Getpid() }

// AssayMmapAt is mmap(2) with an address. With MAP_FIXED, the range must be in an anonymous mapping.
func AssayMmapAt(fd int, offset int64, address unsafe.Pointer, length uintptr, prot, flags int) (unsafe.Pointer, error) {
	if flags&mapFixed == 0 {
		b, err := Mmap(fd, offset, int(length), prot, flags)
		return unsafe.Pointer(unsafe.SliceData(b)), err
	}
	return address, errnoErr(mmapFixed(fd, offset, bytesAt(uintptr(address), length), prot, flags))
}

func CmsgLen(datalen int) int   { return SizeofCmsghdr + datalen }
func CmsgSpace(datalen int) int { return SizeofCmsghdr + (datalen+7)&^7 }
