package faultfs

import (
	"io/fs"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	fusefs "github.com/hanwen/go-fuse/v2/fs"

	"github.com/assay-chaos/assay/harness/internal/disk"
	"github.com/assay-chaos/assay/harness/internal/disk/damage"
	"github.com/assay-chaos/assay/harness/internal/disk/journal"
)

// rot corrupts data at the fault's interval, until the fault of that epoch ends or reaches its limit.
// A failed attempt is not counted, so the fault may remain unverified.
func (d *Disk) rot(epoch int, rng *rand.Rand) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.model.Epoch() != epoch || d.model.Spent() {
		return
	}
	every := d.model.Fault().Rot
	if name, page, done := d.corrupt(rng); done {
		if d.model.Limited() {
			every = 0
		}
		d.cached++
		d.mu.Unlock() // the kernel waits for the calls that use the page
		evicted := d.cache.evict(name, page)
		d.mu.Lock()
		if evicted {
			d.cached--
		}
	}
	time.AfterFunc(every, func() { d.rot(epoch, rng) })
}

// A target is a file that may be corrupted.
type target struct {
	name string
	ino  uint64
	end  int64 // of its data
}

// corruptTries is how many pages are drawn to find one that is durable and not zero.
const corruptTries = 256

// corrupt damages one page, if it finds a suitable one.
func (d *Disk) corrupt(rng *rand.Rand) (name string, page int64, done bool) {
	var targets []target
	err := volume{d}.walk(d.model.Fault().Files, func(name string, f *os.File, info fs.FileInfo) error {
		if !info.IsDir() {
			targets = append(targets, target{name, info.Sys().(*syscall.Stat_t).Ino, dataEnd(f, info.Size())})
		}
		return nil
	})
	for try := 0; try < corruptTries && err == nil && !done; try++ {
		i, off := damage.Pick(rng, targets, func(t target) int64 { return t.end })
		if i < 0 {
			break
		}
		name, page = targets[i].name, off/pageSize*pageSize
		if !d.dirty(targets[i].ino, page) {
			done, err = d.corruptPage(targets[i], page, rng)
		}
	}
	return name, page, done
}

// dirty reports whether a page of a file has writes that are not durable.
func (d *Disk) dirty(ino uint64, page int64) bool {
	u := d.logs[ino]
	return u != nil && slices.ContainsFunc(u.pending.Pending(), func(e journal.Entry[write]) bool {
		return e.Change.off < page+pageSize && e.Change.end() > page
	})
}

// corruptPage zeroes a page, or flips a bit of one of its bytes that are not zero.
func (d *Disk) corruptPage(t target, page int64, rng *rand.Rand) (done bool, err error) {
	f, err := os.OpenFile(volume{d}.backing(t.name), os.O_RDWR, 0)
	if err != nil {
		return false, err
	}
	defer f.Close()
	old := make([]byte, min(pageSize, t.end-page))
	if _, err := f.ReadAt(old, page); err != nil {
		return false, err
	}
	i, _ := damage.Pick(rng, old, func(b byte) int64 { return int64(min(b, 1)) })
	b := disk.Byte{File: t.ino, Offset: page + int64(i)}
	if i < 0 || d.model.Taken(b) {
		return false, nil
	}
	after := d.model.Corrupt(b, old, func() int { return rng.IntN(8) })
	if _, err := f.WriteAt(after, page); err != nil {
		return false, err
	}
	d.model.Corrupted(b, t.name, old, after)
	return true, nil
}

// pageCache is what the kernel keeps of a disk's files.
type pageCache struct {
	mu   sync.Mutex
	root *fusefs.Inode // nil: the disk is not mounted
}

func (c *pageCache) setRoot(root *fusefs.Inode) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.root = root
}

// evict invalidates a cached or mapped page, and reports whether that succeeded.
func (c *pageCache) evict(name string, page int64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := c.root
	for part := range strings.SplitSeq(name, "/") {
		if n != nil {
			n = n.GetChild(part)
		}
	}
	if n == nil { // the kernel does not know the file
		return true
	}
	errno := n.NotifyContent(page, pageSize)
	return errno == fusefs.OK || errno == syscall.ENOENT
}
