package docker

import (
	"context"
	"io/fs"
	"path/filepath"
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

func TestRemedyFitsTheCause(t *testing.T) {
	require.ErrorContains(t, noEngine("", fs.ErrNotExist), "podman.socket")
	denied := noEngine("", fs.ErrPermission)
	require.ErrorContains(t, denied, "join its group")
	require.NotContains(t, denied.Error(), "install")
}

func TestFallbackSocket(t *testing.T) {
	present := t.TempDir()
	absent := filepath.Join(present, "absent")
	require.Equal(t, present, fallbackSocket([]string{absent}, []string{absent, present}))
	require.Empty(t, fallbackSocket([]string{absent, present}, []string{present}))
	require.Empty(t, fallbackSocket([]string{absent}, []string{absent}))
}
