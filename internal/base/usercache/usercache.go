// Package usercache locates the directory in which assay caches what it has built.
package usercache

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
)

// Dir returns the cache directory, which it creates. That is "assay" in the user's cache directory.
// A user who has none, or cannot create it, gets a private directory in [os.TempDir].
func Dir() (string, error) {
	dir, err := os.UserCacheDir()
	if err == nil {
		dir = filepath.Join(dir, "assay")
		if err = os.MkdirAll(dir, 0o755); err == nil {
			return dir, nil
		}
	}
	dir = filepath.Join(os.TempDir(), "assay-cache-"+strconv.Itoa(os.Geteuid()))
	if tempErr := makePrivate(dir); tempErr != nil {
		return "", fmt.Errorf("no cache directory: %w; %w; set HOME or XDG_CACHE_HOME", err, tempErr)
	}
	return dir, nil
}

// makePrivate creates a directory, or checks that nobody else controls the existing one: its name
// is predictable, and programs in it are executed.
func makePrivate(dir string) error {
	if err := os.Mkdir(dir, 0o700); !errors.Is(err, fs.ErrExist) {
		return err
	}
	info, err := os.Lstat(dir)
	if err == nil && !(info.IsDir() && isPrivate(info)) {
		err = fmt.Errorf("%s is not a private directory of this user", dir)
	}
	return err
}
