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
	probe          // exclusive, without waiting
)

// Lock creates a file if necessary, and waits for an exclusive lock on it.
func Lock(path string) (io.Closer, error) { return open(path, exclusive) }

// ErrHeld means that another process has the lock.
var ErrHeld = errors.New("the file is locked")

// Try is like [Lock], but returns [ErrHeld] instead of waiting.
func Try(path string) (io.Closer, error) { return open(path, probe) }

func open(path string, m mode) (io.Closer, error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o666)
	if err != nil {
		return nil, err
	}
	if busy := lock(f, m); busy {
		f.Close()
		return nil, ErrHeld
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
