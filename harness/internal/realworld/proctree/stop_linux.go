package proctree

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"syscall"
	"time"
)

// Stop sends SIGSTOP to the whole tree, and returns when no thread of it runs. Parents stop
// first, so none sees its child stop, and none is left waiting in vfork.
func (p Process) Stop(ctx context.Context) error {
	for {
		running := slices.DeleteFunc(p.Tree(), Process.Stopped) // again: they may have forked
		if len(running) == 0 {
			return nil
		}
		for _, q := range running {
			if err := q.stop(ctx); err != nil {
				return fmt.Errorf("stop process %d: %w", q.PID, err)
			}
		}
	}
}

func (p Process) stop(ctx context.Context) error {
	err := p.signal(syscall.SIGSTOP)
	for ; err == nil && !p.Stopped(); err = ctx.Err() {
		time.Sleep(time.Millisecond) // only its parent could wait for it
	}
	return err
}

// Continue sends SIGCONT to the whole tree, children first.
func (p Process) Continue() error {
	var failed []error
	for _, q := range slices.Backward(p.Tree()) {
		failed = append(failed, q.signal(syscall.SIGCONT))
	}
	return errors.Join(failed...)
}

func (p Process) signal(s syscall.Signal) error {
	if err := syscall.Kill(p.PID, s); !Gone(err) {
		return err
	}
	return nil
}
