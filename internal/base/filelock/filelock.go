// Package filelock has advisory file locks, which the operating system releases when their process dies.
// On a platform or file system without locks, every attempt succeeds.
package filelock

import (
	"errors"
	"io"
	"os"
)

type mode int

const (
	exclusive mode = iota
	try            // exclusive, without waiting
	probe          // shared, without waiting; NFS allows no other lock on a read-only descriptor
)

// Lock creates a file if necessary, and waits for an exclusive lock on it.
func Lock(path string) (io.Closer, error) { return open(path, exclusive) }

// ErrHeld means that another process has the lock.
var ErrHeld = errors.New("the file is locked")

// Try is like [Lock], but returns [ErrHeld] instead of waiting.
func Try(path string) (io.Closer, error) { return open(path, try) }

// Share is like [Try], but several processes can share the lock. It excludes [Lock] and [Try], and [Held] ignores it.
func Share(path string) (io.Closer, error) { return open(path, probe) }

func open(path string, m mode) (io.Closer, error) {
	f, err := openFile(path)
	if err != nil {
		return nil, err
	}
	if busy := lock(f, m); busy {
		f.Close()
		return nil, ErrHeld
	}
	return f, nil
}

// openFile opens a file for writing, which an exclusive lock on NFS needs. A file that another account has left
// may only be readable, which is enough on a local file system.
func openFile(path string) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o666)
	if !errors.Is(err, os.ErrPermission) {
		return f, err
	}
	f, readErr := os.Open(path)
	if readErr != nil {
		return nil, err
	}
	return f, nil
}

// Held reports whether a file is locked.
func Held(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	return lock(f, probe)
}
