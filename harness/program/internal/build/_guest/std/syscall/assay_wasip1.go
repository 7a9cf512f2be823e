package syscall

import "unsafe"

// What programs for Linux take from this package, and wasip1 lacks.

const (
	EWOULDBLOCK = EAGAIN

	LOCK_SH = 1
	LOCK_EX = 2
	LOCK_NB = 4
	LOCK_UN = 8

	PROT_NONE     = 0
	PROT_READ     = 1
	PROT_WRITE    = 2
	MAP_SHARED    = 1
	MAP_PRIVATE   = 2
	MAP_ANON      = 0x20
	MAP_POPULATE  = 0x8000
	MADV_NORMAL   = 0
	MADV_RANDOM   = 1
	MADV_WILLNEED = 3
	MADV_DONTNEED = 4
	SYS_MADVISE   = 28

	SOL_SOCKET   = 1
	SO_REUSEADDR = 2
	SO_REUSEPORT = 15
)

//go:wasmimport sim flock
func sim_flock(fd, operation int32) Errno

//go:linkname sleep time.Sleep
func sleep(nanoseconds int64)

// Flock lets the other goroutines run while it waits: one of them has the lock.
func Flock(fd int, how int) error {
	const millisecond = 1e6
	for {
		errno := sim_flock(int32(fd), int32(how&^LOCK_NB))
		if errno != EAGAIN || how&LOCK_NB != 0 {
			return errnoErr(errno)
		}
		sleep(millisecond)
	}
}

// sim_mmap makes the memory at b show what is in the file, also what is written
// to it later.
//
//go:wasmimport sim mmap
//go:noescape
func sim_mmap(fd int32, b *byte, n uint32, off int64) Errno

//go:wasmimport sim munmap
//go:noescape
func sim_munmap(b *byte) Errno

// mapped keeps mappings from the garbage collector.
var mapped = map[*byte][]byte{}

// Mmap maps a file to read it. One that is written to through its mapping is
// refused: the writes would not reach the file, and look like lost data.
func Mmap(fd int, offset int64, length int, prot int, flags int) ([]byte, error) {
	if length <= 0 {
		return nil, EINVAL
	}
	file := flags&MAP_ANON == 0
	if file && prot&PROT_WRITE != 0 && flags&MAP_SHARED != 0 {
		return nil, ENOTSUP
	}
	const page = 4096
	b := make([]byte, length+page)
	skip := int(-uintptr(unsafe.Pointer(&b[0])) & (page - 1))
	b = b[skip : skip+length : skip+length]
	if file {
		if errno := sim_mmap(int32(fd), &b[0], uint32(length), offset); errno != 0 {
			return nil, errno
		}
	}
	mapped[&b[0]] = b
	return b, nil
}

func Munmap(b []byte) error {
	if len(b) == 0 || mapped[&b[0]] == nil {
		return EINVAL
	}
	sim_munmap(&b[0])
	delete(mapped, &b[0])
	return nil
}

// Syscall knows the one call that databases make by number: advice can be ignored.
func Syscall(trap, a1, a2, a3 uintptr) (r1, r2 uintptr, err Errno) {
	if trap == SYS_MADVISE {
		return 0, 0, 0
	}
	return stdSyscall(trap, a1, a2, a3)
}

func Madvise(b []byte, advice int) error { return nil }
func Mlock(b []byte) error               { return nil }
func Munlock(b []byte) error             { return nil }

func UnixRights(fds ...int) []byte { return nil }

type Statfs_t struct {
	Type                  int64
	Bsize                 int64
	Blocks, Bfree, Bavail uint64
}

//go:wasmimport sim space
func sim_space() Errno

// Statfs reports a file system of 1 TiB, which is empty unless a fault has filled it.
func Statfs(path string, buf *Statfs_t) error {
	if err := Stat(path, new(Stat_t)); err != nil {
		return err
	}
	*buf = Statfs_t{Bsize: 4096, Blocks: 1 << 28, Bfree: 1 << 28, Bavail: 1 << 28}
	if sim_space() == ENOSPC {
		buf.Bfree, buf.Bavail = 0, 0
	}
	return nil
}
