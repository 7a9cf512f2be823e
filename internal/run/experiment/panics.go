package experiment

import (
	"bytes"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// A panicWatch finds the first panic that Go's HTTP server has recovered from. The process then lives on, and the
// client sees only a closed connection.
type panicWatch struct {
	first string
	next  func(node int, at int64, line []byte) // another observer, or nil
}

// see is a function for [harness.LogWatch.Observed].
func (w *panicWatch) see(node int, at int64, line []byte) {
	const longest = 200
	if start := bytes.Index(line, []byte("http: panic serving")); start >= 0 && w.first == "" {
		w.first = textfmt.Clip(string(line[start:]), longest)
	}

	if w.next != nil {
		w.next(node, at, line)
	}
}
