package timeline

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"github.com/assay-chaos/assay/internal/domain/logline"
	"github.com/assay-chaos/assay/results/rundir"
)

const (
	// maxEntry is the size at which an entry is split, so that memory is bounded.
	maxEntry = 1 << 20
	// maxPause is the longest time between two lines of one entry.
	maxPause = int64(250 * time.Millisecond)
)

// logFile is the log of one node.
type logFile struct {
	node    int
	file    *os.File
	begin   int64 // offset of the first line
	size    int64
	timed   bool
	start   int64 // the stamp of the history's time 0
	dropped int   // bytes that the world discarded before begin
}

func openLog(dir string, name rundir.NumberedFile, timed bool, start int64) (*logFile, error) {
	path := filepath.Join(dir, filepath.FromSlash(name.File))
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() { // opening a FIFO would block
		return nil, fmt.Errorf("%s is not a regular file", path)
	}
	l := &logFile{node: name.N, size: info.Size(), timed: timed, start: start}
	if l.file, err = os.Open(path); err != nil {
		return nil, err
	}
	head := make([]byte, 64)
	n, _ := l.file.ReadAt(head, 0) // the next read reports an error
	l.dropped, n = logline.CutDropped(head[:n])
	l.begin = int64(n)
	return l, nil
}

// lineAfter returns the offset and time of the first stamped line that begins in [from, to). The
// offset is to if there is none.
func (l *logFile) lineAfter(from, to int64) (offset, at int64, err error) {
	offset = max(l.begin, from-1)
	r := bufio.NewReaderSize(io.NewSectionReader(l.file, offset, l.size-offset), 4<<10)
	for atStart := from <= l.begin; offset < to; {
		piece, err := r.ReadSlice('\n')
		if at, _, ok := logline.Cut(piece); atStart && (ok || !l.timed) {
			return offset, l.time(at), nil
		}
		if err == io.EOF {
			break
		}
		if atStart = err == nil; !atStart && !errors.Is(err, bufio.ErrBufferFull) {
			return 0, 0, err
		}
		offset += int64(len(piece))
	}
	return to, End, nil
}

// time converts a stamp to the history's clock.
func (l *logFile) time(stamp int64) int64 {
	if !l.timed {
		return Untimed
	}
	return stamp - l.start
}

// seek returns the offset of the first line whose time is at least at, or the size of the log.
func (l *logFile) seek(at int64) (int64, error) {
	found := l.size
	for low, high := l.begin, l.size; low < high; {
		middle := low + (high-low)/2
		offset, t, err := l.lineAfter(middle, high)
		switch {
		case err != nil:
			return 0, err
		case offset == high:
			high = middle
		case t < at:
			low = offset + 1
		default:
			found, high = offset, middle
		}
	}
	return found, nil
}

// window returns the entries that begin in a window and match a pattern, which may be nil.
func (l *logFile) window(w Window, pattern *regexp.Regexp) source {
	from := l.begin
	if !l.timed {
		w = All
	} else if w.From > Beginning+maxPause {
		// An earlier start shows which lines continue an entry from before the window.
		var err error
		if from, err = l.seek(w.From - maxPause); err != nil {
			return func() (Entry, bool, error) { return Entry{}, false, err }
		}
	}
	return l.entries(from, l.size, w, pattern)
}

// entries is like window, for the part of the file between two offsets.
func (l *logFile) entries(from, to int64, w Window, pattern *regexp.Regexp) source {
	r := &reader{log: l, in: bufio.NewReaderSize(io.NewSectionReader(l.file, from, to-from), 64<<10), at: l.time(0)}
	r.readPiece()
	return func() (Entry, bool, error) {
		for r.piece != nil && r.at <= w.To {
			at, text := r.readEntry()
			if at >= w.From && (pattern == nil || pattern.Match(text)) {
				return Entry{At: at, Kind: Log, Node: l.node, Text: string(text)}, true, nil
			}
		}
		if r.err != nil && r.err != io.EOF {
			return Entry{}, false, fmt.Errorf("reading the log of node %d: %w", l.node, r.err)
		}
		return Entry{}, false, nil
	}
}

// reader groups the lines of a log into entries. It looks ahead by one piece, which is a line or as
// much of it as the buffer holds.
type reader struct {
	log   *logFile
	in    *bufio.Reader
	err   error
	entry []byte

	piece     []byte // without its stamp; nil at the end
	at        int64  // of the piece's line
	continued bool   // the piece belongs to the entry before it
	midLine   bool   // the piece does not end its line
}

func (r *reader) readPiece() {
	if r.piece = nil; r.err != nil {
		return
	}
	piece, err := r.in.ReadSlice('\n')
	r.continued, r.midLine = r.midLine, err == bufio.ErrBufferFull
	if !r.midLine {
		r.err = err
	}
	if len(piece) == 0 {
		return
	}
	if r.piece = piece; r.continued {
		return
	}
	if !r.log.timed {
		r.continued = continues(piece)
		return
	}
	stamp, text, ok := logline.Cut(piece)
	if r.continued = !ok; ok {
		at := max(r.at, r.log.time(stamp))
		r.piece, r.at, r.continued = text, at, at-r.at <= maxPause && continues(text)
	}
}

// readEntry returns the next entry, whose text is valid until the next call.
func (r *reader) readEntry() (at int64, text []byte) {
	at, r.entry = r.at, r.entry[:0]
	for more := true; more; more = r.piece != nil && r.continued && len(r.entry) < maxEntry {
		r.entry = append(r.entry, r.piece...)
		r.readPiece()
	}
	return at, bytes.TrimSuffix(bytes.TrimSuffix(r.entry, []byte("\n")), []byte("\r"))
}

// tracePrefixes begin the lines of stack traces that are neither indented nor function calls.
var tracePrefixes = [][]byte{
	[]byte("goroutine "), []byte("created by "), []byte("[signal "), []byte("runtime stack:"), []byte("wasm stack trace:"),
	[]byte("Caused by: "), []byte("stack backtrace:"), []byte("...additional frames elided"),
}

// continues reports whether a line looks like the continuation of a message: it is blank,
// indented, or part of a stack trace.
func continues(line []byte) bool {
	line = bytes.TrimRight(line, "\r\n")
	if len(line) == 0 || line[0] == ' ' || line[0] == '\t' {
		return true
	}
	for _, prefix := range tracePrefixes {
		if line[0] == prefix[0] && bytes.HasPrefix(line, prefix) {
			return true
		}
	}
	// A Go function, with or without arguments: main.(*T).f(0x1, {0x2}), or example.com/p.f.
	if line[0] < 'a' || line[0] > 'z' {
		return false
	}
	name, _, called := bytes.Cut(line, []byte("("))
	if bytes.ContainsAny(name, " \t:=\"") || called && line[len(line)-1] != ')' {
		return false
	}
	return bytes.IndexByte(name, '.') > 0 || called && string(name) == "panic"
}
