//go:build !wasip1

package realworld

import (
	"context"
	"sync"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
)

// nodeLock serializes the changes to a node, but lets healing overtake a change that is waiting.
type nodeLock struct {
	turn  sync.Mutex // held over a whole change
	state sync.Mutex // guards the node's fields; taken after turn, or alone
}

func (l *nodeLock) Lock() {
	l.turn.Lock()
	l.state.Lock()
}

func (l *nodeLock) Unlock() {
	l.state.Unlock()
	l.turn.Unlock()
}

// waiting runs a part of a change that waits for the engine or for the process. The caller
// holds the lock. Faults may be undone meanwhile, so f must not touch their state.
func (l *nodeLock) waiting(f func() error) error {
	l.state.Unlock()
	defer l.state.Lock()
	return f()
}

// healAhead undoes a fault without waiting for a pending change to the node. It returns false if that
// failed or a process must be started; the caller then heals under the full lock.
func (w *World) healAhead(ctx context.Context, number int, undo func(context.Context, *member) (done bool)) bool {
	n, err := w.node(number)
	if err != nil {
		return false
	}
	n.mu.state.Lock()
	defer n.mu.state.Unlock()
	return undo(ctx, n)
}

func (w *World) undoDisk(ctx context.Context, n *member) bool {
	if w.disks.call(ctx, agent.OpSetDisk, n, agent.DiskArgs{}, nil) != nil {
		return false
	}
	n.disk.lease.end()
	n.disk.fault = harness.Disk{}
	return !n.disk.gaveUp
}

func undoClock(ctx context.Context, n *member) bool {
	n.clock.set, n.clock.until = harness.Clock{}, 0
	return n.clock.agent == nil || n.clock.agent.call(ctx, agent.OpSet, agent.SetArgs{}, nil) == nil
}

func (w *World) undoLimit(ctx context.Context, n *member) bool {
	return w.lift(ctx, n) == nil && !n.limit.ended
}
