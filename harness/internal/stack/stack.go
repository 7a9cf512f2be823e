// Package stack reads stack traces: that of a panic, and those of goroutines that block a simulation.
package stack

import (
	"fmt"
	"runtime"
	"strings"
)

// Callers returns the stack of a panic, up to the enclosing function named guard. Call it from the deferred function
// that recovers. Unlike debug.Stack, it omits addresses and goroutine IDs, which differ between runs. Each line begins
// with a newline.
func Callers() string {
	pc := make([]uintptr, 64)
	frames := runtime.CallersFrames(pc[:runtime.Callers(2, pc)])
	var b strings.Builder
	for panicked := false; ; {
		f, more := frames.Next()
		if !more || panicked && strings.HasSuffix(f.Function, ".guard") {
			return b.String()
		}
		panicked = panicked || f.Function == "runtime.gopanic"
		if !panicked || strings.HasPrefix(f.Function, "runtime.") {
			continue
		}
		file := f.File[strings.LastIndexByte(f.File, '/')+1:]
		fmt.Fprintf(&b, "\n\t%s (%s:%d)", f.Function, file, f.Line)
	}
}
