package faultfs

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

// sentinelName is that of the sentinel's file, which no directory lists, and of its process.
const sentinelName = ".assay-sentinel"

// A sentinel notices sync(2) and syncfs(2). The kernel does not pass them on to FUSE, but it
// writes back dirty pages for them. So one page of a hidden file is kept dirty, and when that is
// written, all becomes durable. The kernel also does so by itself, after 30 s or when memory is
// short, as it does for a real disk.
//
// The page is mapped by a child process. A server that mapped a file of its own could not be
// killed: it would wait for its own answer while it ends.
type sentinel struct {
	fs.Inode
	disk *Disk

	mu      sync.Mutex // over a question and its answer
	process *exec.Cmd
	ask     io.WriteCloser
	answer  io.Reader

	// Under the disk's lock:
	pending int // write-backs that have not been committed yet
	stopped bool
}

var _ interface {
	fs.NodeOpener
	fs.NodeGetattrer
	fs.NodeSetattrer
	fs.NodeReader
	fs.NodeWriter
} = (*sentinel)(nil)

// start returns when the page is dirty. The disk must be mounted.
func (s *sentinel) start() (err error) {
	s.process = &exec.Cmd{
		Path: "/proc/self/exe", Args: []string{sentinelName, filepath.Join(s.disk.mountpoint, sentinelName)},
		Stderr: os.Stderr,
	}
	if s.ask, err = s.process.StdinPipe(); err != nil {
		return err
	}
	if s.answer, err = s.process.StdoutPipe(); err != nil {
		return err
	}
	if err := s.process.Start(); err != nil {
		return err
	}
	return s.dirty(thenAnswer)
}

// What the process does after it has written to the page.
const (
	thenAnswer byte = iota
	thenFlush       // see flushMapped
)

// dirty has the process write to the page, which waits for a write-back that is under way.
func (s *sentinel) dirty(then byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	b := []byte{then}
	_, err := s.ask.Write(b)
	if err == nil {
		_, err = s.answer.Read(b)
	}
	if err != nil {
		return fmt.Errorf("the process that watches for sync(2) has exited: %w", err)
	}
	return nil
}

// stop ends the process. Unless it fails, every sync so far has been honoured.
func (s *sentinel) stop() error {
	if s.process.Process == nil {
		return nil
	}
	err := s.dirty(thenAnswer)
	s.disk.mu.Lock()
	if s.pending > 0 {
		s.disk.syncAll()
	}
	s.stopped = true
	s.disk.mu.Unlock()
	return errors.Join(err, s.ask.Close(), s.process.Wait())
}

// Write is the write-back. Further syncs go unseen until the page is dirty again, so what is
// written until then becomes durable too.
func (s *sentinel) Write(_ context.Context, _ fs.FileHandle, data []byte, _ int64) (uint32, syscall.Errno) {
	d := s.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	s.pending++
	go func() {
		_ = s.dirty(thenFlush) // stop meets the same error
		d.mu.Lock()
		defer d.mu.Unlock()
		if s.pending--; !s.stopped {
			d.syncAll()
		}
	}()
	return uint32(len(data)), fs.OK
}

func (d *Disk) syncAll() {
	if d.model.IgnoreSyncAll() {
		return
	}
	d.flushes++
	d.commit(time.Now())
}

// mechanism describes the disk. It includes the whole-disk syncs, which may explain why a power loss dropped
// little.
func (d *Disk) mechanism() string {
	if d.flushes == 0 {
		return "FUSE"
	}
	return fmt.Sprintf("FUSE (whole-disk syncs so far: %d)", d.flushes)
}

func (s *sentinel) Open(context.Context, uint32) (fs.FileHandle, uint32, syscall.Errno) {
	return nil, fuse.FOPEN_KEEP_CACHE, fs.OK
}

func (s *sentinel) Read(context.Context, fs.FileHandle, []byte, int64) (fuse.ReadResult, syscall.Errno) {
	return fuse.ReadResultData([]byte{0}), fs.OK
}

var sentinelAttr = fuse.Attr{Mode: syscall.S_IFREG | 0o600, Size: 1, Nlink: 1}

func (s *sentinel) Getattr(_ context.Context, _ fs.FileHandle, out *fuse.AttrOut) syscall.Errno {
	out.Attr = sentinelAttr
	return fs.OK
}

func (s *sentinel) Setattr(ctx context.Context, f fs.FileHandle, _ *fuse.SetAttrIn, out *fuse.AttrOut) syscall.Errno {
	return s.Getattr(ctx, f, out)
}

func (n *node) Lookup(ctx context.Context, name string, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	if name != sentinelName || !n.IsRoot() {
		return n.LoopbackNode.Lookup(ctx, name, out)
	}
	out.Attr = sentinelAttr
	return n.NewInode(ctx, n.disk.sentinel, fs.StableAttr{Mode: syscall.S_IFREG}), fs.OK
}

// Any program that can serve a disk can be its sentinel's process.
func init() {
	if len(os.Args) != 2 || os.Args[0] != sentinelName {
		return
	}
	if err := keepDirty(os.Args[1]); !errors.Is(err, io.EOF) {
		fmt.Fprintln(os.Stderr, "assay agent: sentinel:", err)
		os.Exit(1)
	}
	os.Exit(0)
}

// keepDirty writes to the mapped file for each byte of its input, and answers with one.
func keepDirty(path string) error {
	if err := closeInherited(); err != nil {
		return err
	}
	fd, err := unix.Open(path, unix.O_RDWR, 0)
	if err != nil {
		return err
	}
	page, err := unix.Mmap(fd, 0, 1, unix.PROT_WRITE, unix.MAP_SHARED)
	for b := []byte{0}; err == nil; {
		if _, err = os.Stdin.Read(b); err == nil {
			page[0]++
			if b[0] == thenFlush {
				flushMapped(filepath.Dir(path))
			}
			_, err = os.Stdout.Write(b)
		}
	}
	return err
}

// flushMapped waits until the node's writes to mapped memory have reached the server. A sync sends those pages
// after the sentinel's, and does not wait for them. Errors are ignored: they concern deleted files, or are reported
// to the node.
func flushMapped(mountpoint string) {
	_ = filepath.WalkDir(mountpoint, func(path string, e os.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			flushFile(path)
		}
		return nil
	})
}

// flushFlags are the flags with which the sentinel opens the node's files. The server recognizes the
// combination, and does not take such an open for a read by the node.
const flushFlags = unix.O_RDONLY | unix.O_NOFOLLOW | unix.O_NONBLOCK | unix.O_APPEND

func flushFile(path string) {
	if fd, err := unix.Open(path, flushFlags, 0); err == nil {
		_ = unix.SyncFileRange(fd, 0, 0, unix.SYNC_FILE_RANGE_WRITE_AND_WAIT)
		unix.Close(fd)
	}
}

// closeInherited closes the server's descriptors. With one of /dev/fuse this process would keep
// the mounts of a dead server alive.
func closeInherited() error {
	open, err := os.ReadDir("/proc/self/fd")
	for _, e := range open {
		fd, _ := strconv.Atoi(e.Name()) // all are numbers
		if flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFD, 0); err == nil && fd > 2 && flags&unix.FD_CLOEXEC == 0 {
			unix.Close(fd)
		}
	}
	return err
}
