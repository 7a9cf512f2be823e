package foreign

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// ednReader reads EDN (github.com/edn-format/edn) one form at a time.
//
// It is our own because the input is hostile and messages must name lines:
// olympos.io/encoding/edn gives no positions for values, and recurses and
// buffers without bound, so that a megabyte of brackets ends the process.
type ednReader struct{ *scanner }

var (
	endOfLine  = stopAt(func(byte) bool { return false })
	endOfToken = stopAt(delimiter)
	endOfText  = stopAt(func(c byte) bool { return c == '"' || c == '\\' })
)

func isSpace(c byte) bool {
	return c == ' ' || c == '\n' || c == '\t' || c == '\r' || c == '\f' || c == ','
}

func delimiter(c byte) bool {
	return isSpace(c) || strings.IndexByte(`()[]{}";`, c) >= 0
}

// ednSource reads EDN: a list or a vector of maps, or maps one after another.
type ednSource struct {
	e       ednReader
	begun   bool
	closing byte // 0 for bare maps
	opened  int  // line
}

func (s *ednSource) Line() int { return s.e.line }

func (s *ednSource) Next() (Datum, error) {
	if !s.begun {
		s.begun = true
		if err := s.e.parse(s.begin); err != nil {
			return Datum{}, err
		}
	}
	if err := s.e.parse(s.event); err != nil {
		return Datum{}, err
	}
	return s.e.stack[0], nil
}

func (s *ednSource) begin() error {
	c, err := s.e.space(0)
	if c == '[' || c == '(' {
		s.opened, s.closing = s.e.line, closing(c)
		s.e.pos++
	}
	return err
}

func (s *ednSource) event() error {
	c, err := s.e.space(0)
	switch {
	case err == io.EOF && s.closing != 0:
		return fmt.Errorf("%w: the list of line %d is not closed", errCutOff, s.opened)
	case err != nil:
		return err
	case s.closing == 0 || c != s.closing:
		return cutOff(s.e.formAt(c, 0))
	}
	s.e.pos++
	if _, err := s.e.space(0); err != nil {
		return err
	}
	return fmt.Errorf("unexpected data after the end of the list that opens on line %d", s.opened)
}

func closing(open byte) byte {
	switch open {
	case '[':
		return ']'
	case '(':
		return ')'
	}
	return '}'
}

// space skips white space, commas, comments and discarded forms, and returns the byte after them.
func (e ednReader) space(depth int) (byte, error) {
	for e.pos < len(e.buf) {
		switch c := e.buf[e.pos]; c {
		case '\n':
			e.line++
			e.pos++
		case ' ', ',', '\t', '\r', '\f':
			e.pos++
		case ';':
			e.run(endOfLine)
		case '#':
			if next, _ := e.at(1); next != '_' {
				return c, nil
			}
			e.pos += 2
			kept := len(e.stack)
			if err := e.form(depth + 1); err != nil {
				return 0, cutOff(err)
			}
			e.stack = e.stack[:kept]
		default:
			if c < ' ' {
				return 0, noText(c)
			}
			return c, nil
		}
	}
	e.short = true
	return 0, io.EOF
}

// form pushes the next form; io.EOF if there is none.
func (e ednReader) form(depth int) error {
	if err := e.within(depth); err != nil {
		return err
	}
	c, err := e.space(depth)
	if err != nil {
		return err
	}
	return e.formAt(c, depth)
}

// formAt pushes the form that begins with c, the byte at the position.
func (e ednReader) formAt(c byte, depth int) error {
	if err := e.within(depth); err != nil {
		return err
	}
	switch c {
	case '"':
		return e.quoted()
	case '[', '(':
		return e.collection(KindList, c, depth)
	case '{':
		return e.collection(KindMap, c, depth)
	case ']', ')', '}':
		return fmt.Errorf("unmatched %q", c)
	case '#':
		e.pos++
		return e.tagged(depth)
	case '\\':
		return e.character()
	}
	return e.atom(e.run(endOfToken))
}

// collection reads up to the bracket that closes the one at the position.
func (e ednReader) collection(kind Kind, open byte, depth int) error {
	at, line, end := len(e.stack), e.line, closing(open)
	e.push(kind)
	e.pos++
	for {
		c, err := e.space(depth + 1)
		if err == nil && c == end {
			break
		}
		if err == nil {
			err = e.formAt(c, depth+1)
		}
		if err == io.EOF {
			return fmt.Errorf("%w: the %q of line %d is not closed", errCutOff, open, line)
		} else if err != nil {
			return err
		}
	}
	e.pos++
	e.close(at)
	if kind == KindMap && len(e.stack[at].Items)%2 == 1 {
		return fmt.Errorf("the map that opens on line %d has a key without a value", line)
	}
	return nil
}

// tagged reads what follows a #: a set, or a tag and its form. What Clojure prints of things
// that cannot be read back is skipped.
func (e ednReader) tagged(depth int) error {
	c, ok := e.at(0)
	switch {
	case !ok:
		return errCutOff
	case c == '{':
		return e.collection(KindSet, c, depth)
	case c == '"' || c == '(': // #"a regular expression", #(a function)
		if err := e.formAt(c, depth+1); err != nil {
			return err
		}
		e.stack = e.stack[:len(e.stack)-1]
		e.push(KindOther).Text = "#"
		return nil
	case c == '<':
		e.push(KindOther).Text = "#<…>"
		return e.unreadable()
	case endOfToken[c]:
		return errors.New("# is not followed by a tag or a form")
	}
	tag := e.word(e.run(endOfToken))
	if c == '#' || c == '\'' { // ##Inf, #'a.var
		if d := e.push(KindOther); !d.setSpecial(tag[1:]) {
			d.Text = "#" + tag
		}
		return nil
	}
	if err := e.form(depth + 1); err != nil {
		return cutOff(err)
	}
	if depth > 0 { // the tag of an event is the name of a record type
		e.stack[len(e.stack)-1].applyTag(tag)
	}
	return nil
}

// applyTag makes a tag part of the datum's identity, unless it only says how to read the datum.
func (d *Datum) applyTag(tag string) {
	switch lower := strings.ToLower(tag); {
	case strings.HasSuffix(lower, "tuple") || strings.HasSuffix(lower, "mapentry"):
		d.Tuple = true
	case tag[0] == ':' && d.Kind == KindMap: // #:a{:b 1} is {:a/b 1}
		for i := 0; i < len(d.Items); i += 2 {
			if key := &d.Items[i]; key.Kind == KindKeyword && !strings.Contains(key.Text, "/") {
				key.Text = tag[1:] + "/" + key.Text
			}
		}
	case d.Collection():
		d.Text = strings.TrimSpace(tag + " " + d.tag())
	case tag != "inst" && tag != "uuid" && d.Kind != KindOther && d.Kind != KindGarbled:
		*d = Datum{Kind: KindSymbol, Line: d.Line, Text: "#" + tag + " " + d.Canonical()}
	}
}

// unreadable skips #<Error java.lang.Error: gone>, which older versions of
// Clojure print. There is no rule for what stands inside, except that these nest.
func (e ednReader) unreadable() error {
	open := 0
	for before := byte('#'); ; {
		c, ok := e.at(0)
		if !ok {
			return errCutOff
		}
		e.pos++
		switch next, more := e.at(0); {
		case badControl(c):
			return noText(c)
		case c == '\n':
			e.line++
		case c == '<' && before == '#':
			open++
		case c == '>' && before != '-' && (!more || delimiter(next) || next == '>'):
			if open--; open == 0 {
				return nil
			}
		}
		before = c
	}
}

var namedCharacters = map[string]string{"newline": "\n", "return": "\r", "space": " ", "tab": "\t", "formfeed": "\f", "backspace": "\b"}

// character reads \a, \newline or \u0041 as a string of one character.
func (e ednReader) character() error {
	c, ok := e.at(1)
	if !ok {
		return errCutOff
	} else if badControl(c) {
		return noText(c)
	}
	start, d := e.pos+1, e.push(KindText)
	if c == '\n' {
		e.line++
	}
	e.pos += 2
	e.run(endOfToken)
	name := string(e.buf[start:e.pos])
	code, err := strconv.ParseUint(name[1:], 16, 16)
	switch {
	case !utf8.ValidString(name):
		return errNoUTF8
	case utf8.RuneCountInString(name) == 1:
		d.Text = name
	case namedCharacters[name] != "":
		d.Text = namedCharacters[name]
	case c == 'u' && len(name) == 5 && err == nil && utf8.ValidRune(rune(code)):
		d.Text = string(rune(code))
	default:
		d.Kind, d.Text = KindOther, `\`+name
	}
	return nil
}

var (
	errNoUTF8 = errors.New("a token is not valid UTF-8")
	symbol    = regexp.MustCompile(`^(?:[-+.]?[\pL*!_?$%&=<>/][\pL\pN*!_?$%&=<>/:#'.+-]*|[-+.])$`)
	// foreignLiterals are how other languages write nil and booleans. As symbols they would be
	// values that nobody wrote.
	foreignLiterals = []string{"nil", "null", "none", "undefined", "true", "false"}
)

// atom pushes a token. One that has no meaning may stand in a field that is not read.
func (e ednReader) atom(tok []byte) error {
	d := e.push(KindOther)
	switch {
	case d.setSmallInt(tok):
	case !utf8.Valid(tok):
		return errNoUTF8
	case tok[0] == ':' && len(tok) > 1:
		d.Kind, d.Text = KindKeyword, e.word(tok[1:])
	case string(tok) == "nil":
		d.Kind = KindNil
	case string(tok) == "true" || string(tok) == "false":
		d.Kind, d.Text = KindBool, e.word(tok)
	default:
		if word := string(tok); !d.setEDNNumber(word) {
			if d.Text = word; symbol.MatchString(word) && !slices.Contains(foreignLiterals, strings.ToLower(word)) {
				d.Kind = KindSymbol
			}
		}
	}
	return nil
}

// quoted pushes a string. An error's may hold any bytes, which make it [KindGarbled].
func (e ednReader) quoted() error {
	d := e.push(KindText)
	e.pos++
	e.text = e.text[:0]
	for {
		e.text = append(e.text, e.run(endOfText)...)
		c, ok := e.at(0)
		if !ok {
			return fmt.Errorf("%w: the string of line %d is not closed", errCutOff, d.Line)
		}
		e.pos++
		switch c {
		case '"':
			if d.Text = e.word(e.text); !utf8.Valid(e.text) {
				d.Kind = KindGarbled
			}
			return nil
		case '\\':
			if err := e.escape(); err != nil {
				return err
			}
			continue
		case '\n':
			e.line++
		default:
			d.Kind = KindGarbled
		}
		e.text = append(e.text, c)
	}
}

// escape reads what follows a backslash in a string.
func (e ednReader) escape() error {
	c, _ := e.at(0)
	if plain, ok := unescaped(c); ok {
		e.text = append(e.text, plain)
		e.pos++
	} else if c != 'u' {
		e.text = append(e.text, '\\') // a pattern or a path that was printed as it is
	} else if r, err := e.codePoint(); err != nil {
		return err
	} else if utf16.IsSurrogate(r) {
		return fmt.Errorf(`\u%x is not a valid character`, r)
	} else {
		e.text = utf8.AppendRune(e.text, r)
	}
	return nil
}

// unescaped returns the byte that EDN and JSON write as a backslash and c.
func unescaped(c byte) (byte, bool) {
	i := strings.IndexByte(`trnbf\"`, c)
	return "\t\r\n\b\f\\\""[max(i, 0)], i >= 0
}

// codePoint reads the u0041 of an escape, and with the first half of a surrogate pair the second.
func (s *scanner) codePoint() (rune, error) {
	hex := func(offset int) (rune, error) {
		if _, ok := s.at(offset + 3); !ok {
			return 0, errCutOff
		}
		digits := s.buf[s.pos+offset:][:4]
		u, err := strconv.ParseUint(string(digits), 16, 16)
		if err != nil {
			return 0, fmt.Errorf(`\u%q is not a valid character`, digits)
		}
		return rune(u), nil
	}
	r, err := hex(1)
	if err != nil {
		return 0, err
	}
	s.pos += 5
	if u, _ := s.at(1); u == 'u' && s.buf[s.pos] == '\\' {
		if low, err := hex(2); err == nil && utf16.DecodeRune(r, low) != utf8.RuneError {
			s.pos += 6
			return utf16.DecodeRune(r, low), nil
		}
	}
	return r, nil
}
