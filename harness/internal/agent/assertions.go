package agent

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness/internal/antithesis"
)

// EnvAssertions names the file to which the Antithesis SDK of a holder's node writes.
const EnvAssertions = "ASSAY_ASSERTIONS"

// The operations of a holder on that file. Both read it first.
const (
	OpKeepAssertions = "keep-assertions" // nil → nil
	OpAssertions     = "assertions"      // nil → AssertionsResult
)

// AssertionsResult has the distinct lines about assertions that the file has ever had.
type AssertionsResult struct {
	Lines []AssertionLine `json:"lines"`
	// Unread is why lines may be missing.
	Unread string `json:"unread,omitempty"`
}

// AssertionLine is a line, and the file's modification time when the line was first read.
type AssertionLine struct {
	UnixNano int64  `json:"unix_nano"`
	Text     []byte `json:"text"`
}

const (
	// assertionPoll is how often the file is examined, and so how late the time of a line may be.
	assertionPoll = 100 * time.Millisecond
	// tailPolls is how many polls a process gets to complete the last line.
	tailPolls = 3
	// maxAssertionBytes bounds the lines that are kept.
	maxAssertionBytes = 32 << 20
)

// assertionFile keeps the lines of an SDK's output. That must be a regular file, because some SDKs
// truncate it when they start and give up if they cannot. It is always read from its beginning,
// since a truncation may go unnoticed.
type assertionFile struct {
	name   string
	closed atomic.Bool

	mu     sync.Mutex
	seen   map[string]bool
	size   int
	result AssertionsResult
}

// newAssertionFile creates a directory that every user may write. The SDK creates the file, so that
// its user owns it: the SDK for C++ gives up if it cannot change the file's mode.
func newAssertionFile(name string) (*assertionFile, error) {
	dir := filepath.Dir(name)
	if err := errors.Join(os.MkdirAll(dir, 0o777), os.Chmod(dir, 0o777)); err != nil {
		return nil, err
	}
	return &assertionFile{name: name, seen: map[string]bool{}}, nil
}

// open opens the file, after making it accessible to this process and to the node's other users.
func (f *assertionFile) open() (*os.File, error) {
	switch info, err := os.Lstat(f.name); {
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, fmt.Errorf("%s is not a regular file", f.name)
	}
	if err := os.Chmod(f.name, 0o666); err != nil {
		return nil, err
	}
	return os.Open(f.name)
}

// follow reads the file after each change, until it is closed. A large file is read less often.
func (f *assertionFile) follow() {
	var size int64
	var modified time.Time
	for !f.closed.Load() {
		began := time.Now()
		if info, err := os.Lstat(f.name); err == nil && (info.Size() != size || !info.ModTime().Equal(modified)) {
			size, modified = info.Size(), info.ModTime()
			f.read(false)
		}
		time.Sleep(max(assertionPoll, 20*time.Since(began)))
	}
}

// read keeps the new lines. Invalid ones are kept only if the read is final for a process: otherwise
// they may result from a concurrent truncation. It reports whether the last line is incomplete.
func (f *assertionFile) read(final bool) (incomplete bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	known := len(f.result.Lines)
	file, err := f.open()
	if err != nil {
		if !errors.Is(err, fs.ErrNotExist) {
			f.result.Unread = cmp.Or(f.result.Unread, err.Error())
		}
		return false
	}
	defer file.Close()
	lines := bufio.NewReader(file)
	for err == nil {
		var line []byte
		line, err = lines.ReadBytes('\n')
		// A process that writes on after another has truncated the file leaves a hole.
		line = bytes.TrimSpace(line[bytes.LastIndexByte(line, 0)+1:])
		incomplete = err == io.EOF && len(line) > 0 && !json.Valid(line)
		if !antithesis.MayAssert(line) || f.seen[string(line)] || !(final && err == nil) && !json.Valid(line) {
			continue
		}
		if f.size+len(line) > maxAssertionBytes {
			err = fmt.Errorf("they exceed %d MiB", maxAssertionBytes>>20)
			break
		}
		f.size, f.seen[string(line)] = f.size+len(line), true
		f.result.Lines = append(f.result.Lines, AssertionLine{Text: bytes.Clone(line)})
	}
	if err != io.EOF {
		f.result.Unread = cmp.Or(f.result.Unread, err.Error())
	}
	at := time.Now()
	if info, err := file.Stat(); err == nil {
		at = info.ModTime()
	}
	for i := known; i < len(f.result.Lines); i++ {
		f.result.Lines[i].UnixNano = at.UnixNano()
	}
	return incomplete
}

// keep reads all that a process has written. A last line that stays incomplete means that the process
// buffers its output or was killed while writing, so a failed assertion may be missing.
func (f *assertionFile) keep() {
	for polls := 0; f.read(true); polls++ {
		f.mu.Lock()
		if polls == tailPolls {
			f.result.Unread = cmp.Or(f.result.Unread, "the last line is incomplete: use an SDK that flushes each line")
		}
		lost := f.result.Unread != ""
		f.mu.Unlock()
		if lost {
			return
		}
		time.Sleep(assertionPoll)
	}
}

// all reads the file, and returns everything that was kept.
func (f *assertionFile) all() AssertionsResult {
	f.keep()
	f.mu.Lock()
	defer f.mu.Unlock()
	return AssertionsResult{Lines: slices.Clone(f.result.Lines), Unread: f.result.Unread}
}

// followAssertions starts to read the holder's file, if it has one.
func (h *holder) followAssertions() (err error) {
	name := os.Getenv(EnvAssertions)
	if name == "" {
		return nil
	}
	if h.assertions, err = newAssertionFile(name); err != nil {
		return fmt.Errorf("create the directory for assertions: %w", err)
	}
	go h.assertions.follow()
	return nil
}

// handleAssertions answers [OpKeepAssertions] and [OpAssertions].
func (h *holder) handleAssertions(op string) (any, error) {
	switch {
	case h.assertions == nil:
		return nil, fmt.Errorf("%s is not set", EnvAssertions)
	case op == OpKeepAssertions:
		h.assertions.keep()
		return nil, nil
	}
	return h.assertions.all(), nil
}
