//go:build !wasip1

package docker

import (
	"bytes"
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/pkg/stdcopy"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/internal/domain/logline"
)

func (e *engine) ReadLog(ctx context.Context, id string, part backend.LogPart) ([]byte, error) {
	o := container.LogsOptions{ShowStdout: true, ShowStderr: true, Timestamps: true}
	if part.Lines > 0 {
		o.Tail = strconv.Itoa(part.Lines)
	}
	if part.Since > 0 {
		o.Since = logTime(part.Since)
	}
	if part.Until > 0 {
		o.Until = logTime(part.Until)
	}
	stream, err := e.ContainerLogs(ctx, id, o)
	if err != nil {
		return nil, translate(id, err)
	}
	defer stream.Close()
	var log engineLog
	_, err = stdcopy.StdCopy(&log, &log, stream)
	return log.text, err
}

// logTime formats a time for the engine's log API.
func logTime(unixNano int64) string { return fmt.Sprintf("%d.%09d", unixNano/1e9, unixNano%1e9) }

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

func (e *engine) ClockLead(ctx context.Context) time.Duration {
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	asked := time.Now()
	at, err := e.now(ctx)
	if err != nil {
		return 0
	}
	return leadOf(at, asked, time.Now())
}

// now reads the engine's clock.
func (e *engine) now(ctx context.Context) (now time.Time, err error) {
	info, err := e.Info(ctx)
	if err == nil {
		now, err = time.Parse(time.RFC3339Nano, info.SystemTime)
	}
	if err != nil {
		return now, fmt.Errorf("docker: reading the engine's clock: %w", err)
	}
	return now, nil
}

// leadOf estimates how far a clock is ahead of ours from a reading between two of our times. A
// reading in that interval is taken to come from the same clock, as it does on a local engine.
func leadOf(reading, asked, answered time.Time) time.Duration {
	if !reading.Before(asked) && !reading.After(answered) {
		return 0
	}
	return reading.Sub(asked) - answered.Sub(asked)/2
}
