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

	"github.com/assay-chaos/assay/harness/internal/damage"
	"github.com/assay-chaos/assay/harness/internal/journal"
)

// rot spoils something, and again and again while the fault of that number is in force. What
// cannot be spoiled is not counted, which leaves the fault unproved.
func (d *Disk) rot(fault int, rng *rand.Rand) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.faults != fault || d.quota.Spent() {
		return
	}
	every := d.fault.Rot
	if name, page, bytes := d.spoil(rng); bytes > 0 {
		if d.fault.DamageLimit > 0 {
			every = 0
		}
		d.felt.AddDamage(1, bytes)
		d.mu.Unlock() // the kernel waits for the calls that use the page
		evicted := d.cache.evict(name, page)
		d.mu.Lock()
		if evicted {
			d.spoiled++
		}
	}
	time.AfterFunc(every, func() { d.rot(fault, rng) })
}

// A target is a file that may be spoiled.
type target struct {
	name string
	ino  uint64
	end  int64 // of its data
}

// spoilTries is how many pages are drawn to find one that is durable and not zero.
const spoilTries = 256

// spoil damages one page, and returns which and how many of its bytes are others now.
func (d *Disk) spoil(rng *rand.Rand) (name string, page int64, bytes uint64) {
	var targets []target
	err := volume{d}.walk(d.fault.Files, func(name string, f *os.File, info fs.FileInfo) error {
		if !info.IsDir() {
			targets = append(targets, target{name, info.Sys().(*syscall.Stat_t).Ino, dataEnd(f, info.Size())})
		}
		return nil
	})
	for try := 0; try < spoilTries && err == nil && bytes == 0; try++ {
		i, off := damage.Pick(rng, targets, func(t target) int64 { return t.end })
		if i < 0 {
			break
		}
		name, page = targets[i].name, off/pageSize*pageSize
		if !d.dirty(targets[i].ino, page) {
			bytes, err = d.spoilPage(targets[i], page, rng)
		}
	}
	return name, page, bytes
}

// dirty reports whether a page of a file has writes that are not durable.
func (d *Disk) dirty(ino uint64, page int64) bool {
	u := d.logs[ino]
	return u != nil && slices.ContainsFunc(u.pending.Pending(), func(e journal.Entry[write]) bool {
		return e.Change.off < page+pageSize && e.Change.end() > page
	})
}

// spoilPage zeroes a page, or turns a bit of one of its bytes that are not zero.
func (d *Disk) spoilPage(t target, page int64, rng *rand.Rand) (bytes uint64, err error) {
	f, err := os.OpenFile(volume{d}.backing(t.name), os.O_RDWR, 0)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	old := make([]byte, min(pageSize, t.end-page))
	if _, err := f.ReadAt(old, page); err != nil {
		return 0, err
	}
	i, _ := damage.Pick(rng, old, func(b byte) int64 { return int64(min(b, 1)) })
	if i < 0 || d.quota.Taken(t.ino, page+int64(i)) {
		return 0, nil
	}
	spoiled := make([]byte, len(old))
	if !d.fault.Zero {
		copy(spoiled, old)
		spoiled[i] ^= 1 << rng.IntN(8)
	}
	n, err := f.WriteAt(spoiled, page)
	if err == nil {
		d.quota.Take(t.ino, page+int64(i))
		d.Files.rotted(t.name, page+int64(i), d.fault.Zero, n)
	}
	return damage.Differing(old[:n], spoiled[:n]), err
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

// evict has the kernel read a page of a file anew, also where it is mapped, and reports
// whether it will.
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
