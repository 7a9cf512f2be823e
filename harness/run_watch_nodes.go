package harness

import (
	"bytes"
	"cmp"
	"context"
	"fmt"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/logline"
)

// maxLogLine is how many characters of a matching line the run manifest keeps.
const maxLogLine = 1000

// logScanner matches the nodes' logs against Options.Logs.
type logScanner struct {
	*env

	starts [][]byte // by node; see noteStarts
}

// scan returns [Account.Logs].
func (l *logScanner) scan(ctx context.Context) *LogScan {
	watch := l.opts.Logs
	if watch == nil {
		return nil
	}
	var err error
	if !watch.attached {
		err = l.readLogs(ctx, watch)
	}
	s := watch.finish(l.world.Nodes() + l.world.Spares())
	if err != nil {
		s.Unread = l.errorText(err)
	}
	for _, list := range [][]LogMatches{s.Never, s.Expect} {
		for i := range list {
			m := &list[i]
			if m.Pattern = l.secrets.Text(m.Pattern); m.First != nil {
				text := textfmt.Clip(l.secrets.Text(m.First.Text), maxLogLine)
				m.First = &LogLine{Node: m.First.Node, At: m.First.At - l.start, Text: text}
			}
		}
	}
	return s
}

// noteStarts remembers the first line of each log of a real world. A container engine may rotate
// logs, and does not report that.
func (l *logScanner) noteStarts(ctx context.Context) {
	if l.opts.Logs == nil || l.opts.Logs.attached {
		return
	}
	l.starts = make([][]byte, l.world.Nodes())
	for node := range l.starts {
		log, _ := l.world.Log(ctx, node) // readLogs reports a log that cannot be read
		l.starts[node] = bytes.Clone(firstLine(log))
	}
}

func firstLine(log []byte) []byte {
	line, _, _ := bytes.Cut(log, []byte("\n"))
	return line
}

// readLogs passes the logs of a real world to a LogWatch, and returns an error if one is incomplete.
// Lines without a time get the present one.
func (l *logScanner) readLogs(ctx context.Context, watch *LogWatch) error {
	_, timed := l.world.(TimedLogger)
	errs := []error{l.lost()}
	for node := range l.world.Nodes() + l.world.Spares() {
		log, err := ReadLog(ctx, l.world, node)
		at, first := l.world.Now(), firstLine(log)
		if timed {
			_, first, _ = logline.Cut(first)
		}
		if err == nil && node < len(l.starts) && !bytes.HasPrefix(first, l.starts[node]) {
			err = fmt.Errorf("the log of node %d lost its beginning during the run: turn off the container engine's log rotation", node)
		}
		errs = append(errs, err)
		for line := range bytes.Lines(log) {
			if stamp, text, ok := logline.Cut(line); ok && timed {
				at, line = stamp, text
			}
			watch.write(node, at, line)
		}
	}
	return cmp.Or(errs...)
}
