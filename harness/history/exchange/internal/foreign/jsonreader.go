package foreign

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// jsonReader reads JSON, and the NaN and Infinity that Python writes into it.
//
// It is our own because encoding/json reports no lines, replaces invalid bytes so that
// different strings become equal, and allocates for every token.
type jsonReader struct{ *scanner }

// jsonSource reads objects one after another, as JSON lines have them, or an array of them.
type jsonSource struct {
	j     jsonReader
	log   ednReader // of the messages of a log
	begun bool
	array bool
	first bool // no element of the array has been read
}

func (s *jsonSource) Line() int { return s.j.line }

func (s *jsonSource) Next() (Datum, error) {
	if !s.begun {
		s.begun, s.first = true, true
		if err := s.j.parse(s.begin); err != nil {
			return Datum{}, err
		}
	}
	for {
		if err := s.j.parse(s.event); err != nil {
			return Datum{}, err
		}
		s.first = false
		d := &s.j.stack[0]
		if !isLogRecord(d) {
			return *d, nil
		}
		// In what Jepsen logs as JSON the event is the message.
		if text := []byte(d.Get("message").Text + "\n"); logEventAt(text) == 0 {
			if s.log.scanner == nil {
				s.log.scanner = new(scanner)
			}
			return s.log.logEvent(text, d.Line)
		}
	}
}

func isLogRecord(d *Datum) bool {
	for i := 0; d.Kind == KindMap && i < len(d.Items); i += 2 {
		if d.Items[i].Text == "logger_name" {
			return d.Items[i+1].Kind == KindText
		}
	}
	return false
}

func (s *jsonSource) begin() error {
	c, err := s.j.space()
	if s.array = c == '['; s.array {
		s.j.pos++
	}
	return err
}

func (s *jsonSource) event() error {
	c, err := s.j.space()
	switch {
	case err == io.EOF && s.array:
		return fmt.Errorf("%w: the array is not closed", errCutOff)
	case err != nil:
		return err
	case s.array && c == ']':
		s.j.pos++
		if _, err = s.j.space(); err == nil {
			err = errors.New("unexpected data after the end of the array")
		}
		return err
	case s.array && !s.first:
		err = s.j.expect(',')
	}
	if err == nil {
		err = s.j.value(0)
	}
	if err == io.EOF {
		return fmt.Errorf("%w inside a JSON object", errCutOff)
	}
	return err
}

// space skips white space, and returns the byte after it.
func (j jsonReader) space() (byte, error) {
	for ; j.pos < len(j.buf); j.pos++ {
		switch c := j.buf[j.pos]; {
		case c > ' ':
			return c, nil
		case c == '\n':
			j.line++
		case badControl(c):
			return 0, noText(c)
		}
	}
	j.short = true
	return 0, io.EOF
}

func (j jsonReader) expect(want byte) error {
	c, err := j.space()
	if err != nil {
		return err
	} else if c != want {
		return j.unexpected(fmt.Sprintf("%q", want))
	}
	j.pos++
	return nil
}

func (j jsonReader) unexpected(want string) error {
	j.at(utf8.UTFMax)
	r, _ := utf8.DecodeRune(j.buf[j.pos:])
	return fmt.Errorf("invalid JSON: expected %s, found %q", want, r)
}

var endOfLiteral = stopAt(func(c byte) bool { return delimiter(c) || c == ':' })

// value pushes the next value; io.EOF if the input ends before it does.
func (j jsonReader) value(depth int) error {
	c, err := j.space()
	if err == nil {
		err = j.within(depth)
	}
	switch {
	case err != nil:
		return err
	case c == '"':
		return j.quoted()
	case c == '[':
		return j.collection(KindList, ']', depth)
	case c == '{':
		return j.collection(KindMap, '}', depth)
	case endOfLiteral[c]:
		return j.unexpected("a value")
	}
	tok := j.run(endOfLiteral)
	switch d := j.push(KindNil); {
	case d.setSmallInt(tok), string(tok) == "null":
	case string(tok) == "true" || string(tok) == "false":
		d.Kind, d.Text = KindBool, j.word(tok)
	case isJSONNumber(tok) && d.setNumber(string(tok)), d.setSpecial(string(tok)):
	case j.pos == len(j.buf):
		return io.EOF
	default:
		return fmt.Errorf("invalid JSON: %q is not a value", Short(string(tok)))
	}
	return nil
}

// isJSONNumber reports whether a token begins as a number does, without a leading zero.
func isJSONNumber(tok []byte) bool {
	if len(tok) > 1 && tok[0] == '-' {
		tok = tok[1:]
	}
	last := len(tok) - 1
	return last >= 0 && tok[0]-'0' <= 9 && tok[last]-'0' <= 9 && (tok[0] != '0' || last == 0 || tok[1]-'0' > 9)
}

func (j jsonReader) collection(kind Kind, end byte, depth int) error {
	at := len(j.stack)
	j.push(kind)
	j.pos++
	for {
		c, err := j.space()
		if err == nil && c == end {
			j.pos++
			j.close(at)
			return nil
		}
		if err == nil && len(j.stack) > at+1 {
			err = j.expect(',')
		}
		if err == nil && kind == KindMap {
			err = j.name()
		}
		if err == nil {
			err = j.value(depth + 1)
		}
		if err != nil {
			return err
		}
	}
}

// name pushes the name of a member, and skips its colon.
func (j jsonReader) name() error {
	c, err := j.space()
	if err != nil {
		return err
	} else if c != '"' {
		return j.unexpected("a name in double quotes")
	}
	if err := j.quoted(); err != nil {
		return err
	}
	return j.expect(':')
}

// quoted pushes a string. Invalid bytes or half of a surrogate pair make it [KindGarbled].
func (j jsonReader) quoted() error {
	d := j.push(KindText)
	j.pos++
	text := j.run(endOfText)
	if c, _ := j.at(0); c != '"' {
		j.text = append(j.text[:0], text...)
		if err := j.escapes(); err != nil {
			return err
		}
		text = j.text
	}
	j.pos++
	if d.Text = j.word(text); !utf8.Valid(text) {
		d.Kind = KindGarbled
	}
	return nil
}

// escapes reads on to the quote that closes a string.
func (j jsonReader) escapes() error {
	for {
		c, ok := j.at(0)
		next, more := j.at(1)
		switch plain, simple := unescaped(next); {
		case c == '"':
			return nil
		case !ok || !more:
			return io.EOF
		case c == '\n':
			return errors.New("invalid JSON: the line ends inside a string")
		case c != '\\':
			return noText(c)
		case simple:
			j.text, j.pos = append(j.text, plain), j.pos+2
		case next == '/':
			j.text, j.pos = append(j.text, next), j.pos+2
		case next != 'u':
			j.pos++
			return j.unexpected("an escape after the backslash")
		default:
			j.pos++
			r, err := j.codePoint()
			if err != nil {
				return err
			}
			j.text = appendCodePoint(j.text, r)
		}
		j.text = append(j.text, j.run(endOfText)...)
	}
}

// appendCodePoint encodes half of a surrogate pair as if it were a character. That is not UTF-8,
// but keeps different strings apart.
func appendCodePoint(text []byte, r rune) []byte {
	if utf16.IsSurrogate(r) {
		return append(text, 0xed, 0x80|byte(r>>6)&0x3f, 0x80|byte(r)&0x3f)
	}
	return utf8.AppendRune(text, r)
}

// hasHalfPair reports whether appendCodePoint has put half of a surrogate pair into a text.
func hasHalfPair(text string) bool {
	for _, rest := range strings.Split(text, "\xed")[1:] {
		if len(rest) > 1 && rest[0]&0xe0 == 0xa0 && !utf8.RuneStart(rest[1]) {
			return true
		}
	}
	return false
}
