// Package stray finds persistent data that a node wrote outside its data directories, where no power
// fault reaches it.
//
// The node's calls on these files are not observed, so a file is classified by its name, its
// modification time and its first bytes. A file that is not recognized as harmless counts as data.
package stray

import (
	"archive/tar"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/internal/rootfs"
)

// A Search selects the files of one node. Paths are as the node sees them.
type Search struct {
	// Covered are directories that need no search, and Ignored are patterns of further paths.
	Covered, Ignored []string
	// Since is when the load began.
	Since time.Time
	// Started and Running enclose the start-up of the node's latest process.
	Started, Running time.Time
}

// system are the paths that the kernel or the container runtime provides.
var system = []string{"/dev", "/proc", "/sys", "/etc/hosts", "/etc/hostname", "/etc/resolv.conf"}

// Skips reports whether a path and everything below it is excluded.
func (s Search) Skips(name string) bool {
	if rootfs.Within(name, s.Covered...) || rootfs.Within(name, system...) {
		return true
	}
	for name = path.Join("/", name); ; name = path.Dir(name) {
		ignored := slices.ContainsFunc(s.Ignored, func(pattern string) bool {
			matches, _ := path.Match(path.Clean(pattern), name) // the patterns were validated
			return matches
		})
		if ignored || name == "/" {
			return ignored
		}
	}
}

// InDir returns the data files at a local path, which the node sees at target. It skips files that
// vanish meanwhile.
func (s Search) InDir(source, target string) (found []string, err error) {
	if source, err = filepath.EvalSymlinks(source); err != nil {
		return nil, err
	}
	err = filepath.Walk(source, func(local string, info fs.FileInfo, err error) error {
		name := path.Join(target, filepath.ToSlash(local[len(source):]))
		switch {
		case info != nil && info.IsDir() && s.Skips(name):
			return filepath.SkipDir
		case err != nil || !s.considers(name, info):
			return unlessGone(err)
		}
		f, err := os.Open(local)
		if err != nil {
			return unlessGone(err)
		}
		defer f.Close()
		found, err = s.appendData(found, name, info, f)
		return err
	})
	return found, err
}

func unlessGone(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// InArchive returns the data files in a tar archive whose names are relative to dir.
func (s Search) InArchive(r io.Reader, dir string) (found []string, err error) {
	for archive := tar.NewReader(r); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return found, nil
		} else if err != nil {
			return found, err
		}
		if name, info := path.Join(dir, header.Name), header.FileInfo(); s.considers(name, info) {
			if found, err = s.appendData(found, name, info, archive); err != nil {
				return found, err
			}
		}
	}
}

func (s Search) considers(name string, info fs.FileInfo) bool {
	return info.Mode().IsRegular() && info.Size() > 0 && info.ModTime().After(s.Since) && !s.Skips(name)
}

// appendData appends the name of a file if it holds data.
func (s Search) appendData(found []string, name string, info fs.FileInfo, content io.Reader) ([]string, error) {
	head, err := io.ReadAll(io.LimitReader(content, headSize))
	// Archives have whole seconds, and an engine may note a start late.
	atStart := info.ModTime().After(s.Started.Add(-2*time.Second)) && info.ModTime().Before(s.Running)
	if err == nil && holdsData(name, head, atStart) {
		found = append(found, name)
	}
	return found, err
}
