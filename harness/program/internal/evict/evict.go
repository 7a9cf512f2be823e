// Package evict limits the size of the directory in which all processes of a user cache their programs.
//
// The unit of eviction is an entry: the files and directories whose names are equal up to the first dot. A program and
// the files derived from it are therefore one entry, and its last use is the latest modification of any of them.
//
// A process holds a shared lock for each program that it uses. Entries without a lock file, such as the directory of a
// running build or the programs of earlier releases, are assumed to be in use for an hour.
package evict

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assay-chaos/assay/internal/base/filelock"
)

const (
	maxEntries = 500
	maxBytes   = 2 << 30
	assumedUse = time.Hour

	// guardFile is locked during Pin and Trim, so that no process pins an entry that is being removed.
	guardFile = "guard"
	pinSuffix = ".pin"
)

// pins maps files to the locks of this process, which the garbage collector would otherwise release.
var pins sync.Map

// Pin protects the entry of a file from eviction until this process exits. The file need not exist yet.
func Pin(file string) error {
	guard, err := filelock.Lock(filepath.Join(filepath.Dir(file), guardFile))
	if err != nil {
		return err
	}
	defer guard.Close()
	lock, err := filelock.Share(file + pinSuffix)
	if err != nil {
		return err
	}
	if _, pinned := pins.LoadOrStore(file, lock); pinned {
		return lock.Close()
	}
	return nil
}

// Trim removes the least recently used entries until dir is within its limits, or all remaining entries are in use.
func Trim(dir string) error { return trim(dir, maxEntries, maxBytes) }

func trim(dir string, entryLimit int, byteLimit int64) error {
	guard, err := filelock.Lock(filepath.Join(dir, guardFile))
	if err != nil {
		return err
	}
	defer guard.Close()
	entries, err := list(dir)
	if err != nil {
		return err
	}
	count, size := len(entries), int64(0)
	for _, e := range entries {
		size += e.size
	}
	for _, e := range entries {
		if count <= entryLimit && size <= byteLimit {
			break
		}
		if e.inUse() {
			continue
		}
		for _, path := range e.paths {
			err = errors.Join(err, os.RemoveAll(path))
		}
		count--
		size -= e.size
	}
	return err
}

type entry struct {
	paths []string
	pin   string // the lock file, or ""
	size  int64
	used  time.Time
}

// list returns the entries of dir, the least recently used first.
func list(dir string) ([]*entry, error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	entries := map[string]*entry{}
	for _, f := range files {
		// A link is small, and its age does not show whether a build is using it.
		if f.Name() == guardFile || f.Type()&fs.ModeSymlink != 0 {
			continue
		}
		key, _, _ := strings.Cut(strings.TrimPrefix(f.Name(), "."), ".")
		if entries[key] == nil {
			entries[key] = &entry{}
		}
		entries[key].add(filepath.Join(dir, f.Name()))
	}
	return slices.SortedFunc(maps.Values(entries), func(a, b *entry) int { return a.used.Compare(b.used) }), nil
}

func (e *entry) add(path string) {
	e.paths = append(e.paths, path)
	if strings.HasSuffix(path, pinSuffix) {
		e.pin = path
	}
	_ = filepath.Walk(path, func(_ string, info fs.FileInfo, err error) error {
		if err != nil {
			return nil // A running build removes its temporary files.
		}
		e.size += info.Size()
		if info.ModTime().After(e.used) {
			e.used = info.ModTime()
		}
		return nil
	})
}

func (e *entry) inUse() bool {
	if e.pin == "" {
		return time.Since(e.used) < assumedUse
	}
	lock, err := filelock.Try(e.pin)
	if err != nil {
		return true
	}
	lock.Close()
	return false
}
