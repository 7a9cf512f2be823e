package poll

import (
	"syscall"
	_ "unsafe" // for go:linkname
)

// sim_fsync begins a sync. The descriptor that it opens becomes readable when
// the sync is complete.
//
//go:wasmimport sim fsync
//go:noescape
func sim_fsync(fd int32, done *int32) syscall.Errno

// sim_fsynced returns EAGAIN until the sync is complete.
//
//go:wasmimport sim fsynced
func sim_fsynced(done int32) syscall.Errno

// Fsync parks the goroutine. The system call would stop all of them.
func (fd *FD) Fsync() error {
	if err := fd.incref(); err != nil {
		return err
	}
	defer fd.decref()
	var sysfd int32
	if errno := sim_fsync(int32(fd.Sysfd), &sysfd); errno != 0 {
		return errno
	}
	return awaitSync(sysfd)
}

// awaitSync parks the goroutine until a sync is complete, and closes the sync's descriptor.
//
//go:linkname awaitSync syscall.awaitSync
func awaitSync(sysfd int32) error {
	done := FD{Sysfd: int(sysfd)}
	if err := done.Init("sync", true); err != nil {
		return err
	}
	defer done.Close()
	var errno syscall.Errno
	err := done.RawRead(func(uintptr) bool {
		errno = sim_fsynced(sysfd)
		return errno != syscall.EAGAIN
	})
	if err == nil && errno != 0 {
		err = errno
	}
	return err
}
