package rootfs

import (
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// RemoveUnused removes the entries of a cache directory that were last modified longer ago than age.
// What fails is tried again with the next call.
func RemoveUnused(cache string, age time.Duration) {
	entries, _ := os.ReadDir(cache)
	for _, e := range entries {
		// Half an entry must not stay under its key.
		old := filepath.Join(cache, "old-"+e.Name())
		if info, err := e.Info(); err == nil && time.Since(info.ModTime()) > age && os.Rename(filepath.Join(cache, e.Name()), old) == nil {
			_ = RemoveAll(old)
		}
	}
}

// RemoveAll is like [os.RemoveAll], but also removes the content of read-only directories.
func RemoveAll(dir string) error {
	if os.RemoveAll(dir) == nil {
		return nil
	}
	_ = filepath.WalkDir(dir, func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() {
			_ = os.Chmod(name, 0o700) // the removal reports what matters
		}
		return nil
	})
	return os.RemoveAll(dir)
}
