// Package gctuning tunes the garbage collector for programs that make many short runs. Their live heap is a few
// megabytes, and each run allocates as much again. By default they would collect several times per run, and
// release pages that they need again at once.
package gctuning

import (
	"os"
	"runtime"
)

// room is the additional garbage that may accumulate.
const room = 64 << 20

// LetWait makes collections rare until end is called. It does nothing if GOGC or GOMEMLIMIT is set.
//
// It allocates a ballast that is never touched, so it uses no memory but counts as live. The heap then grows by
// a fixed amount, whereas a higher GOGC would multiply the heap of a large run.
func LetWait() (end func()) {
	if os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != "" {
		return func() {}
	}
	ballast := make([]byte, room)
	preferHugePages(2 * room)
	return func() { runtime.KeepAlive(ballast) }
}
