package images

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/internal/rootfs"
)

// modeBits are the parts of a mode that an image keeps.
const modeBits = fs.ModeDir | fs.ModePerm | fs.ModeSticky | fs.ModeSetuid | fs.ModeSetgid

func fromDir(ctx context.Context, dir string) (docker.Image, error) {
	files, err := readDir(ctx, dir, func(name string, _ bool) (bool, error) {
		if name == "proc" || name == "sys" || name == "dev" { // they may be mounted, as for a chroot
			return false, fs.SkipDir
		}
		return true, nil
	})
	if err == nil && len(files) == 0 {
		err = errors.New("it is empty")
	}
	return docker.Image{Files: files}, err
}

// readDir lists the files below a directory for which keep, given the relative path, returns true.
// Keep may return [fs.SkipDir]. Links are not followed.
func readDir(ctx context.Context, dir string, keep func(name string, isDir bool) (bool, error)) (files []docker.File, err error) {
	if dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	if dir, err = filepath.EvalSymlinks(dir); err != nil {
		return nil, err
	}
	inodes := map[any]string{}
	err = filepath.WalkDir(dir, func(source string, entry fs.DirEntry, err error) error {
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		if source == dir {
			if !entry.IsDir() {
				return errors.New("it is not a directory")
			}
			return nil
		}
		name, _ := filepath.Rel(dir, source) // both are absolute
		name = filepath.ToSlash(name)
		if ok, err := keep(name, entry.IsDir()); !ok {
			if err == fs.SkipDir && !entry.IsDir() {
				return nil
			}
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		f, ok, err := describe(source, info)
		if !ok {
			return err
		}
		if f.Path = "/" + name; f.UID == os.Getuid() && f.UID != 0 {
			f.UID, f.GID = 0, 0
		}
		if inode := rootfs.Inode(info); inode != nil && f.Source != "" {
			inodes[inode] = cmp.Or(inodes[inode], source)
			f.Source, f.HardLink = inodes[inode], true
		}
		files = append(files, f)
		return nil
	})
	return files, err
}

// describe returns a local file as a file of an image, at the same path. It returns false for
// devices, sockets and pipes.
func describe(source string, info fs.FileInfo) (f docker.File, ok bool, err error) {
	f = docker.File{Path: source, Mode: info.Mode() & modeBits, ExactMode: true}
	f.UID, f.GID = rootfs.Owner(info)
	if filepath.Separator != '/' { // Windows has no execute permission
		f.Mode = f.Mode&fs.ModeDir | 0o755
	}
	switch info.Mode().Type() {
	case 0:
		f.Source = source
	case fs.ModeSymlink:
		f.Link, err = os.Readlink(source)
		f.Link = filepath.ToSlash(f.Link)
	case fs.ModeDir:
	default:
		return f, false, nil
	}
	return f, err == nil, err
}
