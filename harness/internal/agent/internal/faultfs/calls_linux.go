package faultfs

import (
	"context"
	"path"
	"slices"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk"
)

// A node is a file or a directory. Its exported methods answer the kernel's requests.
type node struct {
	*fs.LoopbackNode
	disk *Disk

	// Under the disk's lock:
	failedSyncs int
	handles     []*handle
}

var _ interface {
	fs.NodeWrapChilder
	fs.NodeLookuper
	fs.NodeOpener
	fs.NodeReleaser
	fs.NodeCreater
	fs.NodeOpendirHandler
	fs.NodeMkdirer
	fs.NodeMknoder
	fs.NodeSymlinker
	fs.NodeLinker
	fs.NodeUnlinker
	fs.NodeRmdirer
	fs.NodeRenamer
	fs.NodeGetattrer
	fs.NodeSetattrer
	fs.NodeStatfser
	fs.NodeReader
	fs.NodeWriter
	fs.NodeAllocater
	fs.NodeFsyncer
} = (*node)(nil)

// plainFile is the subset of the library's file methods that is reused. The others, such as passthrough, would let
// writes bypass the undo log.
type plainFile interface {
	fs.FileReader
	fs.FileGetattrer
	fs.FileSetattrer
	fs.FileLseeker
	fs.FileReleaser
}

// plainDir is the library's open directory without its sync.
type plainDir interface {
	fs.FileReaddirenter
	fs.FileSeekdirer
	fs.FileReleasedirer
}

// A handle is an open file.
type handle struct {
	plainFile
	fd   int
	ino  uint64
	told int // of so many failed syncs
}

func (h *handle) size() (int64, error) {
	var st syscall.Stat_t
	err := syscall.Fstat(h.fd, &st)
	return st.Size, err
}

// entry is a [disk.Target]: a node, or its child if one is named.
type entry struct {
	n     *node
	child string
}

func (n *node) self() entry { return entry{n: n} }

func (e entry) Path() string { return path.Join(e.n.disk.dir, e.n.Path(e.n.Root()), e.child) }

func (e entry) In(pattern harness.Files) bool { return pattern.Match(e.Path()) }

// admit counts a call, and returns the error that the fault has for it.
func (n *node) admit(call harness.DiskCall, child string, offset int64) syscall.Errno {
	n.disk.mu.Lock()
	defer n.disk.mu.Unlock()
	return n.admitLocked(call, child, offset)
}

func (n *node) admitLocked(call harness.DiskCall, child string, offset int64) syscall.Errno {
	return n.disk.refuse(n.disk.model.Admit(call, entry{n, child}, offset))
}

// refuse converts an error of the disk model, and remembers it in case the node's process exits.
func (d *Disk) refuse(err error) syscall.Errno {
	if err == nil {
		return fs.OK
	}
	d.refused = refusal{errno: disk.Errno(err), at: time.Now()}
	if err == disk.ErrNoSpace {
		return syscall.ENOSPC
	}
	return syscall.EIO
}

func (n *node) WrapChild(_ context.Context, child fs.InodeEmbedder) fs.InodeEmbedder {
	if loopback, ok := child.(*fs.LoopbackNode); ok {
		return &node{LoopbackNode: loopback, disk: n.disk}
	}
	return child // the sentinel
}

// Open opens for reading and writing: the kernel enforces the flags, and the undo log has to read.
func (n *node) Open(ctx context.Context, flags uint32) (fs.FileHandle, uint32, syscall.Errno) {
	f, _, errno := n.LoopbackNode.Open(ctx, syscall.O_RDWR)
	if errno == syscall.ENOENT {
		f, errno = n.reopen()
	}
	if errno != fs.OK {
		return nil, 0, errno
	}
	h := n.opened(f)
	if errno := n.Getattr(ctx, h, &fuse.AttrOut{}); errno != fs.OK {
		n.Release(ctx, h)
		return nil, 0, errno
	}
	if flags&syscall.O_ACCMODE == syscall.O_RDONLY && flags&flushFlags != flushFlags { // An empty file is read without a request.
		n.disk.Files.read(h.ino)
	}
	return h, 0, fs.OK
}

// reopen opens an unlinked file that still has an open handle.
func (n *node) reopen() (fs.FileHandle, syscall.Errno) {
	n.disk.mu.Lock()
	defer n.disk.mu.Unlock()
	if len(n.handles) == 0 {
		return nil, syscall.ESTALE // see Getattr
	}
	fd, err := syscall.Dup(n.handles[0].fd)
	if err != nil {
		return nil, fs.ToErrno(err)
	}
	return fs.NewLoopbackFile(fd), fs.OK
}

func (n *node) Release(ctx context.Context, f fs.FileHandle) syscall.Errno {
	n.disk.mu.Lock()
	n.handles = slices.DeleteFunc(n.handles, func(h *handle) bool { return h == f })
	n.disk.mu.Unlock()
	return f.(*handle).Release(ctx)
}

// Getattr makes the kernel repeat the lookup of a name that now refers to another file. The library uses paths, so
// a rename would otherwise not appear atomic.
func (n *node) Getattr(ctx context.Context, f fs.FileHandle, out *fuse.AttrOut) syscall.Errno {
	errno := n.LoopbackNode.Getattr(ctx, f, out)
	if errno == syscall.ENOENT || errno == fs.OK && !n.IsRoot() && out.Ino != n.StableAttr().Ino {
		return syscall.ESTALE
	}
	return errno
}

// Statx has the kernel use Getattr.
func (n *node) Statx(context.Context, fs.FileHandle, uint32, uint32, *fuse.StatxOut) syscall.Errno {
	return syscall.ENOSYS
}

func (n *node) opened(f fs.FileHandle) *handle {
	file := f.(*fs.LoopbackFile)
	fd, _ := file.PassthroughFd() // it is open
	n.disk.mu.Lock()
	defer n.disk.mu.Unlock()
	h := &handle{plainFile: file, fd: fd, ino: n.StableAttr().Ino, told: n.failedSyncs}
	n.handles = append(n.handles, h)
	return h
}

func (n *node) Create(
	ctx context.Context, name string, _, mode uint32, out *fuse.EntryOut,
) (*fs.Inode, fs.FileHandle, uint32, syscall.Errno) {
	if errno := n.admit(harness.DiskAllocate, name, harness.NoOffset); errno != fs.OK {
		return nil, nil, 0, errno
	}
	var f fs.FileHandle
	child, errno := n.add(ctx, name, func() (child *fs.Inode, errno syscall.Errno) {
		child, f, _, errno = n.LoopbackNode.Create(ctx, name, syscall.O_RDWR|syscall.O_EXCL, mode, out)
		return child, errno
	})
	if errno != fs.OK {
		return nil, nil, 0, errno
	}
	n.disk.Files.created(child.StableAttr().Ino)
	return child, child.Operations().(*node).opened(f), 0, fs.OK
}

// Tmpfile refuses O_TMPFILE, as many file systems do: the library could not name such a file.
func (n *node) Tmpfile(context.Context, uint32, uint32, *fuse.EntryOut) (*fs.Inode, fs.FileHandle, uint32, syscall.Errno) {
	return nil, nil, 0, n.disk.noteUnsupported("open with O_TMPFILE", syscall.EOPNOTSUPP)
}

func (n *node) Mkdir(ctx context.Context, name string, mode uint32, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	if errno := n.admit(harness.DiskAllocate, name, harness.NoOffset); errno != fs.OK {
		return nil, errno
	}
	return n.add(ctx, name, func() (*fs.Inode, syscall.Errno) { return n.LoopbackNode.Mkdir(ctx, name, mode, out) })
}

func (n *node) OpendirHandle(ctx context.Context, flags uint32) (fs.FileHandle, uint32, syscall.Errno) {
	dir, _, errno := n.LoopbackNode.OpendirHandle(ctx, flags)
	if errno != fs.OK {
		return nil, 0, errno
	}
	return struct{ plainDir }{dir.(plainDir)}, 0, fs.OK
}

// Statfs counts as an allocation, because a program that checks before it writes has observed the fault too.
func (n *node) Statfs(ctx context.Context, out *fuse.StatfsOut) syscall.Errno {
	root := n.Root().Operations().(*node)
	errno := root.LoopbackNode.Statfs(ctx, out)
	if root.admit(harness.DiskAllocate, "", harness.NoOffset) != fs.OK {
		out.Bfree, out.Bavail = 0, 0
	}
	return errno
}

func (n *node) Read(ctx context.Context, f fs.FileHandle, into []byte, off int64) (fuse.ReadResult, syscall.Errno) {
	n.disk.mu.Lock()
	errno := n.hang(ctx, harness.DiskRead, off)
	if errno == fs.OK {
		errno = n.admitLocked(harness.DiskRead, "", off)
	}
	n.disk.mu.Unlock()
	if errno != fs.OK {
		return nil, errno
	}
	n.disk.Files.read(f.(*handle).ino)
	return f.(*handle).Read(ctx, into, off)
}

func (n *node) Write(ctx context.Context, f fs.FileHandle, data []byte, off int64) (uint32, syscall.Errno) {
	d, h := n.disk, f.(*handle)
	d.mu.Lock()
	defer d.mu.Unlock()
	if errno := n.hang(ctx, harness.DiskWrite, off); errno != fs.OK {
		return 0, errno
	}
	if errno := n.admitLocked(harness.DiskWrite, "", off); errno != fs.OK || len(data) == 0 {
		return 0, errno
	}
	file := n.self().Path()
	if errno := d.pass(ctx, harness.BeforeWrite, file); errno != fs.OK {
		return 0, errno
	}

	size, err := h.size()
	if err != nil {
		return 0, fs.ToErrno(err)
	}
	fit, err := d.model.Allocate(n.self(), size, off, int64(len(data)))
	if errno := d.refuse(err); fit == 0 {
		return 0, errno
	}
	data = data[:fit] // After a short write, the next one gets the error.
	u, err := d.logOf(h)
	if err != nil {
		return 0, fs.ToErrno(err)
	}
	written, err := u.write(data, off, size)
	d.Files.wrote(h.ino, written, func() string { return n.Path(n.Root()) })
	_ = d.pass(ctx, harness.AfterWrite, file)
	return uint32(written), fs.ToErrno(err)
}

func (n *node) Setattr(ctx context.Context, f fs.FileHandle, in *fuse.SetAttrIn, out *fuse.AttrOut) syscall.Errno {
	if f == nil && n.Mode() == syscall.S_IFREG { // it may have no name, and the undo log needs it open
		var errno syscall.Errno
		if f, _, errno = n.Open(ctx, syscall.O_RDWR); errno != fs.OK {
			return errno
		}
		defer n.Release(ctx, f)
	}
	size, truncates := in.GetSize()
	if !truncates {
		return n.LoopbackNode.Setattr(ctx, f, in, out)
	}
	d := n.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	if errno := n.admitLocked(harness.DiskWrite, "", int64(size)); errno != fs.OK {
		return errno
	}
	from, err := f.(*handle).size()
	if err != nil {
		return fs.ToErrno(err)
	}

	if from > 0 || size > 0 { // As in the program world, O_TRUNC of an empty file is not a site.
		file := n.self().Path()
		if errno := d.pass(ctx, harness.BeforeTruncate, file); errno != fs.OK {
			return errno
		}
		if int64(size) < from {
			d.sites.Find(harness.BeforeTruncate, file, 1).ByNode[0].Shrinks = true
		}
		defer d.pass(ctx, harness.AfterTruncate, file)
	}

	if err := d.resizing(f.(*handle), int64(size)); err != nil {
		return fs.ToErrno(err)
	}
	return n.LoopbackNode.Setattr(ctx, f, in, out)
}

// resizing notes that an open file is about to get another size.
func (d *Disk) resizing(h *handle, to int64) error {
	from, err := h.size()
	if err != nil || from == to {
		return err
	}
	u, err := d.logOf(h)
	if err != nil {
		return err
	}
	return u.resizing(from, to)
}

func (n *node) Allocate(ctx context.Context, f fs.FileHandle, off, length uint64, mode uint32) syscall.Errno {
	d, h, from, to := n.disk, f.(*handle), int64(off), int64(off+length)
	d.mu.Lock()
	defer d.mu.Unlock()
	if errno := d.awaitThaw(ctx); errno != fs.OK {
		return errno
	}
	if errno := n.admitLocked(harness.DiskWrite, "", from); errno != fs.OK {
		return errno
	}
	size, err := h.size()
	if err != nil {
		return fs.ToErrno(err)
	}
	if mode&unix.FALLOC_FL_PUNCH_HOLE == 0 {
		if _, err := d.model.Allocate(n.self(), size, from, to-from); err != nil {
			return d.refuse(err)
		}
	}
	switch u := d.logs[h.ino]; {
	case mode == 0:
		if err := d.resizing(h, max(size, to)); err != nil {
			return fs.ToErrno(err)
		}
	case u == nil, mode == unix.FALLOC_FL_KEEP_SIZE: // changes nothing that can be read
	default:
		u.cleared(from, to)
	}
	err = unix.Fallocate(h.fd, mode, from, to-from)
	return d.noteUnsupported("fallocate", fs.ToErrno(err))
}

// fsyncDataOnly is FUSE_FSYNC_FDATASYNC, the flag of a sync that may omit extended attributes.
const fsyncDataOnly = 1

// Fsync makes durable what was written to the file before, through whichever descriptor.
func (n *node) Fsync(ctx context.Context, f fs.FileHandle, flags uint32) syscall.Errno {
	d := n.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	if errno := n.hang(ctx, harness.DiskSync, harness.NoOffset); errno != fs.OK {
		return errno
	}
	file := n.self().Path()
	if errno := d.pass(ctx, harness.BeforeSync, file); errno != fs.OK {
		return errno
	}

	d.spring()
	began := time.Now()
	delay := func() time.Duration { return d.model.Delay(n.self()) }
	switch {
	case d.await(ctx, began, delay, func() bool { return d.pausing || killed(ctx) }):
		d.model.CountSync(n.self(), time.Since(began))
	case killed(ctx):
		return syscall.EINTR
	}
	// Another thread may have reached a site during the wait.
	if errno := d.awaitThaw(ctx); errno != fs.OK {
		return errno
	}
	defer d.pass(ctx, harness.AfterSync, file)

	errno := n.admitLocked(harness.DiskSync, "", harness.NoOffset)
	if errno == fs.OK && d.model.IgnoreSync(n.self()) {
		return fs.OK
	}
	if errno == fs.OK && flags&fsyncDataOnly == 0 {
		d.names.syncXattrs(n.inode(), onClock(began))
	}
	h, isFile := f.(*handle)
	if !isFile {
		if errno == fs.OK {
			d.names.syncDir(n.inode(), onClock(began))
		}
		return errno
	}
	if errno == fs.OK {
		d.names.syncFile(h.ino, onClock(began), d.logs[h.ino].hasUnsyncedMetadata(onClock(began)))
	}
	switch u := d.logs[h.ino]; {
	case u == nil:
	case errno == fs.OK:
		u.commit(onClock(began))
	case u.pending.Len() > 0:
		u.drop()
		n.failedSyncs++
	}
	if errno == fs.OK && h.told != n.failedSyncs { // each descriptor is told once
		now := time.Now()
		errno, d.refused = syscall.EIO, refusal{errno: harness.DiskSync.Errno(), at: now, healed: now}
	}
	h.told = n.failedSyncs
	return errno
}
