package machine

import (
	"fmt"

	"github.com/assay-chaos/assay/harness"
)

// hungCall is a call that waits for a hanging disk.
type hungCall struct {
	call   harness.DiskCall
	file   *inode
	resume func()
}

// hangs reports whether the fault in force blocks a call on a file.
func (d *storage) hangs(call harness.DiskCall, f *inode) bool {
	return d.model.Hangs(call, f) && !(call == harness.DiskRead && f.given)
}

// hang records a blocked call. Resume is called when the disk no longer blocks it, unless the
// process ends first.
func (p *process) hang(call harness.DiskCall, f *inode, offset int64, resume func()) {
	d := p.m.disk
	d.model.Blocked(call, f, offset)
	d.hung = append(d.hung, hungCall{call, f, resume})
}

// resumeHung continues the calls that the current fault does not block, in their order.
func (m *Machine) resumeHung() {
	d, waiting := m.disk, m.disk.hung
	d.hung = nil
	for _, h := range waiting {
		if d.hangs(h.call, h.file) {
			d.hung = append(d.hung, h)
			continue
		}
		d.model.Resumed(h.call)
		h.resume()
	}
}

// awaitDisk stops the whole process while a call hangs. A write does not wait if syncs hang too: it
// goes to the page cache as on Linux, and the other goroutines keep running.
func (p *process) awaitDisk(call harness.DiskCall, f *inode, offset int64) {
	d := p.m.disk
	if !d.hangs(call, f) || call == harness.DiskWrite && d.model.Fault().Hangs[harness.DiskSync] {
		return
	}
	p.hang(call, f, offset, func() {
		p.until = max(p.now, p.c.clock.Now())
		p.wake()
	})
	p.wait(never, false)
}

// retryLoops are the functions that wait and repeat a read or a write after EAGAIN.
var retryLoops = [...]string{
	harness.DiskRead:  "internal/poll.(*FD).Read",
	harness.DiskWrite: "internal/poll.(*FD).Write",
}

// repeats reports whether the current host call comes from one of the retryLoops. No other caller may get
// EAGAIN for a regular file: Linux never returns it, even if the descriptor is non-blocking.
func (p *process) repeats(call harness.DiskCall) bool {
	program, err := p.x.unwinder.withoutSources()
	if err != nil {
		p.c.fail(p.m, fmt.Errorf("reading the program's symbols: %w", err))
		return false
	}
	const depth = 4 // the system call, its wrappers and the loop
	return program.CalledBy(p.state(), retryLoops[call], depth)
}

// parks reports whether a read or write hangs and can block only its goroutine. The caller then
// returns EAGAIN, and package os repeats the call when the file is ready.
func (f *openFile) parks(p *process, call harness.DiskCall) bool {
	if !f.polled || f.inode.kind != regularFile || !p.m.disk.hangs(call, f.inode) || !p.repeats(call) {
		return false
	}
	if !f.parked[call] {
		f.parked[call] = true
		p.hang(call, f.inode, f.off, func() {
			f.parked[call] = false
			p.notify()
		})
	}
	return true
}

// atSyncEnd calls end when a sync is complete: at the given time, or later if the disk hangs.
func (p *process) atSyncEnd(at int64, f *inode, end func()) {
	if !p.m.disk.hangs(harness.DiskSync, f) {
		p.c.at(at, end)
		return
	}
	p.hang(harness.DiskSync, f, harness.NoOffset, func() { p.c.at(max(at, p.c.clock.Now()), end) })
}
