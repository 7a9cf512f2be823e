package faultfs

import (
	"context"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"

	"github.com/assay-chaos/assay/harness"
)

// hang blocks a call while the fault says so, and releases the disk's lock meanwhile. It returns EINTR
// if the caller was killed or the disk is being unmounted. A call that is in the way of a pause
// continues early; see [Disk.SetPausing].
func (n *node) hang(ctx context.Context, call harness.DiskCall, offset int64) syscall.Errno {
	d := n.disk
	blocked := func() bool { return d.model.Hangs(call, n.self()) }
	if !blocked() {
		return fs.OK
	}
	d.model.Blocked(call, n.self(), offset)
	for blocked() && !(d.pausing && ctx.Err() != nil) {
		if d.unmounting || ctx.Err() != nil && killed(ctx) {
			return syscall.EINTR
		}
		if ctx.Err() != nil {
			d.sleep(signalPoll, nil)
		} else {
			d.sleep(time.Hour, ctx.Done())
		}
	}
	d.model.Resumed(call)
	return fs.OK
}

// setUnmounting makes hanging calls fail while the disk is being unmounted, which waits for them. The
// kernel's own read-ahead and write-back have no caller whose death would end them.
func (d *Disk) setUnmounting(unmounting bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.unmounting = unmounting
	d.wake()
}
