//go:build !wasip1

package realworld

import (
	"context"
	"sync"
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
func (cl *cluster) healAhead(ctx context.Context, number int, undo func(context.Context, *member) (done bool)) bool {
	n, err := cl.node(number)
	if err != nil {
		return false
	}
	n.mu.state.Lock()
	defer n.mu.state.Unlock()
	return undo(ctx, n)
}
