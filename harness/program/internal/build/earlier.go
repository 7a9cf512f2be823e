package build

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness/program/internal/evict"
	"github.com/assay-chaos/assay/internal/base/filehash"
)

// ErrNotCached means that the cache no longer has a program that was built earlier.
var ErrNotCached = errors.New("it is not in this machine's cache")

// verified maps hashes to files that this process has checked. Every run asks for its programs.
var verified sync.Map

// Cached returns the file of a program that was built earlier, after verifying its content.
func Cached(hash string) (file string, err error) {
	if file, ok := verified.Load(hash); ok {
		return file.(string), nil
	}
	dir, err := CacheDir()
	if err != nil {
		return "", err
	}
	if !IsHash(hash) {
		return "", fmt.Errorf("%q is not the hash of a program", hash)
	}
	file = cache{dir}.program(hash)
	if err := evict.Pin(file); err != nil {
		return "", err
	}
	if got, err := filehash.SHA256(file); err != nil || got != hash {
		return "", fmt.Errorf("the program %.12s: %w", hash, ErrNotCached)
	}
	verified.Store(hash, file)
	now := time.Now()
	return file, os.Chtimes(file, now, now) // marks it as recently used
}

// IsHash reports whether text is a SHA-256 hash in hexadecimal, and so is safe as a file name.
func IsHash(text string) bool {
	sum, err := hex.DecodeString(text)
	return err == nil && len(sum) == sha256.Size
}
