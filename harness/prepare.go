package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// A Preflight examines a healthy cluster, given the nodes that serve clients. It runs as a task of the world, so it
// changes the history of a simulated run. Its error ends the run.
type Preflight func(ctx context.Context, w World, serving []int) error

// prepare runs the system's setup step and the preflight, and makes the initial state of the disks durable. A
// simulated system without a setup step is left alone, so that its seeds keep their histories,
// unless a fault reorders names: that would often remove the directories that the start has created.
func (r *run) prepare(ctx context.Context) error {
	system, needsSetup := r.world.System().(Preparer)
	if needsSetup {
		if err := r.startStep(ctx, "setup", func(ctx context.Context) error { return system.Setup(ctx, r.world) }); err != nil {
			return err
		}
	}
	if check := r.opts.Preflight; check != nil {
		err := r.world.Await(ctx, func(ctx context.Context) error { return check(ctx, r.world, r.roster.serving()) })
		if err != nil {
			return err
		}
	}
	disks, ok := r.world.(DiskSyncer)
	reorders := slices.ContainsFunc(r.test.Faults, func(e Episode) bool { return e.Traits.Any(ReordersNames) })
	if !ok || r.world.Cooperative() && !needsSetup && !reorders {
		return nil
	}
	return r.startStep(ctx, "syncing the disks", func(ctx context.Context) error {
		if err := disks.SyncDisks(ctx); !errors.Is(err, errors.ErrUnsupported) {
			return err
		}
		return nil
	})
}

// startStep performs one step of the cluster's start, within the start timeout.
func (r *run) startStep(ctx context.Context, name string, step func(context.Context) error) error {
	limit := cmp.Or(r.test.StartTimeout, r.opts.OpenTimeout)
	return r.world.Await(ctx, func(task context.Context) error {
		limited, cancel := r.world.Timeout(task, limit)
		defer cancel()
		r.steps.Add(1)
		switch err := guard(name, func() error { return step(limited) }); {
		case err == nil:
			return nil
		case limited.Err() != nil && task.Err() == nil:
			return fmt.Errorf("%s did not finish within %s (--start-timeout): %w", name, textfmt.Span(limit), err)
		case errors.Is(err, replylog.ErrClient):
			return err
		case errors.Is(err, errors.ErrUnsupported): // callers would read it as a rejected test, and discard the logs
			return fmt.Errorf("%s failed: %v", name, err)
		default:
			return fmt.Errorf("%s failed: %w", name, err)
		}
	})
}
