package exchange

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"golang.org/x/text/encoding/unicode"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
	"github.com/assay-chaos/assay/internal/base/deadline"
	"github.com/assay-chaos/assay/internal/base/decompress"
)

// ImportError is an error at one line of a file.
type ImportError struct {
	File string
	Line int // counted from 1
	Err  error
}

func (e *ImportError) Error() string { return fmt.Sprintf("%s:%d: %v", e.File, e.Line, e.Err) }
func (e *ImportError) Unwrap() error { return e.Err }

// Order selects how the events of another tool's history are ordered.
type Order = foreign.Order

// The orders. Where none is chosen, :index decides if there is one, else the lines and the
// times together: a history in which they contradict each other on what came first is
// refused.
const (
	OrderLines = foreign.OrderLines // the order of the lines; a time is kept as far as it ascends
	OrderTime  = foreign.OrderTime  // that of :time; equal times are concurrent
)

// Importer has the options of reading a history. The zero value is right for most.
type Importer struct {
	// Format is that of the file; "" recognises it by the content.
	Format Format
	// Order is which order counts where lines and times disagree on what came first.
	Order Order
	// Independent is set where values are [key value], as Jepsen writes those of
	// independent keys (jepsen.independent).
	Independent bool
	// Collections means that adds apply to sets or lists and not to counters, even if no read shows that.
	Collections bool
	// Integers is set where the model holds integers only, as a priority queue does. Any other
	// value that is returned is then [history.Garbage].
	Integers bool
	// Model names the user's model of a file that does not name it itself. Its operations are
	// then open ones, whatever they are called.
	Model string
	// Fields names the fields of a file that has its own names for them. It may be nil.
	Fields *Fields
	// Deadline is when reading ends with [os.ErrDeadlineExceeded]; the zero time is never.
	Deadline time.Time
	// Ignored, if not nil, receives a description of each kind of value that the file has and the
	// history omits, such as the fencing tokens of a lock.
	Ignored *[]string
}

// Fields says what the fields of events, or the columns of a table, mean. Names are compared
// without regard to case. In a file that assay wrote, its own fields keep their meaning.
type Fields struct {
	// Roles maps the name of a field to what it stands for, one of [Roles]. Several fields may
	// together be the key or the process.
	Roles map[string]string
	// Ignore lists fields that decide nothing. Without it, an unknown field that may be a time,
	// a key or a process is an error.
	Ignore []string
}

// Roles returns what a field can stand for: process, type, f, key, value, time and so on.
func Roles() []string { return foreign.Roles() }

// Validate returns an error for an unknown role, and for a field that is both mapped and ignored.
func (fs *Fields) Validate() error { return (*foreign.Fields)(fs).Valid() }

// Import reads a history in any [Format]. The name is used in messages.
//
// Every error is an [*ImportError]. A history is either imported whole or not at all,
// except that our own format is read up to a cut (see [history.History.Cut]).
//
// Fields that do not matter for a verdict, such as those that a tool adds, may have any
// form. What matters and is not understood is an error, and so is an unknown field that may be
// a time, a key or a process (see [Fields]). Events that belong to no client are skipped.
//
// In EDN and text events have no ties: every event gets an instant of its own, in the order
// of the lines, or that of :index where there is one; a :time is kept as far as it ascends.
// In JSON and tables times count, and equal ones are concurrent.
//
// Keys and values may be any value of EDN or JSON, and are compared structurally. Unless all values
// are integers, they become texts.
//
// An operation without a key has the key "". Nemesis events with recognized names become faults. Their proofs contain
// the nemesis's reports and are not OK, because assay did not verify them.
func Import(r io.Reader, name string) (*history.History, error) { return Importer{}.Import(r, name) }

// ImportFile reads a history from a file, as [Import] does.
func ImportFile(path string) (*history.History, error) { return Importer{}.importFile(path) }

func (im Importer) importFile(path string) (*history.History, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("import history: %w", err)
	}
	defer f.Close()
	return im.Import(f, path)
}

// Import is like the function [Import], with the importer's options.
func (im Importer) Import(r io.Reader, name string) (*history.History, error) {
	t := foreign.NewTape(r)
	how := im.reading()
	for {
		h, line, err := im.read(bufio.NewReaderSize(t, 64<<10), how, nil)
		var another foreign.Again
		if errors.As(err, &another) {
			how = another.How
			err = t.Rewind()
			if err == nil {
				continue
			}
		}
		if err != nil {
			return nil, &ImportError{File: name, Line: max(1, line), Err: err}
		}
		return h, nil
	}
}

// Stream reads a history an event at a time, without holding its operations in memory; see
// [history.Stream]. Of formats other than our own it holds the names of keys and the text
// values.
//
// The error is one of the sink, an [*ImportError], or [history.ErrNoStream] for a history in which something later
// changes the meaning of what came before it. After an error, discard the events that the sink has received.
func (im Importer) Stream(r io.Reader, name string, to history.Sink) (cut, err error) {
	if im.Order == OrderTime {
		return nil, history.ErrNoStream
	}
	var refused error
	event := to.Event
	to.Event = func(e *history.Event) error {
		refused = event(e)
		return refused
	}
	h, line, err := im.read(bufio.NewReaderSize(r, 256<<10), im.reading(), &to)
	switch {
	case refused != nil:
		return nil, refused
	case errors.As(err, new(foreign.Again)):
		return nil, history.ErrNoStream
	case err != nil:
		return nil, &ImportError{File: name, Line: max(1, line), Err: err}
	}
	return h.Cut, nil
}

func (im Importer) reading() foreign.Reading {
	return foreign.Reading{Model: im.Model, Order: im.Order, Independent: im.Independent,
		Collections: im.Collections, Sorted: im.Order == OrderTime,
		Integers: im.Integers, Fields: (*foreign.Fields)(im.Fields), Ignored: im.Ignored}
}

// read reads a history once; with a sink its operations go there. The line is that of an
// error.
func (im Importer) read(r *bufio.Reader, how foreign.Reading, to *history.Sink) (h *history.History, line int, err error) {
	if err := cmp.Or(how.Order.Valid(), how.Fields.Valid()); err != nil {
		return nil, 1, err
	}
	r, release, err := decompress.Reader(r)
	if err != nil {
		return nil, 1, err
	}
	defer release()
	if !im.Deadline.IsZero() {
		r = bufio.NewReaderSize(timely{r, im.Deadline}, r.Size())
	}
	r = utf8Of(r)
	f := im.Format
	if f == "" {
		head, failed := r.Peek(foreign.HeadSize)
		if f, line, err = detectFormat(head, how.Fields); failed != nil && failed != io.EOF && f != Assay {
			return nil, 1, failed
		} else if err != nil {
			return nil, line, err
		}
	}
	switch {
	case f == Assay && to != nil:
		cut, err := history.Stream(r, *to)
		return &history.History{Cut: cut}, 1, err
	case f == Assay:
		h, err := history.Decode(r)
		return h, 1, err
	case f == Porcupine && to != nil:
		return nil, 1, foreign.Again{How: how}
	case f == Porcupine:
		calls, line, err := readCalls(foreign.Open(foreign.JSON, r, nil), how.Model, how.Fields)
		if err != nil {
			return nil, line, err
		}
		return buildCalls(calls, how)
	}
	from := foreign.Open(foreign.Notation(f), r, how.Fields)
	if from == nil {
		return nil, 1, unknownFormat(f)
	}
	return newBuilder(to, how, f != EDN && f != Log).build(from)
}

// timely is a reader that fails once a deadline has passed.
type timely struct {
	from  io.Reader
	until time.Time
}

func (t timely) Read(p []byte) (int, error) {
	if deadline.Passed(t.until) {
		return 0, os.ErrDeadlineExceeded
	}
	return t.from.Read(p)
}

// utf8Of decodes a text that begins with the byte order mark of UTF-16, as Windows
// PowerShell writes what is redirected into a file.
func utf8Of(r *bufio.Reader) *bufio.Reader {
	if p, _ := r.Peek(2); string(p) != "\xff\xfe" && string(p) != "\xfe\xff" {
		return r
	}
	return bufio.NewReaderSize(unicode.UTF16(unicode.BigEndian, unicode.ExpectBOM).NewDecoder().Reader(r), 64<<10)
}

// detectFormat returns the format of a file from its first bytes. The returned line locates an error.
func detectFormat(head []byte, fields *foreign.Fields) (f Format, line int, err error) {
	if len(head) > 0 && head[0] == history.Magic[0] {
		return Assay, 1, nil
	}
	n, line, err := foreign.Detect(head, fields)
	if n == foreign.JSON && (ofPorcupine(head) || ofPorcupineEvents(head) || ofRenamedPorcupine(head, fields)) {
		return Porcupine, line, nil
	}
	return Format(n), line, err
}
