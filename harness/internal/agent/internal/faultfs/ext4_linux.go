package faultfs

import (
	"bytes"
	"compress/gzip"
	_ "embed" // for emptyExt4
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness"
)

// emptyExt4 is the beginning of an empty file system of ext4Size bytes: agents have no mkfs.
//
//go:generate sh mkext4.sh
//go:embed empty.ext4.gz
var emptyExt4 []byte

const ext4Size = 4 << 30

// Ext4 stands in for a [Disk] where there is no FUSE: a real file system on a loop device. It
// can only lose its power, and the kernel decides what that takes. Its methods may be called
// concurrently.
type Ext4 struct {
	Files Files

	backing, mountpoint string

	mu      sync.Mutex
	image   *os.File // nil: none has been made
	mounted bool
	given   survey // what it began with
	felt    harness.Felt
	spared  int
}

// NewExt4 returns a disk that begins with a copy of the directory backing, where it also keeps its
// image, without a name. It is not mounted yet.
func NewExt4(backing, mountpoint string) *Ext4 {
	return &Ext4{Files: Files{root: mountpoint, polled: true}, backing: backing, mountpoint: mountpoint}
}

// Mount makes the disk ready for a new process. It may be mounted already.
func (e *Ext4) Mount() (err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.image != nil {
		return e.mount()
	}
	if e.image, err = os.CreateTemp(e.backing, ""); err != nil {
		return err
	}
	if err := errors.Join(os.Remove(e.image.Name()), format(e.image)); err != nil {
		return err
	}
	if err := e.mount(); err != nil {
		return err
	}
	return e.furnish()
}

// format writes an empty file system, with holes for its zeros.
func format(image *os.File) error {
	blocks, err := gzip.NewReader(bytes.NewReader(emptyExt4))
	var block [pageSize]byte
	for off := int64(0); err == nil; off += pageSize {
		if _, err = io.ReadFull(blocks, block[:]); err == nil && block != [pageSize]byte{} {
			_, err = image.WriteAt(block[:], off)
		}
	}
	if !errors.Is(err, io.EOF) {
		return err
	}
	return image.Truncate(ext4Size)
}

// furnish copies the backing directory, durably.
func (e *Ext4) furnish() error {
	if err := os.Remove(filepath.Join(e.mountpoint, "lost+found")); err != nil {
		return err
	}
	err := fs.WalkDir(os.DirFS(e.backing), ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		f, err := os.OpenFile(filepath.Join(e.backing, name), unix.O_PATH|unix.O_NOFOLLOW, 0)
		if err != nil {
			return err
		}
		defer f.Close()
		var st unix.Stat_t
		to := filepath.Join(e.mountpoint, name)
		if err = unix.Fstat(int(f.Fd()), &st); err == nil && name != "." {
			err = recreate(f, &st, to)
		}
		return errors.Join(err, setAttributes(to, &st))
	})
	if err == nil {
		e.given, err = surveyOf(e.mountpoint)
	}
	return errors.Join(err, e.atRoot(unix.Syncfs))
}

func (e *Ext4) atRoot(call func(fd int) error) error {
	root, err := os.Open(e.mountpoint)
	if err != nil {
		return err
	}
	defer root.Close()
	return call(int(root.Fd()))
}

func (e *Ext4) mount() error {
	if e.mounted {
		return nil
	}
	path := e.mountpoint + ".device"
	defer os.Remove(path)
	device, err := attachLoop(e.image, path)
	if err != nil {
		return fmt.Errorf("get a loop device: %w", err)
	}
	defer device.Close()
	if err := unix.Mount(path, e.mountpoint, "ext4", unix.MS_NOATIME|unix.MS_NODEV|unix.MS_NOSUID, "noinit_itable"); err != nil {
		return fmt.Errorf("mount ext4: %w", err)
	}
	e.mounted = true
	return nil
}

// attachLoop makes a loop device for an image at path. The kernel frees it when it is neither
// open nor mounted.
func attachLoop(image *os.File, path string) (*os.File, error) {
	control, err := openDevice("misc/loop-control", unix.S_IFCHR, path)
	if err != nil {
		return nil, err
	}
	defer control.Close()
	config := unix.LoopConfig{Fd: uint32(image.Fd()), Info: unix.LoopInfo64{Flags: unix.LO_FLAGS_AUTOCLEAR}}
	for {
		free, err := unix.IoctlRetInt(int(control.Fd()), unix.LOOP_CTL_GET_FREE)
		if err != nil {
			return nil, err
		}
		device, err := openDevice(fmt.Sprint("block/loop", free), unix.S_IFBLK, path)
		if err != nil {
			return nil, err
		}
		if err = unix.IoctlLoopConfigure(int(device.Fd()), &config); err == nil {
			return device, nil
		}
		device.Close()
		if !errors.Is(err, unix.EBUSY) { // which says that somebody else was quicker
			return nil, err
		}
	}
}

// openDevice makes a file at path for a device of /sys/class: a container does not see new ones in /dev.
func openDevice(name string, kind uint32, path string) (*os.File, error) {
	number, err := os.ReadFile(filepath.Join("/sys/class", name, "dev"))
	if err != nil {
		return nil, err
	}
	var major, minor uint32
	if _, err := fmt.Sscanf(string(number), "%d:%d", &major, &minor); err != nil {
		return nil, err
	}
	if err := errors.Join(os.RemoveAll(path), unix.Mknod(path, kind|0o600, int(unix.Mkdev(major, minor)))); err != nil {
		return nil, err
	}
	return os.OpenFile(path, os.O_RDWR, 0)
}

// shutDown unmounts the file system without flushing its data or its journal.
func (e *Ext4) shutDown() error {
	const shutdown, noLogFlush = 0x8004587d, 2 // EXT4_IOC_SHUTDOWN, EXT4_GOING_FLAGS_NOLOGFLUSH
	if !e.mounted {
		return nil
	}
	e.mounted = false
	err := e.atRoot(func(fd int) error { return unix.IoctlSetPointerInt(fd, shutdown, noLogFlush) })
	return errors.Join(err, unix.Unmount(e.mountpoint, unix.MNT_DETACH))
}

// LosePower shuts the file system down and has it recover. What is lost is found by reading all
// files before and after. The node's processes must be gone.
func (e *Ext4) LosePower() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.Files.suspend()
	before, err := surveyOf(e.mountpoint)
	if err != nil {
		return err
	}
	trial := filepath.Join(e.mountpoint, ".assay-trial")
	if err := errors.Join(os.WriteFile(trial, []byte("x"), 0o600), e.shutDown()); err != nil {
		return err
	}
	if err := e.mount(); err != nil {
		return err
	}
	if left, _ := os.ReadFile(trial); string(left) == "x" { // mostly there is no such file
		e.spared++
	}
	if err := os.RemoveAll(trial); err != nil {
		return err
	}
	after, err := surveyOf(e.mountpoint)
	before.countLost(after, &e.felt, &e.Files)
	written, _ := before.pagesNotIn(e.given)
	e.felt.Served[harness.DiskWrite] += written
	return err
}

// Sync makes all writes so far durable.
func (e *Ext4) Sync() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.mounted {
		return nil
	}
	return e.atRoot(unix.Syncfs)
}

// Wipe unmounts the disk, discards it, and empties the backing directory. The node's processes must be gone.
func (e *Ext4) Wipe() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.image == nil {
		return emptyDir(e.backing)
	}
	e.Files.suspend()
	err := errors.Join(e.shutDown(), e.image.Close(), emptyDir(e.backing))
	e.image = nil
	return err
}

// Felt returns the counts from power losses. The node's calls are not observed.
func (e *Ext4) Felt() harness.Felt {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.felt
}

// Probe returns the disk's mechanism and the outcome of the trial writes.
func (e *Ext4) Probe() harness.DiskProbe {
	e.mu.Lock()
	defer e.mu.Unlock()
	return harness.DiskProbe{Spared: e.spared, Mechanism: "ext4 with forced shutdown (a page counts as a write)"}
}
