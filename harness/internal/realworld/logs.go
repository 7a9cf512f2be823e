//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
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
	w.logClock.once.Do(func() { w.logClock.delta = w.Now() - time.Now().UnixNano() - int64(w.runtime.ClockLead(ctx)) })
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
	now, err := w.runtime.ReadLog(ctx, n.id(), backend.LogPart{})
	text := joinLogs(n.past, now)
	if errors.Is(err, backend.ErrNotFound) && w.losses.fatal.Load() {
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
