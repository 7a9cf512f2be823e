package relay

import (
	"context"
	"net"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func TestADialWaitsUnderAPartition(t *testing.T) {
	r, node := start(t)
	require.NoError(t, r.Cut(t.Context(), "cut", []harness.Link{r.requests.link}, 0))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	result := make(chan error, 1)
	go func() {
		_, err := new(net.Dialer).DialContext(ctx, "tcp", r.Address())
		result <- err
	}()
	repeated := func() bool { return r.Requests() >= 2 }
	require.Eventually(t, repeated, time.Minute, time.Millisecond)
	cancel()
	require.ErrorIs(t, <-result, context.Canceled)
	require.False(t, r.AdmittedDials())
	require.NoError(t, r.Restore(t.Context(), "cut"))
	connect(t, r, node)
}

func TestAFirstDialIsCountedAndRefused(t *testing.T) {
	r, node := start(t)
	setDown(t, r, node, true)
	require.Zero(t, r.Requests())
	_, err := net.Dial("tcp", r.Address())
	require.ErrorContains(t, err, "refused")
	require.Positive(t, r.Requests())
}

// A partition can begin during a handshake. The highest TTL lets this one complete as such a handshake would.
func TestAConnectionDoesNotInheritAPartition(t *testing.T) {
	r, node := start(t)
	require.NoError(t, r.Cut(t.Context(), "cut", []harness.Link{r.requests.link}, 0))
	setTTL := func(ttl int) func(uintptr) {
		return func(fd uintptr) {
			require.NoError(t, syscall.SetsockoptInt(int(fd), syscall.IPPROTO_IP, syscall.IP_TTL, ttl))
		}
	}
	dialer := net.Dialer{Control: func(_, _ string, c syscall.RawConn) error { return c.Control(setTTL(maxTTL)) }}
	client, err := dialer.Dial("tcp", r.Address())
	require.NoError(t, err)
	defer client.Close()
	control(client.(*net.TCPConn), setTTL(64))
	require.NoError(t, r.Restore(t.Context(), "cut"))
	server, err := node.listener.Accept()
	require.NoError(t, err)
	defer server.Close()
	requirePasses(t, client, server)
}
