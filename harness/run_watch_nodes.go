package harness

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/logline"
)

const (
	versionTimeout = 10 * time.Second
	maxVersion     = 64 << 10 // characters
)

// versionLog collects [Account.Versions].
type versionLog struct {
	*env
	roster *roster

	byNode []NodeVersion
}

// ask records the version of every member. A node that does not answer does not fail the run.
func (l *versionLog) ask(ctx context.Context, atEnd bool) {
	system, ok := l.world.System().(Versioned)
	if !ok {
		return
	}
	if l.byNode == nil {
		l.byNode = make([]NodeVersion, l.world.Nodes()+l.world.Spares())
	}
	members := l.roster.members()
	err := l.world.Await(ctx, func(ctx context.Context) error {
		ctx, cancel := l.world.Timeout(ctx, versionTimeout)
		defer cancel()
		return l.world.All(ctx, len(members), func(ctx context.Context, i int) error {
			v := &l.byNode[members[i]]
			l.steps.Add(1)
			text, err := system.Version(ctx, l.world, members[i])
			text = textfmt.Clip(strings.TrimSpace(l.secrets.Text(text)), maxVersion)
			switch {
			case errors.Is(err, errors.ErrUnsupported):
			case err != nil:
				return err
			case !atEnd:
				v.Start = text
			case text != v.Start:
				v.End = text
			}
			return nil
		})
	})
	if err != nil && !atEnd && ctx.Err() == nil { // at the end, the claims report a node that is down
		l.warn("the version of a node could not be read: %s", l.errorText(err))
	}
}

// known returns the versions of the nodes that answered.
func (l *versionLog) known() (known []NodeVersion) {
	for node, v := range l.byNode {
		if v != (NodeVersion{}) {
			v.Node = node
			known = append(known, v)
		}
	}
	return known
}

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

// fileMonitor collects [Account.Disks].
type fileMonitor struct {
	*env
	episodes *episodeList

	watching bool // FileWatcher.WatchFiles succeeded
}

// watch reports the beginning of the load to a world that watches files.
func (m *fileMonitor) watch(ctx context.Context) {
	w, ok := m.world.(FileWatcher)
	if !ok || (len(m.episodes.all()) == 0 && m.test.Script == nil) {
		return
	}
	err := w.WatchFiles(ctx)
	m.watching = err == nil
	if err != nil && !errors.Is(err, errors.ErrUnsupported) {
		m.stalls = append(m.stalls, Loss{What: "the nodes' files could not be watched: " + errorText(err)})
	}
}

// diskUse returns [Account.Disks].
func (m *fileMonitor) diskUse(ctx context.Context) (all []DiskUse) {
	if !m.watching || m.lost() != nil {
		return nil
	}
	for n := range m.world.Nodes() + m.world.Spares() {
		use, err := m.world.(FileWatcher).DiskUse(ctx, n)
		if err != nil {
			what := "the record of the nodes' files could not be read: " + errorText(err)
			m.stalls = append(m.stalls, Loss{At: m.now(), What: what})
			return nil
		}
		use.Node = n
		all = append(all, use)
	}
	return all
}
