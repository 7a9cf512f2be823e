//go:build !wasip1

package realworld

import (
	"context"
	"fmt"
	"time"
)

// A lease heals a fault when it expires. Its methods require the node's lock.
type lease struct{ timer *time.Timer }

// set schedules heal after d, and cancels the previous schedule.
func (l *lease) set(n *member, d time.Duration, heal func()) {
	l.end()
	var own *time.Timer
	own = time.AfterFunc(d, func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		// The lease may have ended while this waited for the lock.
		if l.timer == own {
			l.timer = nil
			heal()
		}
	})
	l.timer = own
}

func (l *lease) end() {
	if l.timer != nil {
		l.timer.Stop()
		l.timer = nil
	}
}

func checkLease(d time.Duration) error {
	if d <= 0 {
		return fmt.Errorf("the lease is %v: use a positive duration, because every fault must expire", d)
	}
	return nil
}

// healTimeout bounds a change that the world makes by itself.
const healTimeout = 30 * time.Second

// heal returns the function for an expired lease. It calls f unless the world is closing.
func (cl *cluster) heal(n *member, what string, f func(ctx context.Context) error) func() {
	return func() {
		if cl.closing.Load() {
			return
		}
		ctx, cancel := context.WithTimeout(context.Background(), healTimeout)
		defer cancel()
		if err := f(ctx); err != nil && !cl.closing.Load() {
			cl.cfg.Logf("node %d: could not %s after the lease expired: %v", n.number, what, err)
		}
	}
}
