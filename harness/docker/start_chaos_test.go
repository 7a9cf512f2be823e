//go:build chaos

package docker_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

// slowSystem answers what it is told to the question whether a node serves.
type slowSystem struct {
	testSystem
	ready func(ctx context.Context, addr string) error
}

func (s slowSystem) Ready(ctx context.Context, addr string) error { return s.ready(ctx, addr) }

// TestReadyIsAskedAgain: one question that nobody answers, as when a connection was made
// into nowhere, does not take the whole time of the start.
func TestReadyIsAskedAgain(t *testing.T) {
	t.Parallel()
	var asked atomic.Int32
	start(t, docker.Config{Nodes: 1, System: slowSystem{ready: func(ctx context.Context, addr string) error {
		if asked.Add(1) == 1 {
			select {} // it does not even heed its context
		}
		return testSystem{}.Ready(ctx, addr)
	}}})
	require.GreaterOrEqual(t, asked.Load(), int32(2))
}

func TestNotReadySaysTheLastAnswer(t *testing.T) {
	t.Parallel()
	need.Engine(t)
	var asked atomic.Int32
	_, err := docker.Start(t.Context(), docker.Config{Nodes: 1, StartTimeout: patience, System: slowSystem{ready: func(ctx context.Context, _ string) error {
		if asked.Add(1) == 1 {
			return errors.New("503: loading the last snapshot")
		}
		<-ctx.Done()
		return ctx.Err()
	}}})
	require.ErrorContains(t, err, "not ready within 15 s")
	require.ErrorContains(t, err, "last answer: 503: loading the last snapshot; the ")
	require.ErrorContains(t, err, "attempts got no answer")
}
