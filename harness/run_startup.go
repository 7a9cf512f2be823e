package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// A Preflight examines a healthy cluster, given the nodes that serve clients. It runs as a task of the world, so it
// changes the history of a simulated run. Its error ends the run.
type Preflight func(ctx context.Context, w World, serving []int) error

// startup takes the cluster from its first start to the point at which clients can connect.
type startup struct {
	*env
	roster   *roster
	episodes *episodeList
	ready    *readiness
}

// await waits for the cluster, and sets it up.
func (s *startup) await(ctx context.Context) error {
	if err := s.failedBoot(); err != nil {
		return err
	}
	if err := s.ready.awaitCluster(ctx); err != nil {
		return err
	}
	return s.prepare(ctx)
}

// prepare runs the system's setup step and the preflight, and makes the initial state of the disks durable. A
// simulated system without a setup step is left alone, so that its seeds keep their histories,
// unless a fault reorders names: that would often remove the directories that the start has created.
func (s *startup) prepare(ctx context.Context) error {
	if warning := s.clientWarning(); warning != "" {
		s.warn("%s", warning)
	}
	system, needsSetup := s.world.System().(Preparer)
	if needsSetup {
		err := s.startStep(ctx, "setup", func(ctx context.Context) error { return system.Setup(ctx, s.world) })
		if err != nil {
			return err
		}
	}
	if check := s.opts.Preflight; check != nil {
		err := s.world.Await(ctx, func(ctx context.Context) error { return check(ctx, s.world, s.roster.serving()) })
		if errors.Is(err, replylog.ErrInconclusive) {
			s.warn("%v", err)
		} else if err != nil {
			return err
		}
	}
	disks, ok := s.world.(DiskSyncer)
	reorders := s.episodes.have(ReordersNames) || s.test.Script != nil // a script may choose such a fault
	if !ok || s.world.Cooperative() && !needsSetup && !reorders {
		return nil
	}
	return s.startStep(ctx, "syncing the disks", func(ctx context.Context) error {
		if err := disks.SyncDisks(ctx); !errors.Is(err, errors.ErrUnsupported) {
			return err
		}
		return nil
	})
}

// startStep performs one step of the cluster's start, within the start timeout.
func (s *startup) startStep(ctx context.Context, name string, step func(context.Context) error) error {
	limit := cmp.Or(s.test.StartTimeout, s.opts.OpenTimeout)
	return s.world.Await(ctx, func(task context.Context) error {
		limited, cancel := s.world.Timeout(task, limit)
		defer cancel()
		s.steps.Add(1)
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
