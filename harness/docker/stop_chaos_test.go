//go:build chaos

package docker_test

import (
	"net/url"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/nemesis"
)

func TestStop(t *testing.T) {
	t.Parallel()
	w, ctx := start(t, docker.Config{Nodes: 1}), t.Context()
	serves := func() bool { return testSystem{}.Ready(ctx, w.Addr(0)) == nil }
	for _, c := range []struct {
		how    string
		grace  time.Duration
		proved bool
		want   string
	}{
		{"exit", lease, true, "n0 got SIGTERM and exited with status 3"},
		{"panic", lease, true, "n0 got SIGTERM and exited with status 2"},
		{"linger", 50 * time.Millisecond, true, "n0 got SIGTERM and was killed after 50"},
		{"ignore", 50 * time.Millisecond, false, "SIGTERM never reached its process, which had no handler"},
	} {
		_, err := get(ctx, w.Addr(0), "/term", url.Values{"how": {c.how}})
		require.NoError(t, err)
		stop := &nemesis.Kill{Targets: []int{0}, Grace: c.grace}
		require.NoError(t, stop.Apply(ctx, w, lease))
		if evidence, err := stop.ProveApplied(ctx, w); c.proved {
			require.NoError(t, err)
			require.Contains(t, evidence, c.want)
		} else {
			require.ErrorContains(t, err, c.want)
		}
		_, err = w.Terminate(ctx, 0, c.grace, lease)
		require.ErrorContains(t, err, "no process")
		require.NoError(t, stop.Heal(ctx, w))
		eventually(t, "it serves again", serves)
	}

	_, err := w.Terminate(ctx, 0, lease, time.Millisecond)
	require.NoError(t, err)
	eventually(t, "it is started after its lease", serves)

	crashes, err := w.Crashes(ctx)
	require.NoError(t, err)
	require.Len(t, crashes, 1, "it was asked to end, and not to panic")
	require.Contains(t, crashes[0].How, "close of closed channel")
	require.Empty(t, w.Losses())
}
