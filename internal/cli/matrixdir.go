package cli

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"

	"github.com/assay-chaos/assay/internal/base/filelock"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/results"
)

// unusedMatrixDir returns the first of dir, dir-2 and so on that has no page of an earlier matrix.
func unusedMatrixDir(dir string) string {
	unused := dir
	for i := 2; ; i++ {
		if _, err := os.Stat(filepath.Join(unused, "matrix.html")); err != nil {
			return unused
		}
		unused = dir + "-" + strconv.Itoa(i)
	}
}

// claimMatrixDir marks the directory of a running matrix. If another matrix is running there, it returns a
// new directory inside, so that neither replaces the other's files. release removes the marker, and the new
// directories that are still empty.
func claimMatrixDir(dir string) (own string, release func(), err error) {
	created := missingDirs(dir)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", nil, err
	}
	unmark, err := campaign.MatrixMarker.Claim(dir)
	if errors.Is(err, filelock.ErrHeld) {
		inner, err := results.Create(dir, "concurrent")
		if err != nil {
			return "", nil, err
		}
		return claimMatrixDir(inner.Path())
	}
	if err != nil {
		return "", nil, err
	}
	return dir, func() {
		unmark()
		for _, path := range created {
			_ = os.Remove(path) // it fails unless the directory is empty
		}
	}, nil
}

// missingDirs returns a directory and its parents, as far as they do not exist.
func missingDirs(dir string) []string {
	_, err := os.Stat(dir)
	parent := filepath.Dir(dir)
	if !errors.Is(err, fs.ErrNotExist) || parent == dir {
		return nil
	}
	return append([]string{dir}, missingDirs(parent)...)
}
