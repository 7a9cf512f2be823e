// Package logline defines the format of a timed node log. A line begins with a stamp, which is a
// time in seconds with nine decimals, and a space:
//
//	12.000345678 the text of the line
//
// A line without a stamp continues the line before it. Stamps never decrease within a log.
package logline

import (
	"bytes"
	"math"
	"strconv"
)

const (
	second   = 1e9
	decimals = 9
	// MaxStamp is the greatest length of a stamp with its space.
	MaxStamp = 10 + 1 + decimals + 1
)

// AppendTime appends a time in nanoseconds, which must not be negative, as seconds.
func AppendTime(b []byte, at int64) []byte {
	b = strconv.AppendInt(b, at/second, 10)
	point := len(b)
	b = strconv.AppendInt(b, second+at%second, 10) // the leading 1 keeps the zeros
	b[point] = '.'
	return b
}

// Cut splits a line into its time and its text. It returns the whole line if there is no stamp.
func Cut(line []byte) (at int64, text []byte, ok bool) {
	point := bytes.IndexByte(line[:min(len(line), MaxStamp-decimals-1)], '.')
	end := point + 1 + decimals
	if point < 1 || end >= len(line) || line[end] != ' ' {
		return 0, line, false
	}
	var n uint64 // 19 digits fit
	for i, c := range line[:end] {
		if i == point {
			continue
		}
		if c < '0' || c > '9' {
			return 0, line, false
		}
		n = n*10 + uint64(c-'0')
	}
	if n > math.MaxInt64 {
		return 0, line, false
	}
	return int64(n), line[end+1:], true
}

// Strip returns a copy of a log without its stamps.
func Strip(log []byte) []byte {
	var b []byte
	for line := range bytes.Lines(log) {
		_, text, _ := Cut(line)
		b = append(b, text...)
	}
	return b
}

// A Stamper stamps output that arrives in pieces. The zero value is at the start of a line.
type Stamper struct {
	last    int64
	midLine bool
}

// Append appends output to b. Each line gets the time of its first byte, or the previous stamp if
// that is later.
func (s *Stamper) Append(b []byte, at int64, output []byte) []byte {
	s.last = max(s.last, at)
	for line := range bytes.Lines(output) {
		if !s.midLine {
			b = append(AppendTime(b, s.last), ' ')
		}
		b = append(b, line...)
		s.midLine = line[len(line)-1] != '\n'
	}
	return b
}

// EndLine appends a newline to b if the last line is unfinished.
func (s *Stamper) EndLine(b []byte) []byte {
	if !s.midLine {
		return b
	}
	s.midLine = false
	return append(b, '\n')
}

// Shift returns a copy of a log in which every line is stamped, with delta added to the times. A
// line without a stamp gets the previous one, and no time is negative.
func Shift(log []byte, delta int64) []byte {
	var s Stamper
	b := make([]byte, 0, len(log))
	for line := range bytes.Lines(log) {
		at, text, ok := Cut(line)
		if ok {
			at += delta
		}
		b = s.Append(b, at, text)
	}
	return b
}

// Rewrite applies f to the text of a log, without the stamps. The result of f must have the same
// number of lines.
func Rewrite(log []byte, f func(text []byte) []byte) []byte {
	rest := f(Strip(log))
	b := make([]byte, 0, len(log))
	for line := range bytes.Lines(log) {
		_, text, _ := Cut(line)
		end := bytes.IndexByte(rest, '\n') + 1
		if end == 0 {
			end = len(rest)
		}
		b = append(append(b, line[:len(line)-len(text)]...), rest[:end]...)
		rest = rest[end:]
	}
	return b
}

// AppendDropped appends the line that begins a log whose first n bytes were discarded.
func AppendDropped(b []byte, n int) []byte {
	return append(strconv.AppendInt(append(b, '('), int64(n), 10), droppedSuffix...)
}

const droppedSuffix = " earlier bytes dropped)\n"

// CutDropped returns the number in the line that [AppendDropped] wrote, and the length of that line.
// Both are 0 if the log does not begin with one.
func CutDropped(log []byte) (n, length int) {
	head, _, found := bytes.Cut(log, []byte(droppedSuffix))
	digits, opened := bytes.CutPrefix(head, []byte("("))
	n, err := strconv.Atoi(string(digits))
	if !found || !opened || err != nil || n <= 0 {
		return 0, 0
	}
	return n, len(head) + len(droppedSuffix)
}
