package faultfs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness/internal/disk/journal"
)

// A nameLog holds the changes of names that are not durable, oldest first. Lost changes are undone
// from the end, and each finds its paths as it left them: see [nameChange.Needs].
type nameLog struct{ journal.Names[nameChange] }

// A nameChange gives a file a name, takes one away, or both. If xattr is set, it changes only that attribute.
type nameChange struct {
	from, to string // paths in the backing directory; "": none
	exchange bool   // the two have swapped their files
	xattr    *xattrChange

	ino     uint64   // of the file
	removed *os.File // what has lost its name by it, opened with O_PATH; nil: nothing
	dirs    []uint64 // the inodes of the directories whose entries it changes
	seen    []string // the paths as the node sees them
}

// backingPaths returns from and to, omitting an empty one.
func (c nameChange) backingPaths() []string {
	return slices.DeleteFunc([]string{c.from, c.to}, func(path string) bool { return path == "" })
}

// Paths implements [journal.NameChange].
func (c nameChange) Paths() []string { return c.seen }

// Needs implements [journal.NameChange]. Changes of one file or one path keep their order, and a file
// moves only between directories that exist. Because changes are undone by path, renaming or removing
// a directory also keeps its order with the changes inside.
func (c nameChange) Needs(earlier nameChange) bool {
	if c.xattr != nil || earlier.xattr != nil {
		return c.xattr != nil && earlier.xattr != nil && c.ino == earlier.ino
	}
	moves := len(c.dirs) == 2 && c.dirs[0] != c.dirs[1]
	renamed := earlier.from != "" && earlier.to != ""
	for _, p := range c.backingPaths() {
		for _, q := range earlier.backingPaths() {
			if p == q || below(q, p) || below(p, q) && (moves || renamed) {
				return true
			}
		}
	}
	return c.ino == earlier.ino
}

func below(path, dir string) bool {
	rest, ok := strings.CutPrefix(path, dir)
	return ok && strings.HasPrefix(rest, "/")
}

// victim is the path of what the change removes or replaces.
func (c nameChange) victim() string {
	switch {
	case c.to == "":
		return c.from
	case c.from != "" && !c.exchange:
		return c.to
	}
	return ""
}

func (c *nameChange) release() {
	if c.xattr != nil {
		c.xattr.file.Close()
	}
	if c.removed != nil {
		c.removed.Close()
	}
}

// record makes a change by calling do, and notes it if that succeeds.
func (j *nameLog) record(c nameChange, do func() syscall.Errno) syscall.Errno {
	if victim := c.victim(); victim != "" {
		var err error
		if c.removed, err = os.OpenFile(victim, unix.O_PATH|unix.O_NOFOLLOW, 0); err != nil && !errors.Is(err, os.ErrNotExist) {
			return fs.ToErrno(err)
		}
	}
	c.ino = inodeAt(c.from)
	for _, path := range c.backingPaths() {
		c.dirs = append(c.dirs, inodeAt(filepath.Dir(path)))
	}
	if errno := do(); errno != fs.OK {
		c.release()
		return errno
	}
	if c.from == "" {
		c.ino = inodeAt(c.to)
	}
	j.Add(sinceOrigin(), c)
	return fs.OK
}

// inodeAt returns 0 if nothing has that path.
func inodeAt(path string) uint64 {
	var st unix.Stat_t
	if unix.Lstat(path, &st) != nil {
		return 0
	}
	return st.Ino
}

// commit makes durable the changes that were made no later than t.
func (j *nameLog) commit(t int64) { j.CommitBefore(t+1, (*nameChange).release) }

// syncFile records a sync of a file that began at t. Metadata reports that it has a new size or new blocks.
func (j *nameLog) syncFile(ino uint64, t int64, metadata bool) {
	saved := func(e journal.Entry[nameChange]) bool {
		ownName := e.Change.ino == ino && e.Change.xattr == nil
		return e.At <= t && (metadata || ownName)
	}
	j.SyncFile(j.LastOf(saved))
}

// syncXattrs makes the attributes that a file or directory had at t durable under every kind of loss.
func (j *nameLog) syncXattrs(ino uint64, t int64) {
	own := func(c nameChange) bool { return c.xattr != nil && c.ino == ino }
	last := j.Last(func(e journal.Entry[nameChange]) bool { return e.At <= t && own(e.Change) })
	if last.Seq > 0 {
		j.SyncDir(last.Seq, own, (*nameChange).release)
	}
}

// syncDir records a sync of a directory that began at t.
func (j *nameLog) syncDir(ino uint64, t int64) {
	last := j.Last(func(e journal.Entry[nameChange]) bool { return e.At <= t })
	j.SyncDir(last.Seq, func(c nameChange) bool { return slices.Contains(c.dirs, ino) }, (*nameChange).release)
}

// lastName returns the latest path that the journal has of a file; "": none.
func (j *nameLog) lastName(ino uint64) string {
	c := j.Last(func(e journal.Entry[nameChange]) bool { return e.Change.ino == ino && e.Change.xattr == nil }).Change
	return cmp.Or(c.to, c.from)
}

// undoNames takes back changes, given oldest first, and releases them. The content of files must
// be final by then.
func undoNames(changes []nameChange) error {
	copies := copies{}
	defer copies.close()
	for _, c := range changes {
		defer c.release()
	}
	for _, c := range slices.Backward(changes) { // first, because a removed file is restored as a copy
		if c.xattr == nil {
			continue
		}
		if err := c.xattr.undo(); err != nil {
			return fmt.Errorf("undo the change of attribute %q of %q: %w", c.xattr.name, c.seen[0], err)
		}
	}
	for _, c := range slices.Backward(changes) {
		var err error
		switch {
		case c.xattr != nil:
		case c.exchange:
			err = unix.Renameat2(unix.AT_FDCWD, c.to, unix.AT_FDCWD, c.from, unix.RENAME_EXCHANGE)
		case c.from == "":
			err = os.RemoveAll(c.to) // a directory takes the surviving entries with it
		case c.to != "":
			err = os.Rename(c.to, c.from)
		}
		if err == nil && c.removed != nil {
			err = copies.restore(c.removed, c.victim())
		}
		if err != nil {
			return fmt.Errorf("undo the change of %q to %q: %w", c.from, c.to, err)
		}
	}
	return nil
}

// copies stand in for files that had lost their last name, which Linux cannot link again. They
// are kept by the inode of the original, so that its hard links come back as such.
type copies map[uint64]*os.File

func (c copies) close() {
	for _, f := range c {
		f.Close()
	}
}

// restore gives a removed file its name again.
func (c copies) restore(removed *os.File, path string) (err error) {
	var st unix.Stat_t
	if err := unix.Fstat(int(removed.Fd()), &st); err != nil {
		return err
	}
	if stand := c[st.Ino]; stand != nil {
		return link(stand, path)
	}
	if st.Nlink > 0 && st.Mode&unix.S_IFMT != unix.S_IFDIR {
		return link(removed, path)
	}
	xattrs, err := readXattrs(removed)
	err = errors.Join(err, recreate(removed, &st, path), writeXattrs(path, xattrs), setAttributes(path, &st))
	if err != nil {
		return err
	}
	c[st.Ino], err = os.OpenFile(path, unix.O_PATH|unix.O_NOFOLLOW, 0)
	return err
}

func procPath(f *os.File) string { return fmt.Sprintf("/proc/self/fd/%d", f.Fd()) }

func link(f *os.File, path string) error {
	return unix.Linkat(unix.AT_FDCWD, procPath(f), unix.AT_FDCWD, path, unix.AT_SYMLINK_FOLLOW)
}

// recreate makes a file of the same type and content; of a directory an empty one.
func recreate(f *os.File, st *unix.Stat_t, path string) error {
	switch st.Mode & unix.S_IFMT {
	case unix.S_IFDIR:
		return os.Mkdir(path, 0o700)
	case unix.S_IFLNK:
		target := make([]byte, unix.PathMax)
		n, err := unix.Readlinkat(int(f.Fd()), "", target)
		if err != nil {
			return err
		}
		return os.Symlink(string(target[:n]), path)
	case unix.S_IFREG:
		from, err := os.Open(procPath(f))
		if err != nil {
			return err
		}
		defer from.Close()
		to, err := os.Create(path)
		if err != nil {
			return err
		}
		_, err = io.Copy(to, from)
		return errors.Join(err, to.Close())
	}
	return unix.Mknod(path, st.Mode, int(st.Rdev))
}

// setAttributes sets owner, permissions and times.
func setAttributes(path string, st *unix.Stat_t) error {
	err := os.Lchown(path, int(st.Uid), int(st.Gid))
	if st.Mode&unix.S_IFMT != unix.S_IFLNK {
		err = errors.Join(err, unix.Chmod(path, st.Mode&^unix.S_IFMT))
	}
	return errors.Join(err, unix.UtimesNanoAt(unix.AT_FDCWD, path, []unix.Timespec{st.Atim, st.Mtim}, unix.AT_SYMLINK_NOFOLLOW))
}

// backingOf returns the path of a child in the backing directory.
func (n *node) backingOf(name string) string {
	return filepath.Join(n.disk.backing, n.Path(n.Root()), name)
}

// inode returns the number of n in the backing directory.
func (n *node) inode() uint64 {
	if n.IsRoot() {
		return inodeAt(n.disk.backing)
	}
	return n.StableAttr().Ino
}

func (n *node) change(ctx context.Context, c nameChange, do func() syscall.Errno) syscall.Errno {
	d := n.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	d.ageIfDue()
	for _, path := range c.backingPaths() {
		c.seen = append(c.seen, filepath.Join(d.dir, strings.TrimPrefix(path, d.backing)))
	}

	before, after := c.points()
	file := c.seen[len(c.seen)-1] // The sites of a rename have the new name.
	if errno := d.pass(ctx, before, file); errno != fs.OK {
		return errno
	}
	if errno := d.names.record(c, do); errno != fs.OK {
		return errno
	}
	_ = d.pass(ctx, after, file)
	return fs.OK
}

// add is change for a call that makes a name.
func (n *node) add(
	ctx context.Context, name string, do func() (*fs.Inode, syscall.Errno),
) (child *fs.Inode, errno syscall.Errno) {
	errno = n.change(ctx, nameChange{to: n.backingOf(name)}, func() syscall.Errno {
		child, errno = do()
		return errno
	})
	return child, errno
}

func (n *node) Mknod(ctx context.Context, name string, mode, dev uint32, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	return n.add(ctx, name, func() (*fs.Inode, syscall.Errno) { return n.LoopbackNode.Mknod(ctx, name, mode, dev, out) })
}

func (n *node) Symlink(ctx context.Context, target, name string, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	return n.add(ctx, name, func() (*fs.Inode, syscall.Errno) { return n.LoopbackNode.Symlink(ctx, target, name, out) })
}

func (n *node) Link(ctx context.Context, target fs.InodeEmbedder, name string, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	return n.add(ctx, name, func() (*fs.Inode, syscall.Errno) { return n.LoopbackNode.Link(ctx, target, name, out) })
}

func (n *node) Unlink(ctx context.Context, name string) syscall.Errno {
	return n.change(ctx, nameChange{from: n.backingOf(name)}, func() syscall.Errno { return n.LoopbackNode.Unlink(ctx, name) })
}

func (n *node) Rmdir(ctx context.Context, name string) syscall.Errno {
	return n.change(ctx, nameChange{from: n.backingOf(name)}, func() syscall.Errno { return n.LoopbackNode.Rmdir(ctx, name) })
}

func (n *node) Rename(ctx context.Context, name string, dir fs.InodeEmbedder, newName string, flags uint32) syscall.Errno {
	c := nameChange{from: n.backingOf(name), to: dir.(*node).backingOf(newName), exchange: flags&unix.RENAME_EXCHANGE != 0}
	return n.change(ctx, c, func() syscall.Errno { return n.LoopbackNode.Rename(ctx, name, dir, newName, flags) })
}
