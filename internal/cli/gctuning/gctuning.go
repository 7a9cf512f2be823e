// Package gctuning tunes the collector for programs that make many short runs. Such a program
// keeps a few megabytes and drops as many with each run, so by default it collects several times
// a run, and gives pages back to the kernel that it needs again at once.
package gctuning

import (
	"os"
	"runtime"
)

// room is how much more garbage may lie about.
const room = 64 << 20

// LetWait makes collections rare until end is called. It does nothing if GOGC or GOMEMLIMIT
// say what the user wants.
//
// It holds a block that is never touched: that takes no memory, but the collector counts it as
// live. So the heap grows by a fixed amount, where a greater GOGC would multiply that of a large run.
func LetWait() (end func()) {
	if os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != "" {
		return func() {}
	}
	ballast := make([]byte, room)
	preferHugePages(2 * room)
	return func() { runtime.KeepAlive(ballast) }
}
