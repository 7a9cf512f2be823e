// Package budgetclock is the clock of time budgets, such as --for. It stands still while the process builds a program
// or an image, so that a campaign with cold caches tests as much as one with warm caches.
package budgetclock

import (
	"context"
	"sync"
	"time"

	"github.com/assay-chaos/assay/internal/base/ctxwait"
)

var clock struct {
	sync.Mutex
	built   map[string]bool
	builds  int           // in progress
	stopped time.Time     // when the first of those began
	lag     time.Duration // behind the system's clock, without those
}

// Now returns the system's time, less the time that builds have taken.
func Now() time.Time {
	clock.Lock()
	defer clock.Unlock()
	if clock.builds > 0 {
		return clock.stopped.Add(-clock.lag)
	}
	return time.Now().Add(-clock.lag)
}

// Since is like [time.Since].
func Since(t time.Time) time.Duration { return Now().Sub(t) }

// Until is like [time.Until].
func Until(t time.Time) time.Duration { return t.Sub(Now()) }

// Build stops the clock until done is first called. Only the first build of an artifact does so, because a budget
// would otherwise not bound a campaign whose every run checks its caches.
func Build(artifact string) (done func()) {
	clock.Lock()
	defer clock.Unlock()
	if clock.built[artifact] {
		return func() {}
	}
	if clock.built == nil {
		clock.built = map[string]bool{}
	}
	clock.built[artifact] = true
	if clock.builds == 0 {
		clock.stopped = time.Now()
	}
	clock.builds++
	return sync.OnceFunc(func() {
		clock.Lock()
		defer clock.Unlock()
		clock.builds--
		if clock.builds == 0 {
			clock.lag += time.Since(clock.stopped)
		}
	})
}

// WithDeadline returns a context that is cancelled at a time of this clock, with the cause
// [context.DeadlineExceeded].
func WithDeadline(ctx context.Context, at time.Time) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	if Until(at) <= 0 {
		cancel(context.DeadlineExceeded)
	}
	go func() {
		for ctx.Err() == nil && Until(at) > 0 {
			ctxwait.Sleep(ctx, max(Until(at), time.Millisecond))
		}
		cancel(context.DeadlineExceeded)
	}()
	return ctx, func() { cancel(nil) }
}
