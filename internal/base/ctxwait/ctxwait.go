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

// Run returns the result of work, or the context's error if ctx is done first. The work is then abandoned, not
// stopped, so it must change nothing that the caller goes on to use.
func Run[T any](ctx context.Context, work func() (T, error)) (none T, err error) {
	var result T
	done := make(chan error, 1)
	go func() {
		var err error
		result, err = work()
		done <- err
	}()

	select {
	case err := <-done:
		return result, err
	case <-ctx.Done():
		return none, ctx.Err()
	}
}
