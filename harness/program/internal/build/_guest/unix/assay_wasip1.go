// Package unix is what programs for Linux take from golang.org/x/sys/unix most
// often, on the simulated host.
package unix

import (
	"os"
	"syscall"
)

type (
	Errno    = syscall.Errno
	Signal   = syscall.Signal
	Stat_t   = syscall.Stat_t
	Statfs_t = syscall.Statfs_t
	Timespec = syscall.Timespec
	Timeval  = syscall.Timeval
	Rlimit   = syscall.Rlimit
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

	F_RDLCK  = 0
	F_WRLCK  = 1
	F_UNLCK  = 2
	F_SETLK  = 6
	F_SETLKW = 7

	LOCK_SH = syscall.LOCK_SH
	LOCK_EX = syscall.LOCK_EX
	LOCK_NB = syscall.LOCK_NB
	LOCK_UN = syscall.LOCK_UN

	PROT_READ     = syscall.PROT_READ
	PROT_WRITE    = syscall.PROT_WRITE
	MAP_SHARED    = syscall.MAP_SHARED
	MAP_PRIVATE   = syscall.MAP_PRIVATE
	MAP_ANON      = syscall.MAP_ANON
	MAP_POPULATE  = syscall.MAP_POPULATE
	MADV_NORMAL   = syscall.MADV_NORMAL
	MADV_RANDOM   = syscall.MADV_RANDOM
	MADV_WILLNEED = syscall.MADV_WILLNEED
	MADV_DONTNEED = syscall.MADV_DONTNEED

	SOL_SOCKET   = syscall.SOL_SOCKET
	SO_REUSEADDR = syscall.SO_REUSEADDR
	SO_REUSEPORT = syscall.SO_REUSEPORT
)

// Flock_t asks for a lock on a part of a file.
type Flock_t struct {
	Type, Whence int16
	Start, Len   int64
	Pid          int32
}

// FcntlFlock always succeeds, as a machine runs one process.
func FcntlFlock(fd uintptr, cmd int, lk *Flock_t) error { return nil }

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

//go:wasmimport sim fsync
//go:noescape
func sim_fsync(fd int32, done *int32) syscall.Errno

//go:wasmimport sim fsynced
func sim_fsynced(done int32) syscall.Errno

// Fdatasync parks the goroutine, as os.File.Sync does. The system call would stop all of them.
func Fdatasync(fd int) error {
	var sysfd int32
	if errno := sim_fsync(int32(fd), &sysfd); errno != 0 {
		return errno
	}
	done := os.NewFile(uintptr(sysfd), "sync")
	defer done.Close()
	conn, err := done.SyscallConn()
	if err != nil {
		return err
	}
	var errno syscall.Errno
	err = conn.Read(func(uintptr) bool {
		errno = sim_fsynced(sysfd)
		return errno != syscall.EAGAIN
	})
	if err == nil && errno != 0 {
		err = errno
	}
	return err
}
