package experiment

import (
	"bytes"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// A panicWatch finds the first panic that Go's HTTP server has recovered from, and prefers a runtime error. The process
// then lives on, and the client sees only a closed connection.
type panicWatch struct {
	first string
	next  func(node int, at int64, line []byte) // another observer, or nil
}

// see is a function for [harness.LogWatch.Observed].
func (w *panicWatch) see(node int, at int64, line []byte) {
	const longest = 200
	if start := bytes.Index(line, []byte("http: panic serving")); start >= 0 && !IsRuntimeError(w.first) {
		if text := textfmt.Clip(string(line[start:]), longest); w.first == "" || IsRuntimeError(text) {
			w.first = text
		}
	}

	if w.next != nil {
		w.next(node, at, line)
	}
}

// IsRuntimeError reports whether the log line of a recovered panic shows a mistake such as a nil dereference. A handler
// may raise any other panic on purpose, for example after a disk error.
func IsRuntimeError(recovered string) bool {
	_, message, _ := strings.Cut(strings.TrimPrefix(recovered, "http: "), ": ")
	return harness.Unintended([]byte("panic: " + message))
}
