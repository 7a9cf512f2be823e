package machine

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
