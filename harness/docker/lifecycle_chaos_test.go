//go:build chaos

package docker_test

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// staged has named images only. Node 0 starts after node 1, which has a setting for everything.
type staged struct {
	testSystem
	change func(*docker.Container) // of node 1
}

func (staged) Image(context.Context, string) (docker.Image, error) {
	return docker.Image{}, errors.New("no node uses this image")
}

func (s staged) NamedImage(ctx context.Context, arch, name string) (docker.Image, error) {
	image, err := s.testSystem.Image(ctx, arch)
	image.Files = append(image.Files, docker.File{Path: "/image", Data: []byte(name)})
	return image, err
}

func (s staged) Container(node int, peers []docker.Peer) docker.Container {
	c := s.testSystem.Container(node, peers)
	if c.Image = "Old one"; node != 1 {
		c.After = []int{1}
		if node == 2 { // a spare, or an initial node that must not delay the report of a failure
			c.After, c.Init = nil, []string{"/testnode", "hang"}
		}
		return c
	}
	c.Hostname, c.User, c.WorkDir, c.ShmSize = "primary", fmt.Sprint(stagedUser), "/data", 8<<20
	c.Ulimits = map[string]docker.Ulimit{"core": {Soft: 1024, Hard: 2048}}
	c.Env, c.Init = map[string]string{"VERSION": "1"}, []string{"/testnode", "prepare", "/data"}
	c.Variants = map[string]docker.Variant{
		harness.FirstStart: {Env: map[string]string{"MODE": "first"}},
		harness.Upgraded:   {Image: "new", Env: map[string]string{"VERSION": "2"}},
		"rescue":           {Env: map[string]string{"MODE": "rescue"}},
	}
	if s.change != nil {
		s.change(&c)
	}
	return c
}

const stagedUser = 1000

func (staged) Ready(context.Context, string) error { return errors.New("NodeReady replaces Ready") }

func (s staged) NodeReady(ctx context.Context, world harness.World, node int) error {
	w := world.(*docker.World)
	if w.Addr(0) == "" || w.Addr(1) == "" {
		panic("a node has no address yet")
	}
	return s.testSystem.Ready(ctx, w.Addr(node))
}

func inBothWorlds(t *testing.T, test func(t *testing.T, local bool)) {
	t.Run("docker", func(t *testing.T) {
		need.Engine(t)
		test(t, false)
	})
	t.Run("local", func(t *testing.T) {
		need.Local(t)
		test(t, true)
	})
}

func TestLifecycle(t *testing.T) {
	t.Parallel()
	inBothWorlds(t, func(t *testing.T, local bool) {
		ctx := t.Context()
		w := start(t, docker.Config{System: staged{}, Nodes: 2, Spares: 1, Local: local, FaultyDisks: true})
		run := func(node int, args ...string) (string, error) {
			return w.RunCommand(ctx, node, append([]string{"/testnode"}, args...))
		}
		holds := func(path, want string) {
			t.Helper()
			got, err := get(ctx, w.Addr(1), "/file", url.Values{"path": {path}})
			require.NoError(t, err)
			require.Equal(t, want, got)
		}
		runsAs := func(version, mode, image string) {
			t.Helper()
			eventually(t, "node 1 serves", func() bool { return w.Ready(ctx, 1) == nil })
			got, err := run(1, "describe")
			require.NoError(t, err)
			require.Equal(t, fmt.Sprintf("host=primary dir=/data uid=%d core=1024/2048 shm=8 version=%s mode=%s", stagedUser, version, mode), got)
			holds("/image", image)
		}
		runsAs("1", "first", "Old one")
		second, err := w.Status(ctx, 0)
		require.NoError(t, err)
		first, err := w.Status(ctx, 1)
		require.NoError(t, err)
		require.Less(t, first.Incarnation, second.Incarnation, "the start order")

		for name, node := range map[string]int{"n0": 0, "n1": 1, "primary": 1, "n2": 2} {
			got, err := run(0, "lookup", name)
			require.NoError(t, err)
			require.Equal(t, "["+w.NodeAddr(node).String()+"]", got)
		}
		got, err := run(0, "lookup", "localhost")
		require.NoError(t, err)
		require.Contains(t, got, "127.0.0.1")
		_, err = run(0, "lookup", "absent.invalid")
		require.ErrorContains(t, err, "lookup absent.invalid")

		_, err = run(0, "fail")
		require.EqualError(t, err, "command /testnode on node 0: exited with status 3: to stdout: to stderr")
		_, err = w.RunCommand(ctx, 0, []string{"/missing"})
		require.ErrorContains(t, err, "no such file")
		_, err = run(2, "describe")
		require.ErrorContains(t, err, "the node is not running")
		short, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
		defer cancel()
		_, err = w.RunCommand(short, 0, []string{"/testnode", "hang"})
		require.ErrorIs(t, err, context.DeadlineExceeded)

		require.NoError(t, w.Start(ctx, 1), "a running node keeps its variant")
		runsAs("1", "first", "Old one")
		require.ErrorContains(t, w.StartVariant(ctx, 1, "rescue"), "it is running")
		require.ErrorContains(t, w.StartVariant(ctx, 0, "rescue"), `no variant "rescue"`)

		syncedByHarness(t, w, 1)
		holds("/data/key-init", "by 1")
		runsAs("1", "", "Old one")

		_, _ = get(ctx, w.Addr(1), "/end", url.Values{"how": {"exit"}}) // it gets no answer
		eventually(t, "node 1 exits", func() bool { s, err := w.Status(ctx, 1); return err == nil && !s.Up })
		require.NoError(t, w.StartVariant(ctx, 1, harness.Upgraded))
		runsAs("2", "", "new")
		require.NoError(t, w.Kill(ctx, 1, lease))
		require.NoError(t, w.StartVariant(ctx, 1, "rescue"))
		runsAs("2", "rescue", "new")
		require.NoError(t, w.SetClock(ctx, 1, harness.Clock{Offset: time.Hour}, lease))
		require.NoError(t, w.Kill(ctx, 1, time.Millisecond)) // the lease restarts it
		runsAs("2", "", "new")
		holds("/data/key-init", "by 1")
		offset, _, err := w.ClockOffset(ctx, 1)
		require.NoError(t, err)
		require.Equal(t, time.Hour, offset.Round(time.Minute))

		require.NoError(t, w.Wipe(ctx, 1))
		require.NoError(t, w.Start(ctx, 1))
		runsAs("2", "first", "new")
		holds("/data/key-init", "by 2")

		log, err := w.Log(ctx, 1)
		require.NoError(t, err)
		require.Equal(t, 2, strings.Count(string(log), "prepared\n"), "%s", log)
		require.Equal(t, 6, strings.Count(string(log), "testnode 1 on"), "%s", log)
		crashes, err := w.Crashes(ctx)
		require.NoError(t, err)
		require.Len(t, crashes, 1)
		require.Contains(t, crashes[0].Log, "exit: 7")
		require.Empty(t, w.Losses())
	})
}

// syncedByHarness requires that a power loss after SyncDisks loses nothing, and restarts the node.
func syncedByHarness(t *testing.T, w *docker.World, node int) {
	ctx := t.Context()
	_, err := get(ctx, w.Addr(node), "/append", url.Values{"key": {"setup"}, "pages": {"10"}})
	require.NoError(t, err)
	require.NoError(t, w.SyncDisks(ctx))
	// Every mechanism must see a write, or LosePower reports that the fault was only a kill.
	_, err = get(ctx, w.Addr(node), "/append", url.Values{"key": {"load"}, "pages": {"1"}})
	require.NoError(t, err)
	require.NoError(t, w.LosePower(ctx, []int{node}, harness.LoseAny, lease))
	felt, err := w.Felt(ctx, node)
	require.NoError(t, err)
	require.Zero(t, felt.Syncs)
	require.LessOrEqual(t, felt.Unsynced, uint64(1))
	require.NoError(t, w.Start(ctx, node))
	eventually(t, "the node serves", func() bool { return w.Ready(ctx, node) == nil })
	text, err := get(ctx, w.Addr(node), "/get", url.Values{"key": {"setup"}})
	require.NoError(t, err)
	require.Equal(t, 10*os.Getpagesize(), strings.Count(text, "x"))
}

func TestLifecycleWithoutFUSE(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	for _, m := range []docker.DiskMechanism{docker.Ext4, docker.UndoLog} {
		t.Run(string(m), func(t *testing.T) {
			w := start(t, docker.Config{System: staged{}, Nodes: 2, FaultyDisks: true, DiskMechanism: m})
			syncedByHarness(t, w, 1)
			got, err := get(t.Context(), w.Addr(1), "/get", url.Values{"key": {"init"}})
			require.NoError(t, err)
			require.Equal(t, "by 1", got)
			require.NoError(t, w.Wipe(t.Context(), 1))
			require.NoError(t, w.Start(t.Context(), 1), "Init fails unless the disk is empty")
		})
	}
}

func TestLifecycleFailures(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	inBothWorlds(t, func(t *testing.T, local bool) {
		for want, change := range map[string]func(*docker.Container){
			"node 1: init (/testnode): exited with status 3; the end of its output: ": func(c *docker.Container) { c.Init[1] = "fail" },
			"node 1 is not ready: its process has exited":                             func(c *docker.Container) { c.Cmd = []string{"fail"} },
		} {
			_, err := docker.Start(t.Context(), docker.Config{System: staged{change: change}, Nodes: 3, Local: local, StartTimeout: time.Hour})
			require.ErrorContains(t, err, want)
			require.ErrorContains(t, err, "to stderr")
			require.NotRegexp(t, "node [02]", err.Error())
			var failed *harness.StartError
			require.ErrorAs(t, err, &failed)
			require.Empty(t, failed.Logs[0])
			require.Contains(t, string(failed.Logs[1]), "to stdout")
		}
	})
}

// twoDirs has its server's files in its second data directory.
type twoDirs struct{ testSystem }

func (s twoDirs) Container(node int, peers []docker.Peer) docker.Container {
	c := s.testSystem.Container(node, peers)
	c.DataDir, c.ExtraDataDirs, c.User = "/var/first", []string{"/data"}, fmt.Sprint(stagedUser)
	c.Env, c.Init = map[string]string{"VERSION": "1"}, []string{"/testnode", "prepare", "/data"}
	return c
}

func TestExtraDataDirsAreInitializedAndWiped(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	for name, cfg := range map[string]docker.Config{
		"docker": {FaultyDisks: true}, "local": {Local: true, FaultyDisks: true}, "plain": {Local: true},
	} {
		t.Run(name, func(t *testing.T) {
			cfg.System, cfg.Nodes = twoDirs{}, 1
			w, ctx := start(t, cfg), t.Context()
			require.NoError(t, w.Wipe(ctx, 0))
			require.NoError(t, w.Start(ctx, 0)) // Init fails if its file still exists
			serves(t, w, 0)
			got, err := get(ctx, w.Addr(0), "/file", url.Values{"path": {"/data/key-init"}})
			require.NoError(t, err)
			require.Equal(t, "by 1", got)
		})
	}
}
