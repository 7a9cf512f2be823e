package syscall

import "unsafe"

// What programs for Linux take from this package, and wasip1 lacks.

const (
	EWOULDBLOCK = EAGAIN

	LOCK_SH = 1
	LOCK_EX = 2
	LOCK_NB = 4
	LOCK_UN = 8

	F_OFD_GETLK  = 36
	F_OFD_SETLK  = 37
	F_OFD_SETLKW = 38

	O_DSYNC = O_SYNC
	// These affect neither what is read nor what is durable.
	O_DIRECT   = 0
	O_NOATIME  = 0
	O_NONBLOCK = 0

	SYS_MMAP      = 9
	SYS_MPROTECT  = 10
	SYS_MUNMAP    = 11
	SYS_MREMAP    = 25
	SYS_MSYNC     = 26
	SYS_MINCORE   = 27
	SYS_MADVISE   = 28
	SYS_MLOCK     = 149
	SYS_MUNLOCK   = 150
	SYS_READAHEAD = 187

	SOL_SOCKET   = 1
	SO_REUSEADDR = 2
	SO_REUSEPORT = 15
)

//go:wasmimport sim flock
func sim_flock(fd, operation int32) Errno

//go:linkname sleep time.Sleep
func sleep(nanoseconds int64)

const millisecond = 1e6

// Flock lets the other goroutines run while it waits: one of them has the lock.
func Flock(fd int, how int) error {
	for {
		errno := sim_flock(int32(fd), int32(how&^LOCK_NB))
		if errno != EAGAIN || how&LOCK_NB != 0 {
			return errnoErr(errno)
		}
		sleep(millisecond)
	}
}

// Flock_t describes a lock on a range of a file.
type Flock_t struct {
	Type, Whence int16
	Start, Len   int64
	Pid          int32
}

//go:wasmimport sim lock
//go:noescape
func sim_lock(fd, command int32, lk unsafe.Pointer) Errno

// FcntlFlock sets, releases or tests a record lock. Like Flock, it blocks only its goroutine.
func FcntlFlock(fd uintptr, cmd int, lk *Flock_t) error {
	wait := cmd == F_SETLKW || cmd == F_OFD_SETLKW
	if wait {
		cmd-- // the same command without waiting
	}
	for {
		errno := sim_lock(int32(fd), int32(cmd), unsafe.Pointer(lk))
		if errno != EAGAIN || !wait {
			return errnoErr(errno)
		}
		sleep(millisecond)
	}
}

//go:wasmimport sim fsync
//go:noescape
func sim_fsync(fd int32, done *int32) Errno

// awaitSync is defined in package internal/poll.
//
//go:linkname awaitSync
func awaitSync(done int32) error

// Fdatasync blocks only its goroutine, as os.File.Sync does.
func Fdatasync(fd int) error {
	var done int32
	if errno := sim_fsync(int32(fd), &done); errno != 0 {
		return errno
	}
	return awaitSync(done)
}

// SyncFileRange makes nothing durable, which is all that Linux guarantees.
func SyncFileRange(fd int, off int64, n int64, flags int) error { return Fstat(fd, new(Stat_t)) }

// Fallocate fails as it does on a file system that cannot reserve space.
func Fallocate(fd int, mode uint32, off int64, len int64) error {
	AssayRefuse("syscall.Fallocate")
	return EOPNOTSUPP
}

// Syscall supports the calls that databases make by number. Others, such as mprotect, return ENOSYS.
func Syscall(trap, a1, a2, a3 uintptr) (r1, r2 uintptr, err Errno) {
	switch trap {
	case SYS_MADVISE, SYS_MLOCK, SYS_MUNLOCK, SYS_READAHEAD:
		return 0, 0, 0
	case SYS_MUNMAP:
		return 0, 0, errnoOf(Munmap(bytesAt(a1, a2)))
	case SYS_MSYNC:
		return 0, 0, errnoOf(msync(bytesAt(a1, a2), int(a3)))
	}
	refuseNumber(trap)
	return stdSyscall(trap, a1, a2, a3)
}

func Syscall6(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {
	switch trap {
	case SYS_MMAP:
		if a4&mapFixed != 0 {
			return a1, 0, mmapFixed(int(a5), int64(a6), bytesAt(a1, a2), int(a3), int(a4))
		}
		b, err := Mmap(int(a5), int64(a6), int(a2), int(a3), int(a4))
		return addressOf(b), 0, errnoOf(err)
	case SYS_MREMAP:
		b, errno := mremap(bytesAt(a1, a2), int(a3), int(a4))
		return addressOf(b), a3, errno // On amd64, r2 is the register that still holds a3, and some callers check it.
	}
	return Syscall(trap, a1, a2, a3)
}

func addressOf(b []byte) uintptr { return uintptr(unsafe.Pointer(unsafe.SliceData(b))) }

func bytesAt(address, length uintptr) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(address)), length)
}

func errnoOf(err error) Errno {
	if errno, ok := err.(Errno); ok || err == nil {
		return errno
	}
	return EIO
}

// Getrlimit reports no limit but a high one on descriptors.
func Getrlimit(which int, lim *Rlimit) error {
	if lim.Cur = 1<<64 - 1; which == RLIMIT_NOFILE {
		lim.Cur = 1 << 20
	}
	lim.Max = lim.Cur
	return nil
}

// Options of sockets and owners of files can be set, and change nothing.

func SetsockoptInt(fd, level, opt int, value int) error { return nil }
func Chown(path string, uid, gid int) error             { return Stat(path, new(Stat_t)) }
func Lchown(path string, uid, gid int) error            { return Lstat(path, new(Stat_t)) }
func Fchown(fd int, uid, gid int) error                 { return Fstat(fd, new(Stat_t)) }

func UnixRights(fds ...int) []byte { return nil }

type Statfs_t struct {
	Type                  int64
	Bsize, Frsize         int64
	Blocks, Bfree, Bavail uint64
	Files, Ffree          uint64
}

//go:wasmimport sim space
func sim_space() Errno

// Statfs reports a file system of 1 TiB, which is empty unless a fault has filled it.
func Statfs(path string, buf *Statfs_t) error {
	if err := Stat(path, new(Stat_t)); err != nil {
		return err
	}
	buf.fill()
	return nil
}

func Fstatfs(fd int, buf *Statfs_t) error {
	if err := Fstat(fd, new(Stat_t)); err != nil {
		return err
	}
	buf.fill()
	return nil
}

func (buf *Statfs_t) fill() {
	*buf = Statfs_t{Bsize: 4096, Frsize: 4096, Blocks: 1 << 28, Bfree: 1 << 28, Bavail: 1 << 28, Files: 1 << 28, Ffree: 1 << 28}
	if sim_space() == ENOSPC {
		buf.Bfree, buf.Bavail = 0, 0
	}
}
