package foreign

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
)

// logSource reads what Jepsen writes as text: history.txt, a line an event,
//
//	3	:invoke	:cas	[1 2]
//	3	:info	:cas	[1 2]	:timed-out
//
// and logs in which the same columns follow a logger's prefix. It skips all other lines of a log, such as multi-line
// output, stack traces and other loggers.
type logSource struct {
	in     lines
	edn    ednReader // of one line
	events int
	bare   bool // history.txt
}

func (s *logSource) Line() int { return s.in.line }

func (s *logSource) Next() (Datum, error) {
	for {
		text, ended, err := s.in.next()
		if err == io.EOF && s.events == 0 {
			return Datum{}, errors.New("no operation in this log: " +
				"assay reads lines like \"… jepsen.util - 3 :invoke :read nil\"; " +
				"history.edn in the same directory has all operations")
		}
		if err != nil {
			return Datum{}, err
		}
		rest, bare := s.event(text)
		if rest == nil {
			if !ended && cutInLogger.Match(text) {
				return Datum{}, errLastLine
			}
			continue
		}
		d, err := s.edn.logEvent(rest, s.in.line)
		if err == nil && !ended && cutShort(text) {
			err = errLastLine
		}
		s.bare = bare
		s.events++
		return d, err
	}
}

var (
	errLastLine = fmt.Errorf("%w: the last line may be truncated; end it with a line break if it is complete", errCutOff)
	cutInLogger = regexp.MustCompile(`\bjepsen\.[\w.$]*$`)
	// utilEvent is a line of columns of Jepsen's own logger of operations.
	utilEvent = regexp.MustCompile(`\bjepsen\.util[\s:-]+(\S+\t)`)
	column    = regexp.MustCompile(`^(?:\d+|:nemesis)\t`)
)

// event returns the part of a line that is an event, nil if there is none, and
// whether nothing stands in front of it.
func (s *logSource) event(text []byte) (event []byte, bare bool) {
	at := logEventAt(text)
	if at < 0 {
		if m := utilEvent.FindSubmatchIndex(text); m != nil {
			at = m[2]
		} else if column.Match(text) && (s.events == 0 || s.bare) {
			at = 0
		}
	}
	if at < 0 {
		return nil, false
	}
	bare = len(bytes.TrimSpace(text[:at])) == 0
	if s.events > 0 && bare != s.bare {
		return nil, false // something that an event or a log line quotes
	}
	return text[at:], bare
}

// cutShort reports whether the line ends in a digit and so may be truncated: 3 could be the start of 31.
func cutShort(text []byte) bool {
	n := len(text)
	return n > 0 && text[n-1] >= '0' && text[n-1] <= '9'
}

// logEventAt returns the offset of the first process that a type follows, as in "3 :ok ", and -1
// if there is none.
func logEventAt(text []byte) int {
	blank := func(c byte) bool { return c != ',' && isSpace(c) }
	var before []byte // the previous word
	beforeAt := 0
	for at := 0; at < len(text); at++ {
		start := at
		for at < len(text) && !blank(text[at]) {
			at++
		}
		switch word := text[start:at]; string(word) {
		case "":
		case ":invoke", ":ok", ":fail", ":info":
			numbered := len(before) > 0 && len(bytes.TrimLeft(before, "0123456789")) == 0
			if at < len(text) && (numbered || bytes.HasPrefix(before, []byte(":nemesis"))) {
				return beforeAt
			}
			fallthrough
		default:
			before, beforeAt = word, start
		}
	}
	return -1
}

// logEvent reads the process, the type, the function and the value from a line; what follows
// them is the error.
func (e ednReader) logEvent(text []byte, line int) (Datum, error) {
	e.load(text, line)
	for _, what := range [...]string{"process", "type", "f", "value"} {
		before := len(e.stack)
		e.push(KindKeyword).Text = what
		err := e.form(1)
		switch {
		case what == "value" && err != nil && ofNemesis(&e.stack[1]): // its value decides nothing
			return Datum{Kind: KindMap, Line: line, Items: e.stack[:before]}, nil
		case err == io.EOF:
			return Datum{}, fmt.Errorf("the line ends before the %s", what)
		case err != nil:
			return Datum{}, fmt.Errorf("the %s: %w", what, err)
		case what == "type" && e.stack[before+1].Kind != KindKeyword:
			return Datum{}, fmt.Errorf("expected a type like :invoke, found %v", e.stack[before+1])
		}
	}
	if why := bytes.TrimSpace(text[e.pos:]); len(why) > 0 {
		e.push(KindKeyword).Text = "error"
		e.push(KindText).Text = strings.ToValidUTF8(string(why), "\uFFFD")
	}
	return Datum{Kind: KindMap, Line: line, Items: e.stack}, nil
}
