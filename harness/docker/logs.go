//go:build !wasip1

package docker

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/pkg/stdcopy"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/domain/logline"
)

var _ harness.TimedLogger = (*World)(nil)

// Log implements [harness.World].
func (w *World) Log(ctx context.Context, number int) ([]byte, error) {
	log, err := w.stampedLog(ctx, number)
	return logline.Strip(log), err
}

// TimedLog implements [harness.TimedLogger]. The times are those at which the engine or the
// supervisor received the lines, so clock faults do not affect them.
func (w *World) TimedLog(ctx context.Context, number int) ([]byte, error) {
	log, err := w.stampedLog(ctx, number)
	if len(log) == 0 {
		return nil, err
	}
	return logline.Shift(log, w.runtimeDelta(ctx)), err
}

// runtimeDelta returns what to add to a Unix time of the runtime to get a time of the executor.
func (w *World) runtimeDelta(ctx context.Context) int64 {
	w.logClock.once.Do(func() { w.logClock.delta = w.Now() - time.Now().UnixNano() - int64(w.engine.clockLead(ctx)) })
	return w.logClock.delta
}

// stampedLog returns a node's log with the stamps of the runtime's clock.
func (w *World) stampedLog(ctx context.Context, number int) ([]byte, error) {
	n, err := w.node(number)
	if err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	return w.logOf(ctx, n)
}

// logOf is stampedLog for a caller that holds the node's lock.
func (w *World) logOf(ctx context.Context, n *member) ([]byte, error) {
	if n.container.Load() == nil {
		return slices.Clip(n.past), nil
	}
	now, err := w.engine.readLog(ctx, n.id(), logPart{})
	text := joinLogs(n.past, now)
	if cerrdefs.IsNotFound(err) && w.losses.fatal.Load() {
		return text, nil // the cause has been reported
	}
	if err != nil {
		return text, fmt.Errorf("log of node %d: %w", n.number, err)
	}
	return text, nil
}

// joinLogs concatenates the logs of two containers. The second one begins a new line.
func joinLogs(first, second []byte) []byte {
	if len(first) == 0 {
		return second
	}
	if len(second) > 0 && first[len(first)-1] != '\n' {
		return slices.Concat(first, []byte{'\n'}, second)
	}
	return slices.Concat(first, second)
}

func (e *engine) readLog(ctx context.Context, id string, part logPart) ([]byte, error) {
	o := container.LogsOptions{ShowStdout: true, ShowStderr: true, Timestamps: true}
	if part != (logPart{}) {
		o.Tail, o.Since, o.Until = strconv.Itoa(part.lines), logTime(part.since), logTime(part.until)
	}
	stream, err := e.ContainerLogs(ctx, id, o)
	if err != nil {
		return nil, err
	}
	defer stream.Close()
	var log engineLog
	_, err = stdcopy.StdCopy(&log, &log, stream)
	return log.text, err
}

// engineLog converts the messages of an engine's log to stamped lines.
type engineLog struct {
	stamper logline.Stamper
	text    []byte
}

// Write takes one message, which begins with an RFC 3339 time. The engine splits a long line into
// several messages.
func (l *engineLog) Write(message []byte) (int, error) {
	stamp, text, _ := bytes.Cut(message, []byte{' '})
	at, err := time.Parse(time.RFC3339Nano, string(stamp))
	if err != nil {
		at, text = time.Unix(0, 0), message // it gets the previous time
	}
	l.text = l.stamper.Append(l.text, at.UnixNano(), text)
	return len(message), nil
}

func (e *engine) clockLead(ctx context.Context) time.Duration {
	ctx, cancel := context.WithTimeout(ctx, tellTimeout)
	defer cancel()
	asked := time.Now()
	info, _ := e.Info(ctx) // it has no time on failure
	at, err := time.Parse(time.RFC3339Nano, info.SystemTime)
	if err != nil {
		return 0
	}
	return leadOf(at, asked, time.Now())
}

// leadOf estimates how far a clock is ahead of ours from a reading between two of our times. A
// reading in that interval is taken to come from the same clock, as it does on a local engine.
func leadOf(reading, asked, answered time.Time) time.Duration {
	if !reading.Before(asked) && !reading.After(answered) {
		return 0
	}
	return reading.Sub(asked) - answered.Sub(asked)/2
}
