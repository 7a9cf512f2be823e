package machine

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk"
)

// pageSize is the unit in which files get space, and in which they are written to the disk.
const pageSize = harness.PageSize

// admit decides whether a call about a file fails, and counts it. The offset may be harness.NoOffset.
func (p *process) admit(call harness.DiskCall, f *inode, offset int64) errno {
	return p.refuse(p.m.disk.model.Admit(call, f, offset))
}

// refuse converts an error of the disk model, and remembers it in case the process exits.
func (p *process) refuse(err error) errno {
	if err == nil {
		return success
	}
	p.refused = refusal{errno: disk.Errno(err), at: p.now, epoch: p.m.disk.model.Epoch(), logged: p.m.log.Len()}
	if err == disk.ErrNoSpace {
		return eNOSPC
	}
	return eIO
}

// In implements [disk.Target].
func (f *inode) In(pattern harness.Files) bool { return pattern.Match(f.Path()) }

// refusal is a call that a disk has failed.
type refusal struct {
	errno  string
	at     int64
	epoch  int // of the fault
	logged int // the length of the log
}

// diskError names the disk error that caused a deliberate exit of the process, or returns "".
func (p *process) diskError() string {
	r := p.refused
	grace := cmp.Or(p.m.c.cfg.ShuttingDown, harness.ShuttingDown)
	recent := r.errno != "" && (r.epoch == p.m.disk.model.Epoch() || p.now-r.at <= int64(grace))
	if !recent || harness.Unintended(p.m.log.Since(r.logged)) {
		return ""
	}
	return r.errno
}

// space implements sim.space(), which returns ENOSPC if the whole disk is full. It counts as an allocation, because
// a program that checks before it writes has observed the fault too.
func space(p *process, _ memory, _ []uint64) errno {
	return p.admit(harness.DiskAllocate, p.m.disk.root, harness.NoOffset)
}

// syncFailed gives up the writes up to a number, as Linux does (Rebello et al., "Can
// Applications Recover from fsync Failures?", USENIX ATC 2020): their pages stay in memory
// and count as clean, so the disk keeps what it had until they are written again. The size
// of the file is the journal's business, and becomes durable.
func (f *inode) syncFailed(number uint64) {
	if f.stale == nil {
		f.stale = map[int64][]byte{}
	}
	cut := int64(never) // the disk has nothing behind it
	for _, e := range f.unsynced.Pending() {
		if e.Seq > number {
			break
		}
		w := e.Change
		if w.length == 0 {
			cut = min(cut, w.off)
			continue
		}
		for at := w.off - w.off%pageSize; at < w.off+int64(w.length); at += pageSize {
			if f.stale[at] == nil {
				f.stale[at] = f.durablePage(at)
			}
		}
	}
	for at, page := range f.stale {
		clear(from(page, cut-at))
	}
	f.unsynced.CommitThrough(number, nil)
}

// durablePage returns the page at an offset as it was before the writes that are not durable.
func (f *inode) durablePage(at int64) []byte {
	page := make([]byte, pageSize)
	f.readAt(page, at)
	for _, e := range slices.Backward(f.unsynced.Pending()) {
		w := e.Change
		clear(from(page, w.size-at))
		copy(from(page, w.off-at), from(w.old, at-w.off))
		for off, b := range w.cut {
			copy(from(page, off-at), from(b, at-off))
		}
	}
	return page
}

// from is b[i:] for any i.
func from(b []byte, i int64) []byte { return b[max(0, min(i, int64(len(b)))):] }

// reached records that a write is durable, and with it every page that it touches.
func (f *inode) reached(w *write) {
	end := w.off + int64(w.length)
	if w.length == 0 {
		end = w.size // of what was cut off
	}
	for at := range f.stale {
		if max(at, w.off) < min(at+pageSize, end) {
			delete(f.stale, at)
		}
	}
}

// forget reverts the pages that failed syncs left only in memory.
func (f *inode) forget() {
	for at, page := range f.stale {
		f.writeAt(page[:max(0, min(pageSize, f.size-at))], at)
	}
	f.stale = nil
}
