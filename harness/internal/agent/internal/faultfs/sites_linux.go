package faultfs

import (
	"context"
	"strings"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/sites"
)

// unlinked is part of the random path that the library invents for a file without a name.
const unlinked = "/.go-fuse."

// Sites returns the sites that the node has passed. Their times are on the clock that shows now.
func (d *Disk) Sites(node int, now int64) []harness.Site {
	d.mu.Lock()
	defer d.mu.Unlock()

	all, offset := d.sites.Passed(), now-sinceOrigin()
	for i := range all {
		all[i].Node = node
		all[i].First += offset
		all[i].Last += offset
	}
	return all
}

// ExcludeSites sets the files that have no sites.
func (d *Disk) ExcludeSites(files sites.Exclusions) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.notSites = files
}

// pass counts a site, and blocks like [Disk.awaitThaw]. After an operation the result must be ignored, so that the
// kernel's caches still learn of the change.
func (d *Disk) pass(ctx context.Context, point harness.SitePoint, path string) syscall.Errno {
	// The kernel's write-back of mapped memory has no caller. A killed process cannot exit before it is complete.
	if caller, ok := fuse.FromContext(ctx); ok && caller.Pid == 0 {
		return fs.OK
	}

	if !d.frozen() && !strings.Contains(path, unlinked) && !d.notSites.Cover(path) {
		site := d.sites.Find(point, path, 1)
		site.Pass(0, sinceOrigin())
		d.tryTrap(site)
	}
	return d.awaitThaw(ctx)
}

// frozen reports whether the node is held at a site.
func (d *Disk) frozen() bool { return time.Now().Before(d.frozenUntil) }

// awaitThaw blocks a call while the disk is frozen, and releases the lock meanwhile. It returns EINTR if the caller was
// killed or the disk is being unmounted, so a running node never sees an error.
func (d *Disk) awaitThaw(ctx context.Context) syscall.Errno {
	for d.frozen() {
		if d.unmounting || killed(ctx) {
			return syscall.EINTR
		}
		d.sleep(signalPoll, nil)
	}
	return fs.OK
}

// points returns the sites around a change of names.
func (c nameChange) points() (before, after harness.SitePoint) {
	switch {
	case c.from == "":
		return harness.BeforeCreate, harness.AfterCreate
	case c.to == "":
		return harness.BeforeRemove, harness.AfterRemove
	}
	return harness.BeforeRename, harness.AfterRename
}
