package relay

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

func needSocketFilters(t *testing.T) {
	listener, err := listenTCP("127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	control(listener, func(fd uintptr) { err = attachFilter(fd) })
	need.Facility(t, "permission to filter a TCP socket", err)
}

func TestADialWaitsUnderAPartition(t *testing.T) {
	needSocketFilters(t)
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
	require.NoError(t, r.Restore(t.Context(), "cut"))
	connect(t, r, node)
}

func TestAFirstDialIsCountedAndRefused(t *testing.T) {
	needSocketFilters(t)
	r, node := start(t)
	setDown(t, r, node, true)
	require.Zero(t, r.Requests())
	_, err := net.Dial("tcp", r.Address())
	require.ErrorContains(t, err, "refused")
	require.Positive(t, r.Requests())
}
