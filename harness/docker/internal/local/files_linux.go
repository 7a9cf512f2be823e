package local

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness/docker/internal/local/enter"
	"github.com/assay-chaos/assay/internal/util/usercache"
)

// imageAge is how long an image must have been unused to be removed when another is unpacked.
const imageAge = 3 * 24 * time.Hour

// Unpack returns the directory of an image in the user's cache. The key stands for its content;
// the tar archive is asked for only if the key is new.
func Unpack(key string, archive func() ([]byte, error)) (string, error) {
	cache, err := usercache.Dir()
	if err != nil {
		return "", err
	}
	cache = filepath.Join(cache, "images")
	dir := filepath.Join(cache, key)
	use := func() error { return os.Chtimes(dir, time.Time{}, time.Now()) }
	if use() == nil {
		return dir, nil
	}
	content, err := archive()
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(cache, 0o755); err != nil {
		return "", err
	}
	removeOldImages(cache)
	fresh, err := os.MkdirTemp(cache, "new-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(fresh)
	if err := extract(content, fresh); err != nil {
		return "", err
	}
	if err := os.Rename(fresh, dir); err != nil && use() != nil { // another run may have been faster
		return "", err
	}
	return dir, nil
}

// removeOldImages keeps the cache small. What fails is tried again with the next image.
func removeOldImages(cache string) {
	entries, _ := os.ReadDir(cache)
	for _, e := range entries {
		// Half an image must not stay under its key.
		old := filepath.Join(cache, "old-"+e.Name())
		if info, err := e.Info(); err == nil && time.Since(info.ModTime()) > imageAge && os.Rename(filepath.Join(cache, e.Name()), old) == nil {
			_ = os.RemoveAll(old)
		}
	}
}

// extract writes a tar archive into a directory.
func extract(archive []byte, dir string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	for r := tar.NewReader(bytes.NewReader(archive)); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if err := extractFile(root, h, r); err != nil {
			return err
		}
	}
}

func extractFile(root *os.Root, h *tar.Header, content io.Reader) error {
	name, mode := filepath.Clean(h.Name), h.FileInfo().Mode()
	switch h.Typeflag {
	case tar.TypeSymlink:
		return root.Symlink(h.Linkname, name)
	case tar.TypeDir:
		return errors.Join(root.MkdirAll(name, 0o755), root.Chmod(name, mode))
	}
	// A child that inherited the descriptor would keep the file from being executed (ETXTBSY).
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	f, err := root.Create(name)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, content)
	return errors.Join(err, f.Chmod(mode), f.Close())
}

func (s *supervisor) volume(name string) string { return filepath.Join(s.dir, volumesDir, name) }

func (s *supervisor) createVolume(name string, shared bool) (string, error) {
	if !shared {
		return s.volume(name), os.MkdirAll(s.volume(name), 0o755)
	}
	dir := filepath.Join(s.dir, memoryDir, volumesDir, name)
	return dir, errors.Join(
		enter.MountAll(enter.Mount{Type: "tmpfs", Target: dir}, enter.Mount{Target: dir, Flags: unix.MS_SHARED}),
		os.MkdirAll(s.volume(""), 0o755), os.Symlink(dir, s.volume(name)))
}

// layer is the directory of what a container has changed of its image.
func (c *container) layer() string { return filepath.Join(c.super.dir, memoryDir, c.name) }

// mountRoot makes the container's file system, which lasts over its restarts.
func (c *container) mountRoot() error {
	lower, upper, work := filepath.Join(c.layer(), "lower"), filepath.Join(c.layer(), "upper"), filepath.Join(c.layer(), "work")
	if err := errors.Join(os.MkdirAll(upper, 0o755), os.Mkdir(work, 0o755), os.Symlink(c.spec.Image, lower)); err != nil {
		return err
	}
	c.spec.Root = filepath.Join(c.layer(), "root")
	options := fmt.Sprintf("userxattr,lowerdir=%s,upperdir=%s,workdir=%s", lower, upper, work)
	if err := enter.MountAll(enter.Mount{Type: "overlay", Target: c.spec.Root, Options: options}); err != nil {
		return fmt.Errorf("%w (this needs the overlay file system of Linux 5.11 or later)", err)
	}
	if err := extract(c.spec.Files, c.spec.Root); err != nil {
		return err
	}
	for i, b := range c.spec.Binds {
		if filepath.IsAbs(b.Source) {
			continue
		}
		volume, err := c.super.createVolume(b.Source, false)
		if err == nil {
			err = fill(volume, filepath.Join(c.spec.Root, b.Target))
		}
		if err != nil {
			return fmt.Errorf("volume %s: %w", b.Source, err)
		}
		c.spec.Binds[i].Source = volume
	}
	return nil
}

// fill copies a directory, if there is one, into a volume, if that is empty.
func fill(volume, from string) error {
	if entries, err := os.ReadDir(volume); err != nil || len(entries) > 0 {
		return err
	}
	info, err := os.Stat(from)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	if err := errors.Join(w.AddFS(os.DirFS(from)), w.Close(), os.Chmod(volume, info.Mode())); err != nil {
		return err
	}
	return extract(archive.Bytes(), volume)
}
