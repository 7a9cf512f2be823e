//go:build chaos

package docker_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/internal/base/warm"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

// warmScope returns a function that starts worlds on warm clusters. TestMain checks that nothing of them remains.
func warmScope(t *testing.T) func(docker.Config) *docker.World {
	ctx, release := warm.With(context.Background())
	t.Cleanup(release)
	return func(cfg docker.Config) *docker.World {
		t.Helper()
		need.World(t, need.Cluster{FaultyDisks: cfg.FaultyDisks, DiskMechanism: cfg.DiskMechanism})
		if cfg.System == nil {
			cfg.System = testSystem{}
		}
		cfg.Logf = t.Logf
		w, err := docker.Start(ctx, cfg)
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, w.Close(ctx)) })
		return w
	}
}

func TestWarmClusterIsolatesRuns(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	start := warmScope(t)
	links := []harness.Link{{From: 0, To: 1}, {From: 1, To: 0}}

	var last *docker.World
	var connection net.Conn
	for _, faulty := range []bool{true, false, false, true} {
		w := start(docker.Config{Nodes: 2, FaultyDisks: faulty, DiskMechanism: docker.FUSE})
		if last != nil {
			require.Equal(t, last.Run(), w.Run(), "the cluster is reused")
			require.Error(t, last.Cut(ctx, "late", links, lease), "a closed world has no access")

			require.NoError(t, connection.SetDeadline(time.Now().Add(patience)))
			_, err := connection.Read(make([]byte, 1))
			require.Error(t, err)
			require.NotErrorIs(t, err, os.ErrDeadlineExceeded, "the connection has ended")
		}
		requireFresh(t, w, links)

		var err error
		connection, err = net.Dial("tcp", w.Addr(0))
		require.NoError(t, err)
		defer connection.Close()
		leaveTraces(t, w, links)
		require.NoError(t, w.Close(ctx))
		last = w
	}
}

// leaveTraces leaves a file, an assertion, a crash with its log line, and active faults.
func leaveTraces(t *testing.T, w *docker.World, links []harness.Link) {
	ctx := t.Context()
	for _, path := range []string{"/put", "/assert"} {
		_, err := get(ctx, w.Addr(0), path, url.Values{"key": {"old"}, "message": {"old"}})
		require.NoError(t, err)
	}
	require.NotNil(t, w.Assertions(ctx))

	_, _ = get(ctx, w.Addr(1), "/end", url.Values{"how": {"exit"}}) // It does not respond.
	eventually(t, "the crash", func() bool {
		crashes, _ := w.Crashes(ctx)
		return len(crashes) == 1
	})

	require.NoError(t, w.SetClock(ctx, 0, harness.Clock{Offset: time.Hour}, lease))
	require.NoError(t, w.SetLink(ctx, links[0], harness.Impairment{Effect: harness.LinkLoss, Share: 1}, lease))
	require.NoError(t, w.Cut(ctx, "nodes", links, lease))
	if w.Supports(harness.CanCutClients) == nil {
		require.NoError(t, w.Cut(ctx, "clients", []harness.Link{{From: 0, To: harness.Clients}}, lease))
	}
	require.NoError(t, w.Pause(ctx, 0, lease))
}

func requireFresh(t *testing.T, w *docker.World, links []harness.Link) {
	ctx := t.Context()
	_, err := get(ctx, w.Addr(0), "/get", url.Values{"key": {"old"}})
	require.ErrorContains(t, err, "404")
	require.Nil(t, w.Assertions(ctx))
	requireTells(t, w, 0, 0)

	log, err := w.Log(ctx, 1)
	require.NoError(t, err)
	require.NotContains(t, string(log), "exit: 7")
	crashes, err := w.Crashes(ctx)
	require.NoError(t, err)
	require.Empty(t, crashes)
	require.Empty(t, w.Losses())

	carried, err := w.Carried(ctx, links[0])
	require.NoError(t, err)
	require.Zero(t, carried)
	_, err = get(ctx, w.Addr(0), "/timed", url.Values{"url": {"http://" + w.NodeAddr(1).String() + ":8080/ready"}})
	require.NoError(t, err, "no rule is left")
}

// The engine must fill and own a reused volume as it does a new one. Init fails if its file exists.
func TestWarmDisksAreInitializedAgain(t *testing.T) {
	t.Parallel()
	start := warmScope(t)

	var runs []string
	for _, user := range []string{"1000", "1001"} {
		system := adjustedSystem{adjust: func(c *docker.Container) {
			c.User = user
			c.Init = []string{"/testnode", "prepare", "/data"}
			c.ExtraDataDirs = []string{"/var/wal"}
		}}
		w := start(docker.Config{Nodes: 1, System: system, FaultyDisks: true, DiskMechanism: docker.FUSE})
		runs = append(runs, w.Run())

		_, err := get(t.Context(), w.Addr(0), "/file", url.Values{"path": {"/var/wal/old"}})
		require.ErrorContains(t, err, "no such file")
		_, err = get(t.Context(), w.Addr(0), "/file", url.Values{"path": {"/var/wal/old"}, "value": {"old"}})
		require.NoError(t, err)
		require.NoError(t, w.Close(t.Context()))
	}
	require.Equal(t, runs[0], runs[1])
}

// adjustedSystem is the test system with a different container.
type adjustedSystem struct {
	testSystem
	adjust func(*docker.Container)
}

func (s adjustedSystem) Container(node int, peers []docker.Peer) docker.Container {
	c := s.testSystem.Container(node, peers)
	s.adjust(&c)
	return c
}

func TestWarmClusterIsDiscarded(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	start := warmScope(t)
	plain := docker.Config{Nodes: 1}

	lost := start(plain)
	another(t).kills(lost.Run(), agent.RoleHost, -1)
	requireLoss(t, lost, false)
	require.NoError(t, lost.Close(ctx))
	require.Empty(t, leftOf(t, lost.Run()), "after a loss")

	edited := start(plain)
	_, err := get(ctx, edited.Addr(0), "/file", url.Values{"path": {"/etc/hosts"}, "value": {"# edited"}})
	require.NoError(t, err)
	require.NoError(t, edited.Close(ctx))
	require.Empty(t, leftOf(t, edited.Run()), "after a change to a file of the holder")

	idle := start(plain)
	require.NoError(t, idle.Close(ctx))
	other := another(t)
	require.NoError(t, other.ContainerPause(ctx, other.container(idle.Run(), agent.RoleHolder, 0)))
	unnamed := start(plain)
	require.Empty(t, leftOf(t, idle.Run()), "after interference while it was idle")

	require.NoError(t, unnamed.Close(ctx))
	privileged := start(docker.Config{Nodes: 1, System: adjustedSystem{adjust: func(c *docker.Container) {
		c.Hostname = "primary"
		c.Capabilities = []string{"NET_ADMIN"}
	}}})
	require.Empty(t, leftOf(t, unnamed.Run()), "for a different host name")

	require.NoError(t, privileged.Close(ctx))
	require.Empty(t, leftOf(t, privileged.Run()), "after a privileged node")
}

func TestHarnessDiesWithIdleCluster(t *testing.T) {
	t.Parallel()
	need.World(t, need.Cluster{FaultyDisks: true, DiskMechanism: docker.FUSE})
	victim := startVictim(t, envIdle+"=1")
	require.NotEmpty(t, leftOf(t, victim.run))

	require.NoError(t, victim.Process.Kill())
	require.Eventually(t, func() bool { return len(leftOf(t, victim.run)) == 0 }, lease, 200*time.Millisecond)
}

// envIdle makes a victim keep an idle cluster.
const envIdle = "ASSAY_TEST_IDLE"

func idleVictim(ctx context.Context) error {
	ctx, _ = warm.With(ctx)
	w, err := docker.Start(ctx, docker.Config{System: testSystem{}, Nodes: 2, FaultyDisks: true})
	if err != nil {
		return err
	}
	if err := w.Close(ctx); err != nil {
		return err
	}

	fmt.Println(w.Run())
	_, err = io.ReadAll(os.Stdin)
	return err
}
