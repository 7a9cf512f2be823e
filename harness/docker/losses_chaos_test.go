//go:build chaos

package docker_test

import (
	"context"
	"errors"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/filters"
	"github.com/docker/docker/api/types/network"
	dockerclient "github.com/docker/docker/client"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// somebody is another user of the same engine.
type somebody struct {
	t *testing.T
	*dockerclient.Client
}

func another(t *testing.T) somebody {
	cli, err := dockerclient.NewClientWithOpts(dockerclient.FromEnv, dockerclient.WithAPIVersionNegotiation())
	require.NoError(t, err)
	t.Cleanup(func() { cli.Close() })
	return somebody{t, cli}
}

// container finds the one container of a run with a role, at a node; -1: at none.
func (s somebody) container(run, role string, node int) string {
	s.t.Helper()
	f := filters.NewArgs(filters.Arg("label", agent.LabelRun+"="+run), filters.Arg("label", agent.LabelRole+"="+role))
	if node >= 0 {
		f.Add("label", agent.LabelNode+"="+strconv.Itoa(node))
	}
	found, err := s.ContainerList(s.t.Context(), container.ListOptions{All: true, Filters: f})
	require.NoError(s.t, err)
	require.Len(s.t, found, 1, "%s %d of run %s", role, node, run)
	return found[0].ID
}

// network finds the network of a run.
func (s somebody) network(run string) string {
	s.t.Helper()
	found, err := s.NetworkList(s.t.Context(), network.ListOptions{Filters: filters.NewArgs(filters.Arg("label", agent.LabelRun+"="+run))})
	require.NoError(s.t, err)
	require.Len(s.t, found, 1)
	return found[0].ID
}

func (s somebody) kills(run, role string, node int) {
	s.t.Helper()
	require.NoError(s.t, s.ContainerKill(s.t.Context(), s.container(run, role, node), "KILL"))
}

// requireLoss waits for one loss and no other.
func requireLoss(t *testing.T, w *docker.World, fatal bool, words ...string) {
	t.Helper()
	eventually(t, "the loss is noticed", func() bool { return len(w.Losses()) > 0 })
	for _, word := range words {
		eventually(t, "it is told: "+word, func() bool {
			require.Len(t, w.Losses(), 1, "%+v", w.Losses())
			return strings.Contains(w.Losses()[0].What, word)
		})
	}
	l := w.Losses()[0]
	t.Logf("%+v", l)
	require.Equal(t, fatal, l.Fatal)
	require.InDelta(t, w.Now(), l.At, float64(patience))
}

// TestAgentsAreKilled kills what belongs to the world, and not to the system.
func TestAgentsAreKilled(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	for _, c := range []struct {
		name, role string
		node       int
		fatal      bool
		what       string
	}{
		{"the agent that cuts links", agent.RoleHost, -1, false, "cuts links between nodes was lost: it was killed by signal 9"},
		{"the clock's agent", agent.RoleClock, 1, false, "clock of node 1"},
		{"a holder", agent.RoleHolder, 1, true, "address of node 1 was lost: it was killed by signal 9"},
		{"the reaper", agent.RoleReaper, -1, true, "the reaper"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := start(t, docker.Config{Nodes: 2})
			link := []harness.Link{{From: 0, To: 1}}
			require.NoError(t, w.Cut(t.Context(), "a", link, lease))
			require.NoError(t, w.SetClock(t.Context(), 1, harness.Clock{Offset: -patience * 60}, lease))
			require.Empty(t, w.Losses())
			another(t).kills(w.Run(), c.role, c.node)
			requireLoss(t, w, c.fatal, c.what)
			switch c.role {
			case agent.RoleHost:
				eventually(t, "the kernel heals the link", func() bool {
					arrived, err := w.Probe(t.Context(), link)
					return err == nil && arrived[0]
				})
				_, err := w.Traffic(t.Context(), link)
				require.Error(t, err)
			case agent.RoleClock:
				require.NoError(t, w.SetClock(t.Context(), 1, harness.Clock{}, 0), "it can be healed all the same")
				offset, within, err := w.ClockOffset(t.Context(), 1)
				require.NoError(t, err)
				require.InDelta(t, 0, offset, float64(within+patience/1000))
			}
			if c.fatal {
				_, _, err := w.ClockOffset(t.Context(), 0)
				require.ErrorIs(t, err, harness.ErrWorldLost, "nobody talks to addresses that may be another's")
			}
		})
	}
}

// TestSomebodyElse does to nodes what the run does not know, each time in the middle
// of a fault that it undoes or disturbs.
func TestSomebodyElse(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	other := another(t)
	id := func(w *docker.World) string { return other.container(w.Run(), "node", 0) }
	status := func(t *testing.T, w *docker.World) harness.Status {
		s, err := w.Status(t.Context(), 0)
		require.NoError(t, err)
		return s
	}
	ctx := t.Context()
	for _, c := range []struct {
		name  string
		apply func(w *docker.World) error
		undo  func(w *docker.World) error
		shows func(before, after harness.Status) bool
		fatal bool
		what  string
	}{
		{
			"resumes a paused node, and pauses it again",
			func(w *docker.World) error { return w.Pause(ctx, 0, lease) },
			func(w *docker.World) error {
				if err := other.ContainerUnpause(ctx, id(w)); err != nil {
					return err
				}
				serves(t, w, 0) // it does some work
				return nil
			},
			func(before, after harness.Status) bool { return !after.Paused && after.Work > before.Work },
			false, "node 0 was resumed externally",
		},
		{
			"starts a killed node",
			func(w *docker.World) error { return w.Kill(ctx, 0, lease) },
			func(w *docker.World) error { return other.ContainerStart(ctx, id(w), container.StartOptions{}) },
			func(before, after harness.Status) bool { return after.Up && after.Incarnation != before.Incarnation },
			false, "node 0 was started externally",
		},
		{
			"restarts a node behind a partition",
			func(w *docker.World) error { return w.Cut(ctx, "a", []harness.Link{{From: 0, To: 1}}, lease) },
			func(w *docker.World) error { return other.ContainerRestart(ctx, id(w), container.StopOptions{}) },
			func(before, after harness.Status) bool { return after.Up && after.Incarnation != before.Incarnation },
			true, "node 0 was killed externally",
		},
		{
			"pauses a node",
			func(*docker.World) error { return nil },
			func(w *docker.World) error { return other.ContainerPause(ctx, id(w)) },
			func(_, after harness.Status) bool { return after.Paused },
			true, "node 0 was paused externally",
		},
		{
			"pauses a node while an echo may come",
			func(w *docker.World) error { return errors.Join(w.Pause(ctx, 0, lease), w.Resume(ctx, 0)) },
			func(w *docker.World) error {
				eventually(t, "the engine takes the pause", func() bool { return other.ContainerPause(ctx, id(w)) == nil })
				return nil
			},
			nil, true, "node 0 was paused externally",
		},
		{
			"removes a node",
			func(w *docker.World) error { return w.Kill(ctx, 0, lease) },
			func(w *docker.World) error {
				return other.ContainerRemove(ctx, id(w), container.RemoveOptions{})
			},
			nil, true, "node 0 was removed externally",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := start(t, docker.Config{Nodes: 2})
			require.NoError(t, c.apply(w))
			before := status(t, w)
			require.Empty(t, w.Losses())
			require.NoError(t, c.undo(w))
			if c.shows != nil {
				require.True(t, c.shows(before, status(t, w)), "%+v, then %+v", before, status(t, w))
			}
			requireLoss(t, w, c.fatal, c.what)
			crashes, err := w.Crashes(context.WithoutCancel(t.Context()))
			require.NoError(t, err)
			require.Empty(t, crashes, "it did not end by itself")
		})
	}
}

// TestSomebodyElseAndTheWorld does to what belongs to the world, and not to the system,
// what does not end it: it is as good as before when the run ends.
func TestSomebodyElseAndTheWorld(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	other := another(t)
	ctx := t.Context()
	pauses := func(role string, node int) func(*docker.World) error {
		return func(w *docker.World) error { return other.ContainerPause(ctx, other.container(w.Run(), role, node)) }
	}
	for _, c := range []struct {
		name  string
		do    func(w *docker.World) error
		fatal bool
		what  string
	}{
		{
			"takes a node off the network for a moment",
			func(w *docker.World) error {
				holder, net := other.container(w.Run(), agent.RoleHolder, 1), other.network(w.Run())
				if err := other.NetworkDisconnect(ctx, net, holder, true); err != nil {
					return err
				}
				return other.NetworkConnect(ctx, net, holder, nil)
			},
			true, "address of node 1 was disconnected externally",
		},
		{"pauses the agent that cuts links", pauses(agent.RoleHost, -1), false, "cuts links between nodes was paused externally"},
		{"pauses a clock's agent", pauses(agent.RoleClock, 1), false, "clock of node 1 was paused externally"},
		{"pauses a holder", pauses(agent.RoleHolder, 1), true, "address of node 1 was paused externally"},
		{"pauses the reaper", pauses(agent.RoleReaper, -1), true, "was paused externally"},
		{
			"stops the agent that cuts links",
			func(w *docker.World) error {
				return other.ContainerKill(ctx, other.container(w.Run(), agent.RoleHost, -1), "STOP")
			},
			false, "cuts links between nodes was stopped externally",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := start(t, docker.Config{Nodes: 2})
			require.NoError(t, w.Supports(harness.CanClock)) // the clocks' agents are there from now on
			require.Empty(t, w.Losses())
			require.NoError(t, c.do(w))
			requireLoss(t, w, c.fatal, c.what)
		})
	}
}

// TestCrashes lets nodes end by themselves, and not.
func TestCrashes(t *testing.T) {
	t.Parallel()
	w := start(t, docker.Config{Nodes: 4})
	ctx := t.Context()
	require.NoError(t, w.Kill(ctx, 0, lease))
	require.NoError(t, w.Start(ctx, 0))
	require.NoError(t, w.Pause(ctx, 0, lease))
	require.NoError(t, w.Kill(ctx, 0, lease))
	crashes, err := w.Crashes(ctx)
	require.NoError(t, err)
	require.Empty(t, crashes)

	// The engine needs to be told of more memory than there is before less.
	other := another(t)
	const limit = 24 << 20
	_, err = other.ContainerUpdate(ctx, other.container(w.Run(), "node", 3), container.UpdateConfig{
		Resources: container.Resources{Memory: limit, MemorySwap: limit},
	})
	require.NoError(t, err)
	for i, c := range []struct {
		node     int
		how, log string
		query    url.Values
	}{
		{1, "exited with status 7", "exit: 7", url.Values{"how": {"exit"}}},
		{2, "exited with status 2: panic: testnode was asked to", "goroutine", url.Values{"how": {"panic"}}},
		{3, "was killed for want of memory", "testnode", url.Values{"how": {"memory"}}},
	} {
		began := w.Now()
		_, err := get(ctx, w.Addr(c.node), "/end", c.query)
		require.Error(t, err)
		eventually(t, "it ends", func() bool {
			s, err := w.Status(ctx, c.node)
			return err == nil && !s.Up
		})
		// At once: a run may end at the moment at which a node does.
		crashes, err := w.Crashes(ctx)
		require.NoError(t, err)
		require.Len(t, crashes, i+1)
		crash := crashes[i]
		require.Equal(t, c.node, crash.Node)
		require.Equal(t, asTheEngineSaw(t, w, c.node, c.how), crash.How)
		require.Contains(t, crash.Log, c.log)
		require.True(t, began <= crash.At && crash.At <= w.Now(), "%d is not between %d and now", crash.At, began)
	}
	require.Empty(t, w.Losses(), "crashes are the system's own")
	require.NoError(t, w.Start(ctx, 1))
	serves(t, w, 1)
}

// asTheEngineSaw returns how a node that has exited must be described. containerd reports an OOM kill and the exit
// independently, and the engine records the former only if it arrives first. Without that record, the cause is unknown.
func asTheEngineSaw(t *testing.T, w *docker.World, node int, how string) string {
	t.Helper()
	other := another(t)
	c, err := other.ContainerInspect(t.Context(), other.container(w.Run(), "node", node))
	require.NoError(t, err)

	if how == harness.OOMKilled && !c.State.OOMKilled {
		return "was killed by signal 9"
	}
	return how
}
