package supervisor

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness/internal/realworld/stray"
	"github.com/assay-chaos/assay/harness/internal/realworld/supervisor/enter"
)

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

// layer returns the directory of the container's writable layer.
func (c *container) layer() string { return filepath.Join(c.super.dir, memoryDir, c.name) }

// mountRoot makes the container's file system, which lasts over its restarts.
func (c *container) mountRoot() error {
	lower, upper, work := filepath.Join(c.layer(), "lower"), filepath.Join(c.layer(), "upper"), filepath.Join(c.layer(),
		"work")
	if err := errors.Join(os.MkdirAll(upper, 0o755), os.Mkdir(work, 0o755), os.Symlink(c.spec.Image, lower)); err != nil {
		return err
	}
	c.spec.Root = filepath.Join(c.layer(), "root")
	options := fmt.Sprintf("userxattr,lowerdir=%s,upperdir=%s,workdir=%s", lower, upper, work)
	if err := enter.MountAll(enter.Mount{Type: "overlay", Target: c.spec.Root, Options: options}); err != nil {
		return fmt.Errorf("%w (this needs the overlay file system of Linux 5.11 or later)", err)
	}
	for _, name := range []string{"proc", "dev", "sys"} { // a link there would redirect a mount
		if _, err := os.Readlink(filepath.Join(c.spec.Root, name)); err == nil {
			return fmt.Errorf("/%s is a symbolic link in the image: remove it", name)
		}
	}
	if err := extract(bytes.NewReader(c.spec.Files), c.spec.Root); err != nil {
		return err
	}
	for i, b := range c.spec.Binds {
		if filepath.IsAbs(b.Source) {
			continue
		}
		volume, err := c.super.createVolume(b.Source, false)
		if err == nil {
			err = fill(volume, c.spec.Root, b.Target)
		}
		if err != nil {
			return fmt.Errorf("volume %s: %w", b.Source, err)
		}
		c.spec.Binds[i].Source = volume
	}
	return nil
}

// FindData searches a container's writable layer and its writable binds.
func (r *Runtime) FindData(ctx context.Context, name string, s stray.Search) ([]string, error) {
	a, err := r.call(ctx, request{Op: opFindData, Name: name, Search: &s})
	return a.Files, err
}

func (c *container) findData(s stray.Search) (found []string, err error) {
	for _, b := range append([]enter.Bind{{Source: filepath.Join(c.layer(), "upper"), Target: "/"}}, c.spec.Binds...) {
		if b.ReadOnly || s.Skips(b.Target) {
			continue
		}
		files, err := s.InDir(b.Source, b.Target)
		if err != nil {
			return nil, err
		}
		found = append(found, files...)
	}
	return found, nil
}
