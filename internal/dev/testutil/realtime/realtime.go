// Package realtime configures test binaries whose tests run in real time.
package realtime

import (
	"flag"
	"runtime"
	"strconv"
)

// Overlap raises the default of go test -parallel to at least four. Tests of containers mostly
// wait, so one test per core leaves a small machine idle. Call it from TestMain, before m.Run.
func Overlap() {
	if err := flag.Set("test.parallel", strconv.Itoa(max(4, runtime.GOMAXPROCS(0)))); err != nil {
		panic(err)
	}
}
