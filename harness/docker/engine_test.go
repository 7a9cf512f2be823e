package docker

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
)

// Ctrl-C ends the wait for an engine that hangs. Testcontainers asks one only once in a process,
// so this waits behind somebody else who does.
func TestEngineThatHangs(t *testing.T) {
	t.Setenv("DOCKER_HOST", "")
	connecting.Lock()
	defer connecting.Unlock()
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	_, err := connect(ctx)
	require.ErrorIs(t, err, context.Canceled)
}
