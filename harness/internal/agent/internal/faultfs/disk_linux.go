package faultfs

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk"
	"github.com/assay-chaos/assay/harness/internal/disk/ledger"
	"github.com/assay-chaos/assay/harness/internal/sites"
)

const (
	// holdLimit is the lease of [Hold].
	holdLimit = 5 * time.Second
	// signalPoll is how often an interrupted call checks its caller, because the kernel reports only the first
	// signal.
	signalPoll = 5 * time.Millisecond
)

// A Disk is the disk of one node. Its methods may be called concurrently, except that only
// one of Mount, Unmount, LosePower, Alter, Sync and Wipe may run at a time.
type Disk struct {
	Files Files
	// Unsupported, if set before Mount, receives the name of each call that the disk lacks, unless it is full.
	Unsupported chan<- string

	backing, mountpoint string
	sentinel            *sentinel    // of the latest mount
	server              *fuse.Server // nil: it is not mounted
	cache               pageCache
	trap                atomic.Pointer[armedTrap] // the latest, which may have ended

	mu      sync.Mutex
	dir     string              // where the node sees it
	logs    map[uint64]*undoLog // by inode, of the files with something to lose
	names   nameLog
	ambush  ambush
	aged    time.Time     // when old writes were last written back
	held    time.Time     // since when no sync ends; zero: they do
	changed chan struct{} // see wake
	pausing bool
	flushes int // how often the sentinel has made all durable
	model   *disk.Model[entry]
	felt    harness.Felt
	refused refusal
	cached  int // corrupted pages whose intact copy the kernel may still serve

	unmounting bool

	sites       sites.Table // of this node alone
	notSites    sites.Exclusions
	frozenUntil time.Time // the end of the lease of a triggered trap
}

// A refusal is the latest error that a fault has given to the node's process.
type refusal struct {
	errno  string
	at     time.Time
	healed time.Time // zero: the fault is still in force
}

// New returns a disk that keeps its files in the directory backing. It is not mounted yet.
func New(backing, mountpoint string) *Disk {
	d := &Disk{
		Files:   Files{root: backing, ledger: ledger.Ledger{NeedsReadBack: true}},
		backing: backing, mountpoint: mountpoint,
		logs: map[uint64]*undoLog{}, changed: make(chan struct{}),
	}
	d.model = disk.New[entry](&d.felt, &d.Files)
	return d
}

// Mount makes the disk ready for a new process, which sees it at dir. It may be mounted already.
func (d *Disk) Mount(dir string) error {
	d.mu.Lock()
	d.dir, d.refused, d.held = dir, refusal{}, time.Time{}
	d.frozenUntil = time.Time{}
	d.wake()
	d.mu.Unlock()
	if d.server != nil {
		return nil
	}
	loopback, err := fs.NewLoopbackRoot(d.backing)
	if err != nil {
		return err
	}
	d.sentinel = &sentinel{disk: d}
	cached := time.Second
	options := &fs.Options{
		EntryTimeout: &cached, AttrTimeout: &cached, NullPermissions: true,
		MountOptions: fuse.MountOptions{
			Name: "assay", DirectMountStrict: true, AllowOther: true, Options: []string{"default_permissions"},
			ExplicitDataCacheControl: true, // only rot changes the files, and says so
		},
	}
	// Not fs.Mount, which opens a file on the new mount: a process that is killed while it
	// waits for its own answer never ends.
	root := &node{LoopbackNode: loopback.(*fs.LoopbackNode), disk: d}
	server, err := fuse.NewServer(&stablePaths{RawFileSystem: fs.NewNodeFS(root, options)}, d.mountpoint, &options.MountOptions)
	if err != nil {
		return fmt.Errorf("mount FUSE: %w", err)
	}
	d.server = server
	d.cache.setRoot(root.EmbeddedInode())
	go server.Serve()
	return d.sentinel.start()
}

// Unmount ends the mount, if there is one, and with it what the kernel has cached.
func (d *Disk) Unmount() error {
	if d.server == nil {
		return nil
	}
	d.setUnmounting(true)
	defer d.setUnmounting(false)
	d.cache.setRoot(nil)
	blind := d.sentinel.stop()
	if err := syscall.Unmount(d.mountpoint, syscall.MNT_FORCE|syscall.MNT_DETACH); err != nil {
		return fmt.Errorf("unmount FUSE: %w", err)
	}
	d.server.Wait()
	d.server = nil
	return blind
}

// Wipe unmounts the disk and empties it. The node's processes must be gone.
func (d *Disk) Wipe() error {
	if err := d.Unmount(); err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.Files.wiped()
	return errors.Join(emptyDir(d.backing), d.forget())
}

// Sync makes all writes so far durable, including those to mapped memory. No fault affects it, and it is
// not counted as a sync.
func (d *Disk) Sync() error {
	if d.server != nil {
		if err := d.sentinel.dirty(thenFlush); err != nil {
			return err
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.commit(time.Now())
	return nil
}

// emptyDir removes everything in a directory, except mount points and the directories above them.
func emptyDir(dir string) error {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		name := filepath.Join(dir, e.Name())
		if e.IsDir() {
			err = errors.Join(err, emptyDir(name))
		}
		if failed := os.Remove(name); !errors.Is(failed, syscall.EBUSY) && !errors.Is(failed, syscall.ENOTEMPTY) {
			err = errors.Join(err, failed)
		}
	}
	return err
}

// forget closes and discards all undo logs.
func (d *Disk) forget() (err error) {
	for _, u := range d.logs {
		err = errors.Join(err, u.file.Close())
	}
	clear(d.logs)
	d.names.Commit(d.names.Len(), (*nameChange).release)
	return err
}

// ageIfDue calls age once a second.
func (d *Disk) ageIfDue() {
	if time.Since(d.aged) > time.Second && !d.holding() {
		d.age()
	}
}

// age writes back what is old enough.
func (d *Disk) age() {
	if d.frozen() { // The crash must find the disk as it was at the site.
		return
	}
	d.aged = time.Now()
	d.commit(d.aged.Add(-disk.WriteBack))
}

// commit makes the changes up to t durable, and closes the empty logs.
func (d *Disk) commit(t time.Time) {
	d.names.commit(onClock(t))
	for ino, u := range d.logs {
		u.commit(onClock(t))
		if u.pending.Len()+len(u.dropped) == 0 {
			u.file.Close()
			delete(d.logs, ino)
		}
	}
}

// logOf returns the undo log of an open file, for a write.
func (d *Disk) logOf(h *handle) (*undoLog, error) {
	d.ageIfDue()
	if d.logs[h.ino] == nil {
		// A descriptor of its own follows the file through renames, and keeps the number
		// of its inode from being used again.
		fd, err := syscall.Dup(h.fd)
		if err != nil {
			return nil, err
		}
		d.logs[h.ino] = &undoLog{file: os.NewFile(uintptr(fd), d.backing), dropped: map[int64][]patch{}}
	}
	return d.logs[h.ino], nil
}

// Set replaces the disk's fault. Corruption is not seeded.
func (d *Disk) Set(fault harness.Disk) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if fault != d.model.Fault() && d.refused.healed.IsZero() {
		d.refused.healed = time.Now()
	}
	d.model.Set(fault)
	d.wake()
	if fault.Rot > 0 {
		go d.rot(d.model.Epoch(), rand.New(rand.NewPCG(rand.Uint64(), 0)))
	}
}

// SetPausing records whether the node is being paused. The freezer of cgroup v1 interrupts a thread that waits for
// FUSE, but cannot stop it. A slow sync therefore ends early, and its thread freezes before it sees the result.
func (d *Disk) SetPausing(pausing bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.pausing = pausing
}

// Felt returns the counts of the node's disk calls and losses.
func (d *Disk) Felt() harness.Felt {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.felt
}

// Probe waits as a sync does, and returns the state of the disk.
func (d *Disk) Probe() harness.DiskProbe {
	d.mu.Lock()
	defer d.mu.Unlock()
	began := time.Now()
	delay := func() time.Duration { return d.model.Fault().Delay }
	d.await(context.Background(), began, delay, func() bool { return false })
	probe := d.model.Probe(0)
	probe.Sync, probe.Mechanism = time.Since(began), d.mechanism()
	probe.Spoiled -= d.cached
	return probe
}

// Refused returns the disk error that excuses an exit at the given time, or "". See [harness.Crash].
func (d *Disk) Refused(ended time.Time) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	if r := d.refused; r.healed.IsZero() || ended.Before(r.healed) || ended.Sub(r.at) <= harness.ShuttingDown {
		return r.errno
	}
	return ""
}

// await waits for a sync's delay and for any hold, and releases the lock meanwhile. It returns false early if a
// signal has interrupted the call and mustEnd returns true.
func (d *Disk) await(ctx context.Context, began time.Time, delay func() time.Duration, mustEnd func() bool) bool {
	for {
		left := holdLimit - min(time.Since(d.held), holdLimit)
		left = max(left, delay()-time.Since(began))
		if left <= 0 {
			return true
		}
		interrupted := ctx.Done()
		if ctx.Err() != nil {
			if mustEnd() {
				return false
			}
			left, interrupted = min(left, signalPoll), nil
		}
		d.sleep(left, interrupted)
	}
}

// sleep releases the lock until the time is over, the call is interrupted or [Disk.wake] is called.
func (d *Disk) sleep(most time.Duration, interrupted <-chan struct{}) {
	changed := d.changed
	d.mu.Unlock()
	defer d.mu.Lock()
	select {
	case <-changed:
	case <-interrupted:
	case <-time.After(most):
	}
}

// wake notifies the waiting calls that the fault has changed or the hold has ended.
func (d *Disk) wake() {
	close(d.changed)
	d.changed = make(chan struct{})
}

// killed reports whether SIGKILL is pending for the calling thread, which cannot exit until its call is answered. A
// cancelled ctx does not show that, because any signal cancels it.
func killed(ctx context.Context) bool {
	caller, ok := fuse.FromContext(ctx)
	if !ok {
		return false
	}
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", caller.Pid))
	if err != nil {
		return false
	}
	_, rest, _ := strings.Cut(string(status), "\nSigPnd:")
	var pending uint64
	_, err = fmt.Sscanf(rest, "%x", &pending)
	return err == nil && pending&(1<<(syscall.SIGKILL-1)) != 0
}
