//go:build !chaos

// Testcontainers looks for the engine once in a process, so this cannot live
// beside the tests that have one.

package docker_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/docker"
)

func TestNoEngine(t *testing.T) {
	t.Setenv("DOCKER_HOST", "unix:///nonexistent/docker.sock")
	// The user must know at once. Somebody who waits for the engine waits for good.
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	_, err := docker.Start(ctx, docker.Config{System: nothing{}, Nodes: 3})
	require.ErrorIs(t, err, docker.ErrNoEngine)
	require.ErrorContains(t, err, "/nonexistent/docker.sock")
	require.ErrorContains(t, err, "Start that engine")
	require.ErrorContains(t, err, "DOCKER_HOST")
	require.NoError(t, ctx.Err())
	t.Log(err)
}

func TestConfigIsChecked(t *testing.T) {
	_, err := docker.Start(t.Context(), docker.Config{Nodes: 3})
	require.ErrorContains(t, err, "Config.System")
	_, err = docker.Start(t.Context(), docker.Config{System: nothing{}})
	require.ErrorContains(t, err, "Config.Nodes is 0")
}

// nothing is never asked anything.
type nothing struct{ docker.System }
