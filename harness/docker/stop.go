//go:build !wasip1

package docker

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker/agent"
	"github.com/assay-chaos/assay/internal/words"
)

// statusKilled is the exit status that the engine reports after SIGKILL.
const statusKilled = 128 + 9

// Terminate implements [harness.World]. The signal goes to the container's main process.
// That is process 1 of its namespace, which gets only the signals that it has asked for.
// If ctx is done first, the grace period is cut short.
func (w *World) Terminate(ctx context.Context, number int, grace, lease time.Duration) (harness.Ending, error) {
	n, unlock, err := w.lock(number)
	if err != nil {
		return harness.Ending{}, err
	}
	defer unlock()
	e, err := w.terminate(ctx, n, grace, lease)
	if err != nil {
		return e, fmt.Errorf("stop node %d: %w", number, err)
	}
	return e, nil
}

func (w *World) terminate(ctx context.Context, n *node, grace, lease time.Duration) (e harness.Ending, err error) {
	if err := checkLease(lease); err != nil {
		return e, err
	}
	s, pid, err := w.inspect(ctx, n)
	if err != nil {
		return e, err
	}
	if !s.Up {
		return e, errors.New("it has no process")
	}
	// This can be asked only while the process is there, and matters only if it stays.
	var heeds bool
	heedsErr := w.host.call(ctx, agent.OpHeeds, pid, &heeds)

	n.paused.end()
	defer n.killed.set(n, lease, w.heal(n, "start", func(ctx context.Context) error { return w.start(ctx, n) }))
	asked := w.askToEnd(ctx, n, grace)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), healTimeout)
	defer cancel()
	if err := errors.Join(asked, w.kill(ctx, n)); err != nil {
		return e, err
	}
	c, err := w.engine.ContainerInspect(ctx, n.id())
	if err != nil {
		return e, err
	}
	if c.State.ExitCode != statusKilled {
		return harness.Ending{How: ending(c.State), Signalled: true}, nil
	}
	e = harness.Ending{How: "was killed after " + words.Span(grace), Signalled: heeds}
	if !heeds {
		e.How = "had no handler for it and " + e.How
	}
	return e, heedsErr
}

// askToEnd sends SIGTERM, and waits until the process is gone or the grace period is over.
func (w *World) askToEnd(ctx context.Context, n *node, grace time.Duration) error {
	w.watcher.expectStop(n.number)
	if err := w.signal(ctx, n, "TERM"); err != nil {
		return err
	}
	period, cancel := context.WithTimeout(ctx, grace)
	defer cancel()
	err := w.awaitEnd(period, n)
	if err != nil && period.Err() != nil {
		return ctx.Err()
	}
	return err
}
