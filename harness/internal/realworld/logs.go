//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/internal/domain/logline"
)

// logs reads the nodes' output, and keeps that of removed containers.
type logs struct {
	*cluster
	losses *losses

	past     [][]byte // by node, under its lock: the stamped logs of its earlier containers
	logClock struct {
		once  sync.Once
		delta int64 // from the stamps of the runtime to the executor's clock
	}
}

var _ harness.TimedLogger = (*World)(nil)

// Log implements [harness.World].
func (lg *logs) Log(ctx context.Context, number int) ([]byte, error) {
	log, err := lg.stampedLog(ctx, number)
	return logline.Strip(log), err
}

// TimedLog implements [harness.TimedLogger]. The times are those at which the engine or the
// supervisor received the lines, so clock faults do not affect them.
func (lg *logs) TimedLog(ctx context.Context, number int) ([]byte, error) {
	log, err := lg.stampedLog(ctx, number)
	if len(log) == 0 {
		return nil, err
	}
	return logline.Shift(log, lg.runtimeDelta(ctx)), err
}

// runtimeDelta returns what to add to a Unix time of the runtime to get a time of the executor.
func (lg *logs) runtimeDelta(ctx context.Context) int64 {
	lg.logClock.once.Do(func() {
		lg.logClock.delta = lg.exec.Now() - time.Now().UnixNano() - int64(lg.runtime.ClockLead(ctx))
	})
	return lg.logClock.delta
}

// stampedLog returns a node's log with the stamps of the runtime's clock.
func (lg *logs) stampedLog(ctx context.Context, number int) ([]byte, error) {
	n, err := lg.node(number)
	if err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	return lg.logOf(ctx, n)
}

// logOf is stampedLog for a caller that holds the node's lock.
func (lg *logs) logOf(ctx context.Context, n *member) ([]byte, error) {
	if n.container.Load() == nil {
		return slices.Clip(lg.past[n.number]), nil
	}
	now, err := lg.runtime.ReadLog(ctx, n.id(), backend.LogPart{})
	text := joinLogs(lg.past[n.number], now)
	if errors.Is(err, backend.ErrNotFound) && lg.losses.fatal.Load() {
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

// setPast saves a node's whole log when its container is removed.
func (lg *logs) setPast(n *member, log []byte) {
	lg.past[n.number] = log
}

// appendPast adds output to the log of a node that has no container.
func (lg *logs) appendPast(n *member, output []byte) {
	lg.past[n.number] = joinLogs(lg.past[n.number], output)
}

func (lg *logs) hasLog(n *member) bool {
	return n.container.Load() != nil || len(lg.past[n.number]) > 0
}
