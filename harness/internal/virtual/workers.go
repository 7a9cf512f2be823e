package virtual

import (
	"context"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// worker carries out the operations of one worker of the runner.
type worker struct {
	op      *history.Op // in flight; nil: idle
	timeout time.Duration
	task    *Task
}

// Workers implements [harness.Executor].
func (l *Loop) Workers(n int, do func(ctx context.Context, worker int, op *history.Op) error) {
	if l.workers != nil {
		l.Fail(fmt.Errorf("Workers was called twice"))
		return
	}
	l.workers = make([]worker, n)
	for i := range l.workers {
		wk := &l.workers[i]
		wk.task = l.spawn(context.Background(), fmt.Sprintf("worker %d", i), func(ctx context.Context) {
			for {
				for wk.op == nil {
					if ctx.Err() != nil {
						return
					}
					wk.task.Park("an operation")
				}
				op := wk.op
				timeout := wk.timeout
				if timeout <= 0 {
					timeout = -1
				}
				opCtx := l.newContext(ctx, timeout)
				err := do(opCtx, i, op)
				opCtx.end(context.Canceled)
				wk.op = nil
				l.completions = append(l.completions, harness.Completion{Worker: i, Op: op, Err: err, At: l.now})
			}
		})
		wk.task.worker = i
		wk.task.ctx.wait(wk.task)
	}
}

// Invoke implements [harness.Executor]. A timeout of 0 is none.
func (l *Loop) Invoke(worker int, timeout time.Duration, op *history.Op) {
	switch {
	case worker < 0 || worker >= len(l.workers):
		l.Fail(fmt.Errorf("Invoke of worker %d: there are only %d workers", worker, len(l.workers)))
	case op == nil:
		l.Fail(fmt.Errorf("Invoke of worker %d without an operation", worker))
	case l.workers[worker].op != nil:
		l.Fail(fmt.Errorf("Invoke of worker %d, which has an operation in flight", worker))
	default:
		wk := &l.workers[worker]
		wk.op, wk.timeout = op, timeout
		l.Wake(wk.task)
	}
}

// Wait implements [harness.Executor]: it runs the loop until there is a
// completion, or virtual time is until.
func (l *Loop) Wait(ctx context.Context, until int64, buf []harness.Completion) ([]harness.Completion, error) {
	if l.current != nil {
		return buf, l.wrap(fmt.Errorf("Wait was called from %s: only the runner may call it", l.current.name))
	}
	err := l.run(ctx, max(until, l.now), func() bool { return len(l.completions) > 0 })
	if err == errIdle && until != never {
		l.now, err = max(until, l.now), nil
	}
	if err == errIdle {
		err = l.wrap(fmt.Errorf("deadlock: Wait expects a completion, but no events remain"))
	}
	buf = append(buf, l.completions...)
	clear(l.completions)
	l.completions = l.completions[:0]
	return buf, err
}
