// Package filelock has advisory file locks, which the operating system releases when their process dies.
// On a platform or file system without locks, every attempt succeeds.
package filelock

import (
	"io"
	"os"
)

type mode int

const (
	shared mode = iota
	exclusive
	probe // exclusive, without waiting
)

// Lock creates a file if necessary, and waits for an exclusive lock on it.
func Lock(path string) (io.Closer, error) { return open(path, exclusive) }

// Share is like [Lock], but several processes can hold the lock.
func Share(path string) (io.Closer, error) { return open(path, shared) }

func open(path string, m mode) (io.Closer, error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o666)
	if err != nil {
		return nil, err
	}
	lock(f, m)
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
