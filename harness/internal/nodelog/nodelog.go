// Package nodelog keeps the end of a simulated node's log, stamped with virtual time.
package nodelog

import (
	"bytes"
	"fmt"
	"io"

	"github.com/assay-chaos/assay/internal/domain/logline"
)

const (
	// Limit is how many bytes a log keeps.
	Limit = 1 << 20
	// CrashLimit is how many bytes of a log are reported with a crash.
	CrashLimit = 4 << 10
)

// A Log is the output of all processes of one node. The zero value is empty.
type Log struct {
	// Watch, if not nil, receives all output of the node's processes, also what the log later drops.
	Watch func(now int64, output []byte)

	buf     []byte
	dropped int // bytes

	follower io.Writer // may be nil
	followed int       // Len when the follower was last written to
}

// Stamp appends a virtual time, given in nanoseconds, to b as seconds.
func Stamp(b []byte, at int64) []byte { return logline.AppendTime(b, at) }

// Follow writes the log to w: what it has now, and then all that is added. Errors are ignored.
func (l *Log) Follow(w io.Writer) {
	_, _ = w.Write(l.Bytes())
	l.follower, l.followed = w, l.Len()
}

// Printf adds an entry and a newline. Only the first line of the entry is stamped.
func (l *Log) Printf(now int64, format string, args ...any) {
	l.buf = append(Stamp(l.buf, now), ' ')
	from := len(l.buf)
	l.buf = append(fmt.Appendf(l.buf, format, args...), '\n')
	l.watch(now, l.buf[from:])
	l.trim()
}

// Write adds raw output. Each line is stamped with the time of its first byte.
func (l *Log) Write(now int64, b []byte) {
	l.watch(now, b)
	l.add(now, b)
}

func (l *Log) watch(now int64, b []byte) {
	if l.Watch != nil {
		l.Watch(now, b)
	}
}

func (l *Log) add(now int64, b []byte) {
	for line := range bytes.Lines(b) {
		if !l.midLine() {
			l.buf = append(Stamp(l.buf, now), ' ')
		}
		l.buf = append(l.buf, line...)
	}
	l.trim()
}

// Line ends an unfinished line, then writes text and a newline. The text is the world's, so Watch
// does not receive it.
func (l *Log) Line(now int64, text string) {
	if l.midLine() {
		l.Write(now, []byte{'\n'})
	}
	l.add(now, []byte(text+"\n"))
}

func (l *Log) midLine() bool { return len(l.buf) > 0 && l.buf[len(l.buf)-1] != '\n' }

// trim passes new bytes to the follower, and enforces Limit. It drops half of the log at a time, so
// that the cost per line stays constant.
func (l *Log) trim() {
	if l.follower != nil {
		_, _ = l.follower.Write(l.Since(l.followed))
		l.followed = l.Len()
	}
	if len(l.buf) > Limit {
		keep := l.Tail(Limit / 2)
		l.dropped += len(l.buf) - len(keep)
		l.buf = append(l.buf[:0], keep...)
	}
}

// Tail returns at most the last n bytes, without a partial first line if another line follows.
// The result is valid until the next write.
func (l *Log) Tail(n int) []byte {
	if len(l.buf) <= n {
		return l.buf
	}
	b := l.buf[len(l.buf)-n:]
	return b[bytes.IndexByte(b, '\n')+1:]
}

// Len returns how many bytes were ever added.
func (l *Log) Len() int { return l.dropped + len(l.buf) }

// Since returns what remains of the bytes added since Len returned n. The result is valid until
// the next write.
func (l *Log) Since(n int) []byte { return l.buf[max(0, n-l.dropped):] }

// Bytes returns a copy of the log, preceded by a note if bytes were dropped.
func (l *Log) Bytes() []byte {
	var b []byte
	if l.dropped > 0 {
		b = logline.AppendDropped(b, l.dropped)
	}
	return append(b, l.buf...)
}
