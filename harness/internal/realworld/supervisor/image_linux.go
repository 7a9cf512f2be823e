package supervisor

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/assay-chaos/assay/harness/internal/rootfs"
	"github.com/assay-chaos/assay/internal/base/usercache"
)

// imageAge is how long an image must have been unused to be removed when another is unpacked.
const imageAge = 3 * 24 * time.Hour

// Unpack returns the directory of an image in the user's cache. The key stands for its content.
// Only if the key is new, archive is called to pass a tar archive to extract. The paths in omit are
// left out.
func Unpack(key string, archive func(extract func(io.Reader) error) error, omit ...string) (string, error) {
	cache, err := usercache.Dir()
	if err != nil {
		return "", err
	}
	cache = filepath.Join(cache, "images")
	dir := filepath.Join(cache, key)
	if !privileged() {
		dir += "-unprivileged" // this copy may lack the files' owners, which root needs, as under sudo -E
	}
	use := func() error { return os.Chtimes(dir, time.Time{}, time.Now()) }
	if use() == nil {
		return dir, nil
	}
	if err := os.MkdirAll(cache, 0o755); err != nil {
		return "", err
	}
	rootfs.RemoveUnused(cache, imageAge)
	fresh, err := os.MkdirTemp(cache, "new-") // its mode keeps other users from set-user-ID programs
	if err != nil {
		return "", err
	}
	defer rootfs.RemoveAll(fresh)
	if err := archive(func(r io.Reader) error { return extract(r, fresh, omit...) }); err != nil {
		return "", err
	}
	if err := os.Rename(fresh, dir); err != nil && use() != nil { // another run may have been faster
		return "", err
	}
	return dir, nil
}

// extract writes a tar archive into a root file system, whose links it follows without leaving it.
// Devices and pipes are omitted.
func extract(archive io.Reader, dir string, omit ...string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	var dirs []*tar.Header
	for r := tar.NewReader(archive); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return err
		}
		resolve := rootfs.ResolveParent
		if h.Typeflag == tar.TypeDir {
			resolve = rootfs.Resolve
		}
		name, err := resolve(h.Name, rootfs.Links(dir))
		if err != nil {
			return err
		}
		if name == "/" || slices.Contains(omit, name) {
			continue
		}
		if h.Name = name[1:]; h.Typeflag == tar.TypeDir {
			dirs = append(dirs, h)
		}
		if err := extractFile(root, h, r); err != nil {
			return fmt.Errorf("file %q: %w", name, err)
		}
	}
	// Last and children first, because a directory's mode may forbid writing to it.
	slices.SortStableFunc(dirs, func(a, b *tar.Header) int { return len(b.Name) - len(a.Name) })
	for _, h := range dirs {
		if err := setAttributes(root, h); err != nil {
			return err
		}
	}
	return nil
}

func extractFile(root *os.Root, h *tar.Header, content io.Reader) error {
	if err := makeDirs(root, path.Dir(h.Name)); err != nil {
		return err
	}
	if h.Typeflag == tar.TypeDir {
		return makeDirs(root, h.Name)
	}
	if info, err := root.Lstat(h.Name); err == nil && info.IsDir() {
		return errors.New("the image has a directory there")
	} else if err == nil {
		if err := root.Remove(h.Name); err != nil {
			return err
		}
	}
	var err error
	switch h.Typeflag {
	case tar.TypeSymlink:
		err = root.Symlink(h.Linkname, h.Name)
	case tar.TypeLink:
		return root.Link(path.Join("/", h.Linkname)[1:], h.Name)
	case tar.TypeReg:
		if err = writeFile(root, h.Name, content); err == nil {
			err = root.Chtimes(h.Name, time.Time{}, h.ModTime) // Python validates its bytecode by this time
		}
	default:
		return nil
	}
	if err != nil {
		return err
	}
	return setAttributes(root, h)
}

// makeDirs makes a directory and its parents, whatever the umask is.
func makeDirs(root *os.Root, name string) error {
	if info, err := root.Lstat(name); err == nil && info.IsDir() {
		return nil
	}
	if parent := path.Dir(name); parent != name {
		if err := makeDirs(root, parent); err != nil {
			return err
		}
	}
	if err := root.Mkdir(name, 0o755); err != nil {
		return err
	}
	return root.Chmod(name, 0o755)
}

func writeFile(root *os.Root, name string, content io.Reader) error {
	// A child that inherited the descriptor would keep the file from being executed (ETXTBSY).
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	f, err := root.Create(name)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, content)
	return errors.Join(err, f.Close())
}

// setAttributes sets the owner first, because that clears the set-user-ID bit.
func setAttributes(root *os.Root, h *tar.Header) error {
	if err := ignoreForeignOwner(root.Lchown(h.Name, h.Uid, h.Gid)); err != nil || h.Typeflag == tar.TypeSymlink {
		return err
	}
	return root.Chmod(h.Name, h.FileInfo().Mode())
}

// ignoreForeignOwner drops the error of a chown by an unprivileged user. That user's namespace has
// no other user, so all files are root's there.
func ignoreForeignOwner(err error) error {
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EINVAL) {
		return nil
	}
	return err
}

// fill copies a directory of a root file system, if there is one, into a volume, if that is empty.
func fill(volume, root, dir string) error {
	if entries, err := os.ReadDir(volume); err != nil || len(entries) > 0 {
		return err
	}
	from, err := rootfs.Join(root, dir)
	if err != nil {
		return err
	}
	info, err := os.Stat(from)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	uid, gid := rootfs.Owner(info)
	if err := errors.Join(ignoreForeignOwner(os.Chown(volume, uid, gid)), os.Chmod(volume, info.Mode())); err != nil {
		return err
	}
	r, w := io.Pipe()
	defer r.Close()
	go func() {
		archive := tar.NewWriter(w)
		if err := archive.AddFS(os.DirFS(from)); err != nil {
			w.CloseWithError(err)
			return
		}
		w.CloseWithError(archive.Close())
	}()
	return extract(r, volume)
}
