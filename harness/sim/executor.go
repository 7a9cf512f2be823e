package sim

import (
	"context"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// A World is an executor through its loop. It does not embed the loop, which can do
// more than users may.

// Now implements [harness.Executor].
func (w *World) Now() int64 { return w.loop.Now() }

// Cooperative implements [harness.Executor].
func (w *World) Cooperative() bool { return w.loop.Cooperative() }

// Workers implements [harness.Executor].
func (w *World) Workers(n int, do func(ctx context.Context, worker int, op *history.Op) error) {
	w.loop.Workers(n, do)
}

// Invoke implements [harness.Executor]. A timeout of 0 means no timeout.
func (w *World) Invoke(worker int, timeout time.Duration, op *history.Op) {
	w.loop.Invoke(worker, timeout, op)
}

// Wait implements [harness.Executor]. It runs the world until an operation completes or virtual
// time reaches until.
func (w *World) Wait(ctx context.Context, until int64, buf []harness.Completion) ([]harness.Completion, error) {
	return w.loop.Wait(ctx, until, buf)
}

// Go implements [harness.Executor].
func (w *World) Go(ctx context.Context, f func(ctx context.Context)) { w.loop.Go(ctx, f) }

// All implements [harness.Executor]. The tasks start in the order of their
// numbers.
func (w *World) All(ctx context.Context, n int, f func(ctx context.Context, i int) error) error {
	return w.loop.All(ctx, n, f)
}

// Sleep implements [harness.Executor].
func (w *World) Sleep(ctx context.Context, d time.Duration) error { return w.loop.Sleep(ctx, d) }

// Timeout implements [harness.Executor].
func (w *World) Timeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	return w.loop.Timeout(ctx, d)
}

// Await implements [harness.Executor]. Inside a task it simply calls f. It cancels f's context and
// fails if no events remain before f returns, or if f exceeds Config.MaxAwait.
func (w *World) Await(ctx context.Context, f func(ctx context.Context) error) error {
	return w.loop.Await(ctx, f)
}
