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

// scanLogs returns [Account.Logs].
func (r *run) scanLogs(ctx context.Context) *LogScan {
	watch := r.opts.Logs
	if watch == nil {
		return nil
	}
	var err error
	if !watch.attached {
		err = r.readLogs(ctx, watch)
	}
	s := watch.finish(r.world.Nodes() + r.world.Spares())
	if err != nil {
		s.Unread = r.errorText(err)
	}
	for _, list := range [][]LogMatches{s.Never, s.Expect} {
		for i := range list {
			m := &list[i]
			if m.Pattern = r.secrets.Text(m.Pattern); m.First != nil {
				text := textfmt.Clip(r.secrets.Text(m.First.Text), maxLogLine)
				m.First = &LogLine{Node: m.First.Node, At: m.First.At - r.start, Text: text}
			}
		}
	}
	return s
}

// noteLogStarts remembers the first line of each log of a real world. A container engine may rotate
// logs, and does not report that.
func (r *run) noteLogStarts(ctx context.Context) {
	if r.opts.Logs == nil || r.opts.Logs.attached {
		return
	}
	r.logStarts = make([][]byte, r.world.Nodes())
	for node := range r.logStarts {
		log, _ := r.world.Log(ctx, node) // readLogs reports a log that cannot be read
		r.logStarts[node] = bytes.Clone(firstLine(log))
	}
}

func firstLine(log []byte) []byte {
	line, _, _ := bytes.Cut(log, []byte("\n"))
	return line
}

// readLogs passes the logs of a real world to a LogWatch, and returns an error if one is incomplete.
// Lines without a time get the present one.
func (r *run) readLogs(ctx context.Context, watch *LogWatch) error {
	_, timed := r.world.(TimedLogger)
	errs := []error{r.lost()}
	for node := range r.world.Nodes() + r.world.Spares() {
		log, err := ReadLog(ctx, r.world, node)
		at, first := r.world.Now(), firstLine(log)
		if timed {
			_, first, _ = logline.Cut(first)
		}
		if err == nil && node < len(r.logStarts) && !bytes.HasPrefix(first, r.logStarts[node]) {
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
