//go:build !wasip1

package docker

import (
	"context"
	"fmt"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

func (e *engine) Guard(ctx context.Context, startReaper func(socket string) error, logf backend.Logf) error {
	socket := e.socketPath()
	err := startReaper(socket)
	if err == nil {
		return nil
	}
	err = fmt.Errorf("docker: the reaper, which removes the containers if the harness is killed, "+
		"cannot use the engine's socket %s: %w; "+
		"set TESTCONTAINERS_DOCKER_SOCKET_OVERRIDE to the socket's path on the engine's host", socket, err)
	if !e.unguarded || ctx.Err() != nil {
		return fmt.Errorf("%w, or use --world local; in Go, Config.Unguarded permits a run without the reaper", err)
	}
	logf("%v", err)
	return nil
}

func (e *engine) WatchRemoval(ctx context.Context, id string) (wait func() error) {
	removed, failed := e.ContainerWait(ctx, id, container.WaitConditionRemoved)
	return func() error {
		select {
		case <-removed:
			return nil
		case err := <-failed:
			if cerrdefs.IsNotFound(err) {
				return nil
			}
			return err
		}
	}
}

func (e *engine) Sweep(ctx context.Context, run, keep string) error {
	http := e.http()
	defer http.CloseIdleConnections()
	if err := agent.Sweep(ctx, http, run, keep); err != nil {
		return fmt.Errorf("docker: %w (the next container run or `assay cleanup` removes it)", err)
	}
	return nil
}

func (e *engine) SweepUse(ctx context.Context, use string) error {
	http := e.http()
	defer http.CloseIdleConnections()
	return agent.SweepUse(ctx, http, use)
}
