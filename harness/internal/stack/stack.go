// Package stack formats the stack trace of a panic.
package stack

import (
	"fmt"
	"runtime"
	"strings"
)

// Callers returns the calls that led to a panic, up to the function named guard under which
// it happened, for the deferred function that recovers. It is debug.Stack without what
// differs from one run to the next: addresses, and the numbers of goroutines. Each line
// begins with its line break.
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
