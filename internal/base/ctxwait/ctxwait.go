// Package ctxwait has waits in real time that end when a context is done.
package ctxwait

import (
	"context"
	"time"
)

// Sleep waits for d, and reports false if ctx is done first.
func Sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
