// This file is added to package syscall for docker.UndoLog, and compiles there only.
// faultfs.Logged reads what it writes, and describes the format.

package syscall

import (
	"internal/byteorder"
	"internal/goarch"
	"internal/runtime/syscall/linux"
	"internal/strconv"
	"unsafe"
)

const (
	undoDir    = "/.assay-undo/"
	undoSynced = undoDir + "synced"
	undoLimit  = 64 << 20 // bytes of a log, or of a write, beyond which the file is written back

	undoSyncfs        = 306*goarch.IsAmd64 + 267*goarch.IsArm64
	undoCopyFileRange = 326*goarch.IsAmd64 + 285*goarch.IsArm64
	undoPwritev2      = 328*goarch.IsAmd64 + 287*goarch.IsArm64
	undoIOUringSetup  = 425
	undoFICLONE       = 0x40049409
)

// undoDevice is that of the node's volumes.
var undoDevice uint64

func init() {
	var st Stat_t
	if Stat(undoDir, &st) == nil {
		undoDevice = st.Dev
	}
}

// An undoCall is a system call that survives a move of the stack: its pointers are typed.
type undoCall struct {
	trap     uintptr
	args     [6]uintptr
	pointers [4]unsafe.Pointer // where not nil, in place of the argument
}

//go:nosplit
//go:noinline
func (c *undoCall) run() (r1, r2 uintptr, err Errno) {
	a := c.args
	for i := range c.pointers {
		if p := c.pointers[i]; p != nil {
			a[i] = uintptr(p)
		}
	}
	runtime_entersyscall()
	r1, r2, errno := linux.Syscall6(c.trap, a[0], a[1], a[2], a[3], a[4], a[5])
	runtime_exitsyscall()
	return r1, r2, Errno(errno)
}

// undoIntercept makes a call of Syscall or Syscall6 if it changes or syncs files.
//
//go:nosplit
func undoIntercept(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno, done bool) {
	c, fd := undoCall{trap: trap, args: [6]uintptr{a1, a2, a3, a4, a5, a6}}, a1
	switch trap {
	case SYS_WRITE, SYS_PWRITE64, SYS_WRITEV, SYS_PWRITEV, undoPwritev2:
		c.pointers[1] = unsafe.Pointer(a2)
	case SYS_SPLICE, undoCopyFileRange:
		c.pointers[1], c.pointers[3], fd = unsafe.Pointer(a2), unsafe.Pointer(a4), a3
	case SYS_SENDFILE:
		c.pointers[2] = unsafe.Pointer(a3)
	case SYS_TRUNCATE, SYS_CHROOT:
		c.pointers[0] = unsafe.Pointer(a1)
	case SYS_FTRUNCATE, SYS_FALLOCATE:
	case SYS_IOCTL:
		if a2 != undoFICLONE {
			return
		}
	default:
		return undoInterceptRaw(trap, a1, a2, a3, a4, a5, a6)
	}
	r1, r2, err = undoChange(c, int(fd))
	return r1, r2, err, true
}

// undoInterceptRaw makes a call of RawSyscall6 if it syncs. Writes pass: a child makes them
// between fork and exec, where the stack cannot grow.
//
//go:nosplit
func undoInterceptRaw(trap, a1, a2, a3, a4, _, _ uintptr) (r1, r2 uintptr, err Errno, done bool) {
	switch trap {
	case SYS_FSYNC, SYS_FDATASYNC, SYS_SYNC_FILE_RANGE, SYS_SYNC, undoSyncfs, SYS_MSYNC:
		r1, r2, err = undoSync(trap, a1, a2, a3, a4)
		return r1, r2, err, true
	case SYS_IO_SETUP, undoIOUringSetup: // their syncs would not be seen
		return ^uintptr(0), 0, ENOSYS, true
	}
	return
}

// undoSync notes a sync when it has ended, and before its caller learns of that.
//
//go:noinline
func undoSync(trap, a1, a2, a3, a4 uintptr) (r1, r2 uintptr, err Errno) {
	if trap == SYS_SYNC || trap == undoSyncfs || trap == SYS_MSYNC {
		defer undoKeepAll()
	} else if name := undoLogName(int(a1)); name != "" {
		defer undoKeep(name)
	}
	return (&undoCall{trap: trap, args: [6]uintptr{a1, a2, a3, a4}}).run()
}

// undoChange changes a file under the lock of its log. What cannot be undone is durable at once,
// with all before it.
//
//go:noinline
func undoChange(c undoCall, fd int) (r1, r2 uintptr, err Errno) {
	if c.trap == SYS_CHROOT { // the logs are out of reach from then on, and syncs could not be noted
		undoGiveUp()
		return c.run()
	}
	if c.trap == SYS_TRUNCATE {
		undoKeepAll()
		return c.run()
	}
	name := undoLogName(fd)
	if name == "" {
		return c.run()
	}
	log, failed := Open(name, O_WRONLY|O_APPEND|O_CREAT|O_CLOEXEC, 0o666)
	if failed == nil {
		defer Close(log)
		for failed = EINTR; failed == EINTR; {
			failed = Flock(log, LOCK_EX)
		}
	}
	if failed != nil {
		undoGiveUp()
	} else if !undoRecord(log, &c, fd) {
		undoKeep(name)
	}
	return c.run()
}

// undoRecord logs the way back from a plain write, and reports whether it did.
func undoRecord(log int, c *undoCall, fd int) bool {
	if c.trap != SYS_WRITE && c.trap != SYS_PWRITE64 {
		return false
	}
	off, length := int64(c.args[3]), int64(c.args[2])
	if length == 0 {
		return true
	}
	var file, logged Stat_t
	flags, err := fcntl(fd, F_GETFL, 0)
	switch {
	case err != nil, flags&(O_SYNC|O_DSYNC|O_DIRECT) != 0, Fstat(fd, &file) != nil, Fstat(log, &logged) != nil:
		return false
	case flags&O_APPEND != 0:
		off = file.Size
	case c.trap == SYS_WRITE:
		off, err = Seek(fd, 0, 1)
	}
	if err != nil || off < 0 || logged.Size+length > undoLimit {
		return false
	}
	old := make([]byte, max(min(length, file.Size-off), 0))
	if len(old) > 0 && !undoRead(fd, flags, old, off) {
		return false
	}
	record := undoNow()
	for _, n := range [...]int64{off, length, file.Size} {
		record = byteorder.LEAppendUint64(record, uint64(n))
	}
	return undoAppend(log, append(append(record, old...), record[:8]...))
}

// undoRead fills b from a file that may be open for writing only.
func undoRead(fd, flags int, b []byte, off int64) bool {
	if flags&O_ACCMODE == O_WRONLY {
		var err error
		if fd, err = Open("/proc/self/fd/"+strconv.Itoa(fd), O_RDONLY|O_CLOEXEC, 0); err != nil {
			return false
		}
		defer Close(fd)
	}
	n, _ := Pread(fd, b, off)
	return n == len(b)
}

// undoLogName is "" for all but regular files on a volume.
func undoLogName(fd int) string {
	var st Stat_t
	if Fstat(fd, &st) != nil || st.Mode&S_IFMT != S_IFREG || st.Dev != undoDevice {
		return ""
	}
	return undoDir + strconv.FormatUint(st.Ino, 10)
}

// undoKeep empties a log. It needs no lock: a write whose record comes later is itself later.
func undoKeep(name string) {
	c := undoCall{trap: SYS_TRUNCATE, pointers: [4]unsafe.Pointer{unsafe.Pointer(StringBytePtr(name))}}
	if _, _, err := c.run(); err != 0 && err != ENOENT {
		undoGiveUp()
	}
}

// undoKeepAll notes that all writes so far are durable.
func undoKeepAll() {
	fd, err := Open(undoSynced, O_WRONLY|O_APPEND|O_CLOEXEC, 0)
	if err == nil {
		defer Close(fd)
	}
	if err != nil || !undoAppend(fd, undoNow()) {
		undoGiveUp()
	}
}

// undoGiveUp voids all logs, in a way that needs neither a descriptor nor space.
func undoGiveUp() { _ = Unlink(undoSynced) }

func undoAppend(fd int, b []byte) bool {
	c := undoCall{SYS_WRITE, [6]uintptr{uintptr(fd), 0, uintptr(len(b))}, [4]unsafe.Pointer{1: unsafe.Pointer(&b[0])}}
	n, _, _ := c.run()
	return int(n) == len(b)
}

func undoNow() []byte {
	const monotonic = 1
	var t Timespec
	RawSyscall(SYS_CLOCK_GETTIME, monotonic, uintptr(unsafe.Pointer(&t)), 0)
	return byteorder.LEAppendUint64(nil, uint64(t.Nano()))
}
