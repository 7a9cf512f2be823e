//go:build unix

package redis

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAConnectionThatTheServerHasClosedIsNotReused(t *testing.T) {
	for trusting, want := range map[bool]string{false: "ok", true: "unknown"} {
		c := open(t, Driver{}, clusterOf(1, newFake(t, script{"SET": timeOut})), 0)
		c.trusting = trusting
		require.NoError(t, c.Put(t.Context(), "k", "1"))

		_, err := c.last.socket.Read(make([]byte, 1)) // waits for the server
		require.ErrorIs(t, err, io.EOF)
		require.Equal(t, want, outcome(c.Put(t.Context(), "k", "2")))
	}
}

func TestAnOpenConnectionIsReused(t *testing.T) {
	c := open(t, Driver{}, clusterOf(1, newFake(t, script{"SET": "+OK"})), 0)
	require.NoError(t, c.Put(t.Context(), "k", "1"))
	first := c.last

	require.NoError(t, c.Put(t.Context(), "k", "2"))
	require.Same(t, first, c.last)
}
