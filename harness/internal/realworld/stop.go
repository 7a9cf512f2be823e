//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/linuxsig"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// statusKilled is the exit status that the engine reports after SIGKILL.
const statusKilled = 128 + int(linuxsig.Kill)

// Terminate implements [harness.World]. It sends the image's STOPSIGNAL, or SIGTERM, to the main process.
// That is process 1 of its namespace, which gets only the signals that it has asked for.
// If ctx is done first, the grace period is cut short.
func (ps *processes) Terminate(ctx context.Context, number int, grace, lease time.Duration) (harness.Ending, error) {
	n, unlock, err := ps.lock(number)
	if err != nil {
		return harness.Ending{}, err
	}
	defer unlock()
	e, err := ps.terminate(ctx, n, grace, lease)
	if err != nil {
		return e, fmt.Errorf("stop node %d: %w", number, err)
	}
	return e, nil
}

func (ps *processes) terminate(
	ctx context.Context, n *member, grace, lease time.Duration,
) (e harness.Ending, err error) {
	if err := checkLease(lease); err != nil {
		return e, err
	}
	s, pid, err := ps.inspect(ctx, n)
	if err != nil {
		return e, err
	}
	if !s.Up {
		return e, errors.New("it has no process")
	}
	c, err := ps.runtime.Inspect(ctx, n.id())
	if err != nil {
		return e, err
	}
	signal, err := linuxsig.ParseStop(c.StopSignal)
	if err != nil {
		return e, err
	}
	// The handler must be queried while the process runs, but matters only if it does not exit.
	var heeds bool
	heedsErr := ps.agents.host.call(ctx, agent.OpHeeds, agent.HeedsArgs{PID: pid, Signal: int(signal)}, &heeds)

	ps.of(n).paused.end()
	restart := func(ctx context.Context) error { return ps.start(ctx, n) }
	defer ps.of(n).killed.set(n, lease, ps.heal(n, "start", restart))
	asked := ps.askToEnd(ctx, n, signal, grace)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), healTimeout)
	defer cancel()
	if err := errors.Join(asked, ps.kill(ctx, n)); err != nil {
		return e, err
	}
	if c, err = ps.runtime.Inspect(ctx, n.id()); err != nil {
		return e, err
	}
	e.Signal = signal.InEnding()
	if c.ExitCode != statusKilled || signal == linuxsig.Kill {
		e.How, e.Signalled = ending(c), true
		return e, nil
	}
	e.How, e.Signalled = "was killed after "+textfmt.Span(grace), heeds
	if !heeds {
		e.How = "had no handler for it and " + e.How
	}
	return e, heedsErr
}

// askToEnd sends the signal, and waits until the process is gone or the grace period is over.
func (ps *processes) askToEnd(ctx context.Context, n *member, signal linuxsig.Signal, grace time.Duration) error {
	ps.watcher.expectStop(n.number, signal)
	if err := ps.signal(ctx, n, signal); err != nil {
		return err
	}
	period, cancel := context.WithTimeout(ctx, grace)
	defer cancel()
	err := ps.awaitEnd(period, n)
	if err != nil && period.Err() != nil {
		return ctx.Err()
	}
	return err
}
