// Package testcache keeps go test from reusing a result. Its cache tracks only the test binary, variables and the
// files of the test's module, so it would miss an edited server in another module, a new image or an upgraded package.
package testcache

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"sync"
)

var (
	mu      sync.Mutex
	warning sync.Once
)

// Disable prevents the caching of this process's result. It does nothing outside go test.
//
// It replaces the file in which package testing lists the test's inputs with an empty one. The go command caches no
// result without that list, and offers no other way to opt out.
func Disable() {
	log := flag.Lookup("test.testlogfile")
	if log == nil || log.Value.String() == "" {
		return
	}

	mu.Lock()
	defer mu.Unlock()
	err := os.Remove(log.Value.String())
	if err == nil {
		err = os.WriteFile(log.Value.String(), nil, 0o600)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // In TestMain, the file does not exist yet.
		warning.Do(func() {
			fmt.Printf("assay: go test may reuse this result after the store has changed, so use -count=1: %v\n", err)
		})
	}
}
