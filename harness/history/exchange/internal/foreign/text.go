package foreign

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"unicode/utf8"
)

// MaxLine bounds a line of a text format, and one form of an EDN or a JSON file, so
// that hostile input cannot take the machine's memory.
const MaxLine = 16 << 20 // bytes

// bom is the byte order mark that some editors put before UTF-8.
const bom = "\xef\xbb\xbf"

func skipBOM(r *bufio.Reader) {
	if p, err := r.Peek(len(bom)); err == nil && string(p) == bom {
		r.Discard(len(bom))
	}
}

// checkText returns an error and its line if b is not UTF-8 text. It accepts a truncated last character, because b may
// be a prefix.
func checkText(b []byte, line int) (int, error) {
	for i := 0; i < len(b); {
		c := b[i]
		switch {
		case c == '\n':
			line++
			i++
		case badControl(c):
			return line, noText(c)
		case c < utf8.RuneSelf:
			i++
		case !utf8.FullRune(b[i:]):
			return line, nil
		default:
			r, n := utf8.DecodeRune(b[i:])
			if r == utf8.RuneError && n <= 1 {
				return line, fmt.Errorf("byte %#02x is not valid UTF-8", c)
			}
			i += n
		}
	}
	return line, nil
}

func badControl(c byte) bool {
	return c < ' ' && c != '\t' && c != '\n' && c != '\r' && c != '\f'
}

// lines reads lines of a bounded length.
type lines struct {
	r    *bufio.Reader
	line int // of the text given last
	buf  []byte
}

// next returns the next line without its end, which is valid until the next call,
// and whether it had an end. The error is io.EOF after the last line.
func (l *lines) next() (text []byte, ended bool, err error) {
	l.line++
	l.buf = l.buf[:0]
	for {
		part, err := l.r.ReadSlice('\n')
		l.buf = append(l.buf, part...)
		switch {
		case len(l.buf) > MaxLine:
			return nil, false, fmt.Errorf("the line is longer than %d MiB", MaxLine>>20)
		case err == bufio.ErrBufferFull:
			continue
		case err == io.EOF && len(l.buf) == 0:
			l.line = max(1, l.line-1)
			return nil, false, io.EOF
		case err != nil && err != io.EOF:
			return nil, false, err
		}
		text = bytes.TrimSuffix(l.buf, []byte("\n"))
		return bytes.TrimSuffix(text, []byte("\r")), err == nil, nil
	}
}
