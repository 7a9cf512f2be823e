//go:build !wasip1

package subjectfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/assay-chaos/assay/internal/base/rangecheck"
)

// originFile is beside the copy of a subject file in a run directory. It names the directory of the
// original, as the user named it and as an absolute path. What is too large to copy, such as an
// archive or the sources of a server, is looked for there.
const originFile = "assay-origin.txt"

// hiddenOriginFile is the name that earlier releases used. The artifacts of CI jobs omit hidden files.
const hiddenOriginFile = ".origin"

// maxCopy is the size of the largest file that a run directory keeps a copy of.
const maxCopy = 1 << 20

// folder is the directory of a subject file. It records the files that are read from it.
type folder struct {
	// dirs are the absolute directories in which a relative path is tried: the file's own, and for a
	// copy those of the original.
	dirs   []string
	origin []byte
	files  map[string][]byte // by relative name
}

func newFolder(path string, text []byte) (*folder, error) {
	dir, err := filepath.Abs(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	f := &folder{dirs: []string{dir}, files: map[string][]byte{filepath.Base(path): text}}
	f.origin, err = os.ReadFile(filepath.Join(dir, originFile))
	if errors.Is(err, fs.ErrNotExist) {
		f.origin, err = os.ReadFile(filepath.Join(dir, hiddenOriginFile))
	}
	if errors.Is(err, fs.ErrNotExist) {
		f.origin = []byte(dir + "\n" + filepath.Dir(path) + "\n")
		return f, nil
	}
	for line := range strings.Lines(string(f.origin)) {
		if original, err := filepath.Abs(strings.TrimRight(line, "\r\n")); err == nil {
			f.dirs = append(f.dirs, original)
		}
	}
	return f, err
}

// isCopy reports whether the folder is the one that a run directory keeps.
func (f *folder) isCopy() bool { return len(f.dirs) > 1 }

// locate returns the absolute path of a file or directory that the subject file names.
func (f *folder) locate(name string) (string, error) {
	dirs := f.dirs
	switch clean := filepath.Clean(name); {
	case filepath.IsAbs(name):
		dirs = []string{""}
	case f.isCopy() && (clean == "." || !filepath.IsLocal(clean)):
		dirs = dirs[1:] // these exist beside a copy too, but mean something else
	}
	for _, dir := range dirs {
		if _, err := os.Stat(filepath.Join(dir, name)); !errors.Is(err, fs.ErrNotExist) {
			return filepath.Join(dir, name), err
		}
	}
	return "", fmt.Errorf("%s does not exist (a relative path starts at the directory of the subject file)",
		filepath.Join(dirs[0], name))
}

// read returns the content of a file, and records it.
func (f *folder) read(path string) ([]byte, error) {
	data, err := os.ReadFile(path)
	if err == nil {
		f.record(path, data)
	}
	return data, err
}

// record makes the run directory keep a copy of a file, if it is small and in the folder.
func (f *folder) record(path string, data []byte) {
	name, err := filepath.Rel(f.dirs[0], path)
	if err == nil && filepath.IsLocal(name) && len(data) <= maxCopy {
		f.files[filepath.ToSlash(name)] = data
	}
}

// readNamed locates, reads and records a file of at most maxSize.
func (f *folder) readNamed(name string) ([]byte, error) {
	path, err := f.locate(name)
	if err != nil {
		return nil, missingFile{err}
	}
	data, err := rangecheck.ReadFile(path, maxSize)
	if err == nil {
		f.record(path, data)
	}
	return data, err
}

// missingFile is an error that matches [fs.ErrNotExist], so that a search continues in the next directory.
type missingFile struct{ error }

func (missingFile) Unwrap() error { return fs.ErrNotExist }

// includeCommand records the files that a client's command names, such as its script, and returns
// the directory in which to run it.
func (f *folder) includeCommand(argv []string) (dir string) {
	dir = f.dirs[0]
	for _, word := range argv {
		if path, err := f.locate(word); err == nil && !filepath.IsAbs(word) {
			_, _ = f.read(path) // a directory is not copied
			for _, d := range f.dirs[1:] {
				if path == filepath.Join(d, word) {
					dir = d
				}
			}
		}
	}
	return dir
}

// copies returns the files for a run directory.
func (f *folder) copies() map[string][]byte {
	f.files[originFile] = f.origin
	return f.files
}
