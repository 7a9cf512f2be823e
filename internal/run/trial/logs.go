package trial

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/atomicfile"
	"github.com/assay-chaos/assay/internal/domain/logline"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

const (
	logInMemory = 256 << 10 // bytes of a followed log before it moves to a file
	maxLog      = 1 << 30   // bytes of a followed log
)

// logSpool holds the log of one node while a simulated world runs.
type logSpool struct {
	dir   string // of the file
	limit int    // bytes

	small     bytes.Buffer // the log, until there is a file
	file      *os.File
	buffer    *bufio.Writer // keeps its first error for Flush
	size      int
	truncated bool
	err       error
}

// Write never fails, because the world would ignore that. WriteTo returns the error.
func (s *logSpool) Write(b []byte) (int, error) {
	if s.truncated = s.truncated || s.size+len(b) > s.limit; s.truncated || s.err != nil {
		return len(b), nil
	}
	s.size += len(b)
	if s.file != nil {
		_, _ = s.buffer.Write(b)
		return len(b), nil
	}
	if s.small.Write(b); s.size > logInMemory {
		if s.file, s.err = os.CreateTemp(s.dir, ".log-*"); s.err == nil {
			_ = os.Remove(s.file.Name()) // so that a killed run leaves no secrets; Windows refuses
			s.buffer = bufio.NewWriterSize(s.file, 64<<10)
			_, _ = s.small.WriteTo(s.buffer)
		}
	}
	return len(b), nil
}

// WriteTo writes the whole log to w.
func (s *logSpool) WriteTo(w io.Writer) (int64, error) {
	if s.file == nil {
		n, err := w.Write(s.small.Bytes())
		return int64(n), cmp.Or(s.err, err)
	}
	if err := s.buffer.Flush(); err != nil {
		return 0, err
	}
	return io.Copy(w, io.NewSectionReader(s.file, 0, int64(s.size)))
}

func (s *logSpool) close() {
	if s.file != nil {
		_ = s.file.Close()
		_ = os.Remove(s.file.Name())
	}
	s.truncated = true // ignores what a world that stands still may write later
}

// followLogs collects the complete logs of a run that is saved, if its world would drop lines.
func (t *trial) followLogs(w harness.World) error {
	f, ok := w.(harness.LogFollower)
	if !ok || t.opts.Dir == nil {
		return nil
	}
	for n := range w.Nodes() + w.Spares() {
		t.logs = append(t.logs, &logSpool{dir: t.opts.Dir.Path(), limit: maxLog})
		if err := f.FollowLog(n, t.logs[n]); err != nil {
			return err
		}
	}
	return nil
}

func (t *trial) closeLogs() {
	for _, s := range t.logs {
		s.close()
	}
}

// writeLogs saves the logs of all nodes, and how their times relate to the history's.
func (t *trial) writeLogs(d *results.Dir, w harness.World, run *harness.Result) error {
	var info rundir.LogInfo
	_, info.Timed = w.(harness.TimedLogger)
	if run != nil {
		info.Start = &run.Start
	}
	for n, s := range t.logs {
		if s.truncated {
			info.Truncated = append(info.Truncated, n)
		}
	}
	err := d.WriteLogInfo(info)
	for n := 0; err == nil && n < w.Nodes()+w.Spares(); n++ {
		err = t.writeLog(d, w, n, info.Timed)
	}
	return err
}

func (t *trial) writeLog(d *results.Dir, w harness.World, node int, timed bool) error {
	var text []byte
	var err error
	switch spare := node >= w.Nodes(); {
	case t.logs == nil:
		text, err = harness.ReadLog(context.WithoutCancel(t.ctx), w, node)
		if errors.Is(err, logline.ErrRotated) { // This leaves only the claims about the log unknown.
			text = append(text, "\nassay: "+err.Error()+"\n"...)
			err = nil
		}
		if spare && len(text) == 0 && err == nil {
			return nil // it was not needed
		}
	case spare && t.logs[node].size == 0:
		return nil
	case len(t.opts.Secrets) == 0:
		return d.WriteLogFrom(node, func(w io.Writer) error {
			_, err := t.logs[node].WriteTo(w)
			return err
		})
	default:
		var b bytes.Buffer
		_, err = t.logs[node].WriteTo(&b)
		text = b.Bytes()
	}
	if err != nil {
		return fmt.Errorf("fetching the log of node %d: %w", node, err)
	}
	return d.WriteLogFrom(node, atomicfile.Bytes(t.redactLog(text, timed)))
}

// redactLog removes the secrets from a log. A secret may span lines, or equal a part of a stamp.
func (t *trial) redactLog(log []byte, timed bool) []byte {
	if !timed || len(t.opts.Secrets) == 0 {
		return t.secrets.Bytes(log)
	}
	return logline.Rewrite(log, t.secrets.Lines)
}
