package agent

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness/internal/antithesis"
)

// EnvAssertions names the file that a holder creates for its node's Antithesis SDK.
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
	// maxAssertionBytes bounds the lines that are kept.
	maxAssertionBytes = 32 << 20
)

// assertionFile keeps the lines of an SDK's output. That must be a regular file, because some SDKs
// truncate it when they start and give up if they cannot. It is always read from its beginning,
// since a truncation may go unnoticed.
type assertionFile struct {
	file *os.File

	mu     sync.Mutex
	seen   map[string]bool
	size   int
	result AssertionsResult
}

// createAssertionFile creates a file that every user may write.
func createAssertionFile(name string) (*assertionFile, error) {
	file, err := os.Create(name)
	if err != nil {
		return nil, err
	}
	if err := file.Chmod(0o666); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return &assertionFile{file: file, seen: map[string]bool{}}, nil
}

// follow reads the file after each change, until it is closed. A large file is read less often.
func (f *assertionFile) follow() {
	var size int64
	var modified time.Time
	for {
		began := time.Now()
		info, err := f.file.Stat()
		if err != nil {
			return
		}
		if info.Size() != size || !info.ModTime().Equal(modified) {
			size, modified = info.Size(), info.ModTime()
			f.read(false)
		}
		time.Sleep(max(assertionPoll, 20*time.Since(began)))
	}
}

// read keeps the new lines. Invalid ones are kept only if the read is final for a process: otherwise
// they may result from a concurrent truncation. An incomplete last line is still being written.
func (f *assertionFile) read(final bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	known := len(f.result.Lines)
	lines := bufio.NewReader(io.NewSectionReader(f.file, 0, 1<<62))
	var err error
	for err == nil {
		var line []byte
		line, err = lines.ReadBytes('\n')
		// A process that writes on after another has truncated the file leaves a hole.
		line = bytes.TrimSpace(line[bytes.LastIndexByte(line, 0)+1:])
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
	if info, err := f.file.Stat(); err == nil {
		at = info.ModTime()
	}
	for i := known; i < len(f.result.Lines); i++ {
		f.result.Lines[i].UnixNano = at.UnixNano()
	}
}

// all reads the file, and returns everything that was kept.
func (f *assertionFile) all() AssertionsResult {
	f.read(true)
	f.mu.Lock()
	defer f.mu.Unlock()
	return AssertionsResult{Lines: slices.Clone(f.result.Lines), Unread: f.result.Unread}
}

// followAssertions creates the holder's file, if it has one.
func (h *holder) followAssertions() (err error) {
	name := os.Getenv(EnvAssertions)
	if name == "" {
		return nil
	}
	if h.assertions, err = createAssertionFile(name); err != nil {
		return fmt.Errorf("create the file for assertions: %w", err)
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
		h.assertions.read(true)
		return nil, nil
	}
	return h.assertions.all(), nil
}
