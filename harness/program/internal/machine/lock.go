package machine

import (
	"math"
	"slices"
)

// Operations of flock(2).
const (
	lockShared    = 1
	lockExclusive = 2
	lockRelease   = 8
)

// flock is sim.flock(fd, operation int32): it returns EAGAIN where it would have to wait.
// A lock belongs to an open file and ends with it, so two openings of one file exclude each
// other also within a process. That is how etcd knows which of its logs are in use.
func flock(p *process, _ memory, a []uint64) errno {
	f, ok := p.file(a[0]).(*openFile)
	if !ok {
		return eBADF
	}
	want := a[1]
	if want != lockShared && want != lockExclusive && want != lockRelease {
		return eINVAL
	}
	f.lock = 0 // also to change a lock is to give it up first
	if want == lockRelease {
		return success
	}
	for _, other := range p.files {
		if o, ok := other.(*openFile); ok && o.inode == f.inode && o.lock != 0 && (o.lock == lockExclusive || want == lockExclusive) {
			return eAGAIN
		}
	}
	f.lock = want
	return success
}

// recordLock is a lock of fcntl(2) on the bytes of a file from start up to end.
type recordLock struct {
	inode      *inode
	owner      *openFile // nil: the process, as for a traditional POSIX lock
	start, end int64
	kind       uint16
}

// Commands and kinds of record locks, as package syscall numbers them for wasip1.
const (
	getLock, setLock       = 7, 8
	getOFDLock, setOFDLock = 36, 37

	readLock, writeLock, noLock = 1, 2, 3
)

// pid is the process ID that programs see.
const pid = 3

func (l recordLock) overlaps(o recordLock) bool {
	return l.inode == o.inode && l.start < o.end && o.start < l.end
}

// lockRecord is sim.lock(fd, command int32, lock *Flock_t): it returns EAGAIN where it would have to wait.
// A machine runs one process, so a conflict needs a lock that belongs to an open file (F_OFD_SETLK).
func lockRecord(p *process, m memory, a []uint64) errno {
	f, ok := p.file(a[0]).(*openFile)
	if !ok {
		return eBADF
	}
	command, arg := a[1], memory(m.bytes(a[2], 28))
	p.c.trail.addBytes(arg)
	want, ok := f.requestedLock(command, arg)
	if !ok {
		return eINVAL
	}
	conflict := slices.IndexFunc(p.locks, func(l recordLock) bool {
		return l.owner != want.owner && l.overlaps(want) && (l.kind == writeLock || want.kind == writeLock)
	})
	switch get := command == getLock || command == getOFDLock; {
	case get && want.kind == noLock:
		return eINVAL
	case get && conflict < 0:
		arg.putUint16(0, noLock)
	case get:
		p.locks[conflict].describe(arg)
	case want.kind == readLock && f.denied&rightRead != 0, want.kind == writeLock && f.denied&rightWrite != 0:
		return eBADF
	case want.kind != noLock && conflict >= 0:
		return eAGAIN
	default:
		p.setLock(want)
	}
	return success
}

// requestedLock decodes a Flock_t, and reports whether it is valid.
func (f *openFile) requestedLock(command uint64, arg memory) (l recordLock, ok bool) {
	l = recordLock{inode: f.inode, kind: arg.uint16(0), start: int64(arg.uint64(8))}
	if command == getOFDLock || command == setOFDLock {
		if l.owner = f; arg.uint32(24) != 0 {
			return l, false
		}
	} else if command != getLock && command != setLock {
		return l, false
	}
	bases, whence := []int64{0, f.off, f.inode.size}, int(arg.uint16(2))
	if whence >= len(bases) {
		return l, false
	}
	l.start += bases[whence]
	switch n := int64(arg.uint64(16)); {
	case n == 0:
		l.end = math.MaxInt64
	case n < 0:
		l.start, l.end = l.start+n, l.start
	default:
		l.end = l.start + n
	}
	return l, 0 <= l.start && l.start < l.end && readLock <= l.kind && l.kind <= noLock
}

// describe encodes the lock as a Flock_t.
func (l recordLock) describe(arg memory) {
	clear(arg)
	arg.putUint16(0, l.kind)
	arg.putUint64(8, uint64(l.start))
	if l.end != math.MaxInt64 {
		arg.putUint64(16, uint64(l.end-l.start))
	}
	if arg.putUint32(24, pid); l.owner != nil {
		arg.putUint32(24, math.MaxUint32) // -1
	}
}

// setLock replaces what the owner holds in a range.
func (p *process) setLock(want recordLock) {
	var locks []recordLock
	for _, l := range p.locks {
		if l.owner != want.owner || !l.overlaps(want) {
			locks = append(locks, l)
			continue
		}
		before, after := l, l
		before.end, after.start = want.start, want.end
		locks = append(locks, before, after)
	}
	p.locks = slices.DeleteFunc(append(locks, want), func(l recordLock) bool { return l.start >= l.end || l.kind == noLock })
}

// unlockRecords releases the locks that end with a descriptor: its own, and all that the process has on the file.
func (p *process) unlockRecords(closed file) {
	if f, ok := closed.(*openFile); ok {
		p.locks = slices.DeleteFunc(p.locks, func(l recordLock) bool { return l.inode == f.inode && (l.owner == nil || l.owner == f) })
	}
}
