package virtual

import (
	"context"
	"errors"
)

// All implements [harness.Executor]. The tasks start in the order of their
// numbers.
func (l *Loop) All(ctx context.Context, n int, f func(ctx context.Context, i int) error) error {
	return l.Task(ctx, func(ctx context.Context, t *Task) error {
		errs := make([]error, n)
		left := n
		for i := range n {
			l.spawn(ctx, "task", func(ctx context.Context) {
				// Deferred, so that the waiting task also finishes after a panic.
				defer func() {
					left--
					l.Wake(t)
				}()
				errs[i] = f(ctx, i)
			})
		}
		for left > 0 {
			t.Park("the tasks of All")
		}
		return errors.Join(errs...)
	})
}
