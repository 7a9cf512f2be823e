//go:build !wasip1

package docker

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/docker/docker/api/types/volume"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/internal/base/ctxwait"
	"github.com/assay-chaos/assay/internal/domain/linked"
)

// reservePoll is the interval between two attempts to reserve a container.
const reservePoll = 500 * time.Millisecond

// reserve waits until no other run of any process uses a container, and returns its state. The reservation is a
// volume with the container's ID in its name, which keeps the labels of the run that created it first.
func (e *engine) reserve(
	ctx context.Context, run string, c linked.AdoptedContainer, logf backend.Logf,
) (backend.State, error) {
	name, awaited := "assay-adopted-"+c.ID, ""
	for {
		before, err := e.Inspect(ctx, c.ID)
		if err != nil {
			return before, err
		}
		v, err := e.VolumeCreate(ctx, volume.CreateOptions{Name: name, Labels: map[string]string{
			agent.LabelRun: run, agent.LabelAdopted: c.ID, agent.LabelAddr: lowestAddr(before).String(),
		}})
		if err != nil {
			return before, err
		}
		owner := v.Labels[agent.LabelRun]
		if owner == run {
			break
		}
		if owner != awaited {
			logf("waiting for the run %s, which is using container %s", owner, c.Name)
			awaited = owner
		}
		e.RemoveLeftovers(ctx, logf) // that run may be dead
		if !ctxwait.Sleep(ctx, reservePoll) {
			return before, fmt.Errorf("the run %s is still using it: %w", owner, context.Cause(ctx))
		}
	}

	state, err := e.Inspect(ctx, c.ID)
	if err == nil && (!state.Running || state.Paused) {
		// With the reservation, the cleanup would start it.
		err = errors.Join(errors.New("it is not running: start it before the test"), e.RemoveVolume(ctx, name))
	}
	return state, err
}
