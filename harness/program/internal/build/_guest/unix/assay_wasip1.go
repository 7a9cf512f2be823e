// Package unix is what programs for Linux take from golang.org/x/sys/unix most
// often, on the simulated host. It is compiled as the language version in that module's go.mod, which
// may be Go 1.12.
package unix

import (
	"syscall"
	"unsafe"
)

type (
	Errno    = syscall.Errno
	Signal   = syscall.Signal
	Stat_t   = syscall.Stat_t
	Statfs_t = syscall.Statfs_t
	Timespec = syscall.Timespec
	Timeval  = syscall.Timeval
	Rlimit   = syscall.Rlimit
	Flock_t  = syscall.Flock_t
)

const (
	EACCES      = syscall.EACCES
	EAGAIN      = syscall.EAGAIN
	EBADF       = syscall.EBADF
	EBUSY       = syscall.EBUSY
	EEXIST      = syscall.EEXIST
	EINTR       = syscall.EINTR
	EINVAL      = syscall.EINVAL
	EIO         = syscall.EIO
	EISDIR      = syscall.EISDIR
	ENODEV      = syscall.ENODEV
	ENOLCK      = syscall.ENOLCK
	EROFS       = syscall.EROFS
	EXDEV       = syscall.EXDEV
	ENOENT      = syscall.ENOENT
	ENOMEM      = syscall.ENOMEM
	ENOSPC      = syscall.ENOSPC
	ENOSYS      = syscall.ENOSYS
	ENOTDIR     = syscall.ENOTDIR
	ENOTEMPTY   = syscall.ENOTEMPTY
	ENOTSUP     = syscall.ENOTSUP
	EOPNOTSUPP  = syscall.EOPNOTSUPP
	EPERM       = syscall.EPERM
	EPIPE       = syscall.EPIPE
	EWOULDBLOCK = syscall.EWOULDBLOCK

	SIGHUP  = syscall.SIGHUP
	SIGINT  = syscall.SIGINT
	SIGQUIT = syscall.SIGQUIT
	SIGKILL = syscall.SIGKILL
	SIGTERM = syscall.SIGTERM
	SIGUSR1 = syscall.SIGUSR1
	SIGUSR2 = syscall.SIGUSR2

	O_RDONLY    = syscall.O_RDONLY
	O_WRONLY    = syscall.O_WRONLY
	O_RDWR      = syscall.O_RDWR
	O_CREAT     = syscall.O_CREAT
	O_EXCL      = syscall.O_EXCL
	O_TRUNC     = syscall.O_TRUNC
	O_APPEND    = syscall.O_APPEND
	O_SYNC      = syscall.O_SYNC
	O_DSYNC     = syscall.O_DSYNC
	O_CLOEXEC   = syscall.O_CLOEXEC
	O_DIRECTORY = syscall.O_DIRECTORY
	O_NOFOLLOW  = syscall.O_NOFOLLOW
	O_DIRECT    = syscall.O_DIRECT
	O_NOATIME   = syscall.O_NOATIME
	O_NONBLOCK  = syscall.O_NONBLOCK

	F_RDLCK      = syscall.F_RDLCK
	F_WRLCK      = syscall.F_WRLCK
	F_UNLCK      = syscall.F_UNLCK
	F_GETLK      = syscall.F_GETLK
	F_SETLK      = syscall.F_SETLK
	F_SETLKW     = syscall.F_SETLKW
	F_OFD_GETLK  = syscall.F_OFD_GETLK
	F_OFD_SETLK  = syscall.F_OFD_SETLK
	F_OFD_SETLKW = syscall.F_OFD_SETLKW

	LOCK_SH = syscall.LOCK_SH
	LOCK_EX = syscall.LOCK_EX
	LOCK_NB = syscall.LOCK_NB
	LOCK_UN = syscall.LOCK_UN

	PROT_NONE       = syscall.PROT_NONE
	PROT_READ       = syscall.PROT_READ
	PROT_WRITE      = syscall.PROT_WRITE
	PROT_EXEC       = syscall.PROT_EXEC
	MAP_FILE        = syscall.MAP_FILE
	MAP_SHARED      = syscall.MAP_SHARED
	MAP_PRIVATE     = syscall.MAP_PRIVATE
	MAP_ANON        = syscall.MAP_ANON
	MAP_ANONYMOUS   = syscall.MAP_ANONYMOUS
	MAP_NORESERVE   = syscall.MAP_NORESERVE
	MAP_POPULATE    = syscall.MAP_POPULATE
	MADV_NORMAL     = syscall.MADV_NORMAL
	MADV_RANDOM     = syscall.MADV_RANDOM
	MADV_SEQUENTIAL = syscall.MADV_SEQUENTIAL
	MADV_WILLNEED   = syscall.MADV_WILLNEED
	MADV_DONTNEED   = syscall.MADV_DONTNEED
	MS_ASYNC        = syscall.MS_ASYNC
	MS_INVALIDATE   = syscall.MS_INVALIDATE
	MS_SYNC         = syscall.MS_SYNC
	MREMAP_MAYMOVE  = 1

	SYS_MUNMAP    = syscall.SYS_MUNMAP
	SYS_MREMAP    = syscall.SYS_MREMAP
	SYS_MSYNC     = syscall.SYS_MSYNC
	SYS_MADVISE   = syscall.SYS_MADVISE
	SYS_READAHEAD = syscall.SYS_READAHEAD

	FADV_NORMAL     = 0
	FADV_RANDOM     = 1
	FADV_SEQUENTIAL = 2
	FADV_WILLNEED   = 3
	FADV_DONTNEED   = 4

	FALLOC_FL_KEEP_SIZE = 1

	SYNC_FILE_RANGE_WAIT_BEFORE = 1
	SYNC_FILE_RANGE_WRITE       = 2
	SYNC_FILE_RANGE_WAIT_AFTER  = 4

	SOL_SOCKET   = syscall.SOL_SOCKET
	SO_REUSEADDR = syscall.SO_REUSEADDR
	SO_REUSEPORT = syscall.SO_REUSEPORT
)

func FcntlFlock(fd uintptr, cmd int, lk *Flock_t) error { return syscall.FcntlFlock(fd, cmd, lk) }

func Open(path string, mode int, perm uint32) (int, error) { return syscall.Open(path, mode, perm) }
func Pread(fd int, p []byte, offset int64) (int, error)    { return syscall.Pread(fd, p, offset) }
func Pwrite(fd int, p []byte, offset int64) (int, error)   { return syscall.Pwrite(fd, p, offset) }

func Close(fd int) error                          { return syscall.Close(fd) }
func Fdatasync(fd int) error                      { return syscall.Fdatasync(fd) }
func Fstat(fd int, stat *Stat_t) error            { return syscall.Fstat(fd, stat) }
func Fstatfs(fd int, buf *Statfs_t) error         { return syscall.Fstatfs(fd, buf) }
func Flock(fd int, how int) error                 { return syscall.Flock(fd, how) }
func Fsync(fd int) error                          { return syscall.Fsync(fd) }
func Ftruncate(fd int, length int64) error        { return syscall.Ftruncate(fd, length) }
func Getpagesize() int                            { return syscall.Getpagesize() }
func Getrlimit(resource int, rlim *Rlimit) error  { return syscall.Getrlimit(resource, rlim) }
func Stat(path string, stat *Stat_t) error        { return syscall.Stat(path, stat) }
func Statfs(path string, buf *Statfs_t) error     { return syscall.Statfs(path, buf) }
func SetsockoptInt(fd, level, opt, val int) error { return syscall.SetsockoptInt(fd, level, opt, val) }
func Major(dev uint64) uint32                     { return uint32(dev >> 8) }
func Minor(dev uint64) uint32                     { return uint32(dev & 0xff) }

func Mmap(fd int, offset int64, length int, prot int, flags int) ([]byte, error) {
	return syscall.Mmap(fd, offset, length, prot, flags)
}
func Munmap(b []byte) error              { return syscall.Munmap(b) }
func Madvise(b []byte, advice int) error { return syscall.Madvise(b, advice) }
func Mlock(b []byte) error               { return syscall.Mlock(b) }
func Munlock(b []byte) error             { return syscall.Munlock(b) }

func Msync(b []byte, flags int) error {
	if _, _, errno := Syscall(SYS_MSYNC, address(b), uintptr(len(b)), uintptr(flags)); errno != 0 {
		return errno
	}
	return nil
}

func Mremap(old []byte, length int, flags int) ([]byte, error) {
	at, _, errno := Syscall6(SYS_MREMAP, address(old), uintptr(len(old)), uintptr(length), uintptr(flags), 0, 0)
	if errno != 0 {
		return nil, errno
	}
	return (*[1 << 31]byte)(unsafe.Pointer(at))[:length:length], nil
}

func address(b []byte) uintptr { return *(*uintptr)(unsafe.Pointer(&b)) }

func Fadvise(fd int, offset int64, length int64, advice int) error { return nil }

func Fallocate(fd int, mode uint32, off int64, len int64) error {
	return syscall.Fallocate(fd, mode, off, len)
}

func SyncFileRange(fd int, off int64, n int64, flags int) error {
	return syscall.SyncFileRange(fd, off, n, flags)
}

func Syscall(trap, a1, a2, a3 uintptr) (r1, r2 uintptr, err Errno) {
	return syscall.Syscall(trap, a1, a2, a3)
}

func Syscall6(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {
	return syscall.Syscall6(trap, a1, a2, a3, a4, a5, a6)
}
