package machine

import (
	"bytes"
	"fmt"
	"regexp"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// logLimit is how much of a machine's log is kept, in bytes, and exitLog how much of it
// is told of a program that has ended.
const (
	logLimit = 1 << 20
	exitLog  = 4 << 10
)

// log keeps the end of what a machine's programs have printed.
type log struct {
	buf []byte
	cut int // bytes dropped
}

// write adds what a program has printed. Each line gets the time at which it began.
func (l *log) write(now int64, b []byte) {
	for len(b) > 0 {
		if n := len(l.buf); n == 0 || l.buf[n-1] == '\n' {
			l.buf = fmt.Appendf(l.buf, "%d.%09d ", now/int64(time.Second), now%int64(time.Second))
		}
		n := len(b)
		if i := bytes.IndexByte(b, '\n'); i >= 0 {
			n = i + 1
		}
		l.buf, b = append(l.buf, b[:n]...), b[n:]
	}
	if len(l.buf) <= logLimit {
		return
	}
	// Half at a time, so that the cost of a line stays small.
	n := len(l.buf) - logLimit/2
	if i := bytes.IndexByte(l.buf[n:], '\n'); i >= 0 {
		n += i + 1
	}
	l.cut += n
	l.buf = append(l.buf[:0], l.buf[n:]...)
}

// line adds a line of the machine's own, on a line of its own.
func (l *log) line(now int64, text string) {
	if n := len(l.buf); n > 0 && l.buf[n-1] != '\n' {
		l.buf = append(l.buf, '\n')
	}
	l.write(now, []byte(text+"\n"))
}

// len is how many bytes there ever were.
func (l *log) len() int { return l.cut + len(l.buf) }

// since returns what is left of the log behind its first n bytes.
func (l *log) since(n int) []byte { return l.buf[max(0, n-l.cut):] }

// stamps are the times at the beginning of lines.
var stamps = regexp.MustCompile(`(?m)^\d+\.\d{9} `)

// ending returns what tells most of a program's end, behind the first n bytes and as it was
// printed: the last lines, or those around its [harness.LastWords], which many stacks may follow.
func (l *log) ending(n int) []byte {
	b := stamps.ReplaceAll(l.since(n), nil)
	if at, _ := harness.LastWords(string(b)); at >= 0 {
		b = b[:min(len(b), at+exitLog*3/4)]
	}
	if len(b) > exitLog {
		b = b[len(b)-exitLog:]
		b = b[bytes.IndexByte(b[:exitLog/4], '\n')+1:]
	}
	return bytes.Clone(b)
}

func (l *log) bytes() []byte {
	var b []byte
	if l.cut > 0 {
		b = fmt.Appendf(b, "(%d earlier bytes dropped)\n", l.cut)
	}
	return append(b, l.buf...)
}
