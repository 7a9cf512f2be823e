package faultfs

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fs"
	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness"
)

const (
	// userSpace begins the supported names. The others grant privileges, which the agent must not pass on.
	userSpace = "user."
	// maxXattr is the limit of Linux on a value, and on a list of names.
	maxXattr = 64 << 10
)

// An xattrChange sets or removes an extended attribute.
type xattrChange struct {
	file *os.File // opened with O_PATH
	name string
	old  []byte // nil: the attribute was absent
}

func (c *xattrChange) undo() error {
	if c.old == nil {
		return unix.Removexattr(procPath(c.file), c.name)
	}
	return unix.Setxattr(procPath(c.file), c.name, c.old, 0)
}

// readXattrs returns the supported attributes of a file. No value is nil.
func readXattrs(f *os.File) (map[string][]byte, error) {
	buf := make([]byte, maxXattr)
	size, err := unix.Listxattr(procPath(f), buf)
	if errors.Is(err, unix.EOPNOTSUPP) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	all := map[string][]byte{}
	for name := range strings.SplitSeq(string(buf[:size]), "\x00") {
		if !strings.HasPrefix(name, userSpace) {
			continue
		}
		size, err := unix.Getxattr(procPath(f), name, buf)
		if err != nil {
			return nil, err
		}
		all[name] = slices.Clone(buf[:size])
	}
	return all, nil
}

func writeXattrs(path string, all map[string][]byte) (err error) {
	for name, value := range all {
		err = errors.Join(err, unix.Lsetxattr(path, name, value, 0))
	}
	return err
}

// pin opens the backing file with O_PATH, even if it has lost its name. The disk must be locked.
func (n *node) pin() (*os.File, error) {
	if len(n.handles) > 0 {
		return os.OpenFile(fmt.Sprintf("/proc/self/fd/%d", n.handles[0].fd), unix.O_PATH, 0)
	}
	path := n.backingOf("")
	if inodeAt(path) != n.inode() {
		return nil, syscall.ESTALE // see Getattr
	}
	return os.OpenFile(path, unix.O_PATH|unix.O_NOFOLLOW, 0)
}

// query answers a request for attributes with a call on the backing file.
func (n *node) query(call func(path string) (int, error)) (uint32, syscall.Errno) {
	n.disk.mu.Lock()
	defer n.disk.mu.Unlock()
	f, err := n.pin()
	if err != nil {
		return 0, fs.ToErrno(err)
	}
	defer f.Close()
	size, err := call(procPath(f))
	return uint32(max(size, 0)), fs.ToErrno(err)
}

func (n *node) Getxattr(_ context.Context, name string, into []byte) (uint32, syscall.Errno) {
	if !strings.HasPrefix(name, userSpace) { // the kernel asks for security.capability before a write
		return 0, syscall.EOPNOTSUPP
	}
	size, errno := n.query(func(path string) (int, error) { return unix.Getxattr(path, name, into) })
	if errno == fs.OK {
		n.disk.Files.read(n.inode())
	}
	return size, errno
}

func (n *node) Listxattr(_ context.Context, into []byte) (uint32, syscall.Errno) {
	all := make([]byte, maxXattr)
	size, errno := n.query(func(path string) (int, error) { return unix.Listxattr(path, all) })
	var names []byte
	for name := range strings.SplitAfterSeq(string(all[:size]), "\x00") {
		if strings.HasPrefix(name, userSpace) {
			names = append(names, name...)
		}
	}
	if len(names) > len(into) {
		errno = syscall.ERANGE
	}
	copy(into, names)
	return uint32(len(names)), errno
}

func (n *node) Setxattr(ctx context.Context, name string, value []byte, flags uint32) syscall.Errno {
	errno := n.changeXattr(ctx, name, func(path string) error { return unix.Setxattr(path, name, value, int(flags)) })
	if errno == fs.OK {
		n.disk.Files.wrote(n.inode(), len(name)+len(value), func() string { return n.Path(n.Root()) })
	}
	space, _, _ := strings.Cut(name, ".")
	return n.disk.noteUnsupported(fmt.Sprintf("setxattr in the namespace %q", space), errno)
}

func (n *node) Removexattr(ctx context.Context, name string) syscall.Errno {
	return n.changeXattr(ctx, name, func(path string) error { return unix.Removexattr(path, name) })
}

// changeXattr changes an attribute by calling do, and adds the change to the journal of names.
func (n *node) changeXattr(ctx context.Context, name string, do func(path string) error) syscall.Errno {
	if !strings.HasPrefix(name, userSpace) {
		return syscall.EOPNOTSUPP
	}
	d := n.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	if errno := d.awaitThaw(ctx); errno != fs.OK {
		return errno
	}
	if errno := n.admitLocked(harness.DiskWrite, "", harness.NoOffset); errno != fs.OK {
		return errno
	}
	d.ageIfDue()
	f, err := n.pin()
	if err != nil {
		return fs.ToErrno(err)
	}
	old, err := readXattrs(f)
	if err == nil {
		err = do(procPath(f))
	}
	if err != nil {
		f.Close()
		return fs.ToErrno(err)
	}
	change := &xattrChange{file: f, name: name, old: old[name]}
	d.names.Add(sinceOrigin(), nameChange{xattr: change, ino: n.inode(), seen: []string{n.self().Path()}})
	return fs.OK
}
