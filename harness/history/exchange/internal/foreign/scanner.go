package foreign

import (
	"errors"
	"fmt"
	"io"
	"slices"
)

const (
	maxDepth   = 64        // of nested forms
	maxItems   = 1 << 20   // data in one form
	windowSize = 128 << 10 // bytes; it grows for a form that is longer
)

var errCutOff = errors.New("unexpected end of file")

// cutOff turns the end of the input into an error where it must not end.
func cutOff(err error) error {
	if err == io.EOF {
		return errCutOff
	}
	return err
}

// scanner is the state that the parsers of EDN, JSON and tables share. They parse a window of
// the input as if it were all of it, and [scanner.parse] repeats an attempt that reached the
// window's end. Parsing an event of numbers and keywords allocates nothing.
type scanner struct {
	from  io.Reader
	end   error // why nothing follows the window; nil if something may
	buf   []byte
	pos   int
	line  int  // of pos, from 1
	short bool // this attempt has reached the end of the window

	stack []Datum // the collections that are open, each followed by its items so far
	items int     // data of this form so far
	text  []byte  // a string with its escapes resolved
	words [1 << 10]string
}

func newScanner(r io.Reader) *scanner { return &scanner{from: r, line: 1} }

// load makes a text the whole input.
func (s *scanner) load(text []byte, line int) {
	s.buf, s.pos, s.line, s.end, s.items, s.stack = text, 0, line, io.EOF, 0, s.stack[:0]
}

// parse calls attempt until the window is large enough for it. An attempt must change nothing
// but the scanner.
func (s *scanner) parse(attempt func() error) error {
	for {
		pos, line := s.pos, s.line
		s.short, s.items, s.stack = false, 0, s.stack[:0]
		err := attempt()
		switch {
		case !s.short || s.end == io.EOF:
			return err
		case s.end != nil:
			return s.end
		}
		s.pos, s.line = pos, line
		if err := s.fill(); err != nil {
			return err
		}
	}
}

// fill drops what has been parsed from the window, and reads until it is full.
func (s *scanner) fill() error {
	rest := s.buf[s.pos:]
	if len(rest) >= MaxLine {
		return fmt.Errorf("one event is longer than %d MiB", MaxLine>>20)
	}
	if len(rest) == cap(s.buf) {
		s.buf = make([]byte, max(windowSize, 2*len(rest)))
	}
	s.buf = s.buf[:cap(s.buf)]
	filled := copy(s.buf, rest)
	for filled < len(s.buf) && s.end == nil {
		var n int
		n, s.end = s.from.Read(s.buf[filled:])
		filled += n
	}
	s.buf, s.pos = s.buf[:filled], 0
	return nil
}

// at returns the byte at an offset from the position, and false at the end of the input.
func (s *scanner) at(offset int) (byte, bool) {
	if i := s.pos + offset; i < len(s.buf) {
		return s.buf[i], true
	}
	s.short = true
	return 0, false
}

// stops are the bytes that end a run of bytes of one sort. Line ends and control characters
// end every run.
type stops [256]bool

func stopAt(stop func(c byte) bool) *stops {
	var s stops
	for i := range s {
		c := byte(i)
		s[i] = c == '\n' || badControl(c) || stop(c)
	}
	return &s
}

// run consumes the bytes up to a stop or the end of the input.
func (s *scanner) run(stop *stops) []byte {
	rest := s.buf[s.pos:]
	for i, c := range rest {
		if stop[c] {
			s.pos += i
			return rest[:i]
		}
	}
	s.pos, s.short = len(s.buf), true
	return rest
}

// word returns bytes as a string. Short ones, which tend to recur, are allocated once.
func (s *scanner) word(b []byte) string {
	if len(b) > 16 {
		return string(b)
	}
	hash := uint(0)
	for _, c := range b {
		hash = hash*31 + uint(c)
	}
	w := &s.words[hash%uint(len(s.words))]
	if *w != string(b) {
		*w = string(b)
	}
	return *w
}

// push adds a datum to the stack. The pointer is valid until the next push.
func (s *scanner) push(kind Kind) *Datum {
	s.items++
	s.stack = append(s.stack, Datum{})
	d := &s.stack[len(s.stack)-1]
	d.Kind, d.Line = kind, s.line
	return d
}

// within returns an error if a datum at this depth would exceed the bounds of a form.
func (s *scanner) within(depth int) error {
	if depth > maxDepth || s.items >= maxItems {
		return exceeded(depth)
	}
	return nil
}

func exceeded(depth int) error {
	if depth > maxDepth {
		return fmt.Errorf("more than %d nested forms", maxDepth)
	}
	return fmt.Errorf("one form has more than %d elements", maxItems)
}

// close moves what is above a collection on the stack into it. The items of the outermost
// collection stay in the stack's memory, so they are valid until the next form is parsed.
func (s *scanner) close(at int) {
	if items := s.stack[at+1:]; at == 0 {
		s.stack[at].Items = slices.Clip(items)
	} else if len(items) > 0 {
		s.stack[at].Items = append(make([]Datum, 0, len(items)), items...)
	}
	s.stack = s.stack[:at+1]
}

func noText(c byte) error { return fmt.Errorf("byte %#02x is not text", c) }
