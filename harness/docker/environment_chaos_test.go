//go:build chaos

package docker_test

import (
	"context"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/nemesis"
)

// fixed is the test system with a given image, and optionally a given container.
type fixed struct {
	testSystem
	image     docker.Image
	container *docker.Container
}

func (s fixed) Image(context.Context, string) (docker.Image, error) { return s.image, nil }

func (s fixed) Container(node int, peers []docker.Peer) docker.Container {
	if s.container != nil {
		return *s.container
	}
	return s.testSystem.Container(node, peers)
}

// cutClients checks that both directions between the clients and node 0 can be cut and are counted.
func cutClients(t *testing.T, w *docker.World) {
	ctx := t.Context()
	require.NoError(t, testSystem{}.Ready(ctx, w.Addr(0)))
	for _, l := range []harness.Link{{From: harness.Clients, To: 0}, {From: 0, To: harness.Clients}} {
		links := []harness.Link{l}
		require.NoError(t, w.Cut(ctx, "clients", links, lease))
		before, err := w.Traffic(ctx, links)
		require.NoError(t, err)
		require.Positive(t, before[0].Delivered)
		require.Error(t, testSystem{}.Ready(ctx, w.Addr(0)))
		after, err := w.Traffic(ctx, links)
		require.NoError(t, err)
		require.Greater(t, after[0].Sent, before[0].Sent)
		require.Equal(t, before[0].Delivered, after[0].Delivered)
		require.NoError(t, w.Restore(ctx, "clients"))
		eventually(t, "it serves again", func() bool { return testSystem{}.Ready(ctx, w.Addr(0)) == nil })
	}
}

func TestCutsWithoutTheBridge(t *testing.T) {
	testsize.Long(t)
	t.Run("the kernel refuses its rules", func(t *testing.T) {
		docker.DenyBridgeRules(t)
		w := start(t, docker.Config{Nodes: nodes})
		require.Contains(t, leftOf(t, w.Run()), "container /assay-"+w.Run()+"-filter0")
		for _, part := range []func(*testing.T, *docker.World){cutOneWay, cutsOverlap, cutLease, traffic, counted, cutClients} {
			part(t, w)
		}
		require.Empty(t, w.Losses())
		require.NoError(t, w.Close(t.Context()))
		require.Empty(t, leftOf(t, w.Run()))
	})
	t.Run("it is in another namespace", func(t *testing.T) {
		docker.HideBridge(t)
		w := start(t, docker.Config{Nodes: 1, FaultyDisks: true})
		require.Contains(t, leftOf(t, w.Run()), "container /assay-"+w.Run()+"-filter0")
		cutClients(t, w)
		require.NoError(t, onDisk{t, w}.append("written", "", 1))
		onDisk{t, w}.silent()
	})
}

func TestMountsThatDoNotPropagate(t *testing.T) {
	testsize.Long(t)
	need.EngineFUSE(t)
	docker.BlockPropagation(t)
	_, err := docker.Start(t.Context(), docker.Config{System: testSystem{}, Nodes: 1, FaultyDisks: true, DiskMechanism: docker.FUSE})
	require.ErrorContains(t, err, "does not propagate mounts")
}

func TestStopUnderAnInit(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	tini := need.Program(t, "tini-static")
	need.Engine(t)
	image, err := testSystem{}.Image(t.Context(), runtime.GOARCH)
	require.NoError(t, err)
	image.Files = append(image.Files, docker.File{Path: "/tini", Source: tini})
	image.Entrypoint = []string{"/tini", "--", "/testnode"}
	w, ctx := start(t, docker.Config{System: fixed{image: image}, Nodes: 1}), t.Context()
	for how, signalled := range map[string]bool{"linger": true, "ignore": false} {
		_, err := get(ctx, w.Addr(0), "/term", url.Values{"how": {how}})
		require.NoError(t, err)
		e, err := w.Terminate(ctx, 0, 50*time.Millisecond, lease)
		require.NoError(t, err)
		require.Equal(t, signalled, e.Signalled, how)
		require.NoError(t, w.Start(ctx, 0))
		eventually(t, "it serves again", func() bool { return testSystem{}.Ready(ctx, w.Addr(0)) == nil })
	}
}

func TestAnInitDistinguishesASegmentationFaultFromAnAbort(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	tini := need.Program(t, "tini-static")

	for name, c := range map[string]struct {
		local      bool
		entrypoint []string
		mayBeAbort bool
	}{
		"docker":           {false, []string{"/testnode"}, true},
		"docker with tini": {false, []string{"/tini", "--", "/testnode"}, false},
		"local":            {true, []string{"/testnode"}, true},
		"local with tini":  {true, []string{"/tini", "--", "/testnode"}, false},
	} {
		t.Run(name, func(t *testing.T) {
			ctx := t.Context()
			image, err := testSystem{}.Image(ctx, runtime.GOARCH)
			require.NoError(t, err)
			image.Files = append(image.Files, docker.File{Path: "/tini", Source: tini})
			image.Entrypoint = c.entrypoint
			w := start(t, docker.Config{Local: c.local, System: fixed{image: image}, Nodes: 1})

			_, err = get(ctx, w.Addr(0), "/end", url.Values{"how": {"sigsegv"}})
			require.Error(t, err)
			eventually(t, "it ends", func() bool {
				s, err := w.Status(ctx, 0)
				return err == nil && !s.Up
			})

			crashes, err := w.Crashes(ctx)
			require.NoError(t, err)
			require.Len(t, crashes, 1)
			require.Equal(t, c.mayBeAbort, crashes[0].MayBeAbort)
		})
	}
}

func TestStopSignalOfTheImage(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	need.Engine(t)
	image, err := testSystem{}.Image(t.Context(), runtime.GOARCH)
	require.NoError(t, err)
	ref := docker.ImportImage(t, image.Files, "/testnode", "SIGINT")
	w, ctx := start(t, docker.Config{System: fixed{image: docker.Image{Ref: ref}}, Nodes: 1}), t.Context()
	_, err = get(ctx, w.Addr(0), "/term", url.Values{"how": {"exit"}}) // with status 3, on SIGTERM only
	require.NoError(t, err)
	stop := &nemesis.Kill{Targets: []int{0}, Grace: lease}
	require.NoError(t, stop.Apply(ctx, w, lease))
	evidence, err := stop.ProveApplied(ctx, w)
	require.NoError(t, err)
	require.Contains(t, evidence, "n0 got SIGINT and ")
	require.NotContains(t, evidence, "status 3")
	require.Empty(t, w.Losses())
}

const envInside = "ASSAY_TEST_INSIDE"

// In a container there is no go command, so this binary is its own agent.
func init() {
	if os.Getenv(envInside) != "" || os.Getenv(agent.EnvRole) != "" {
		agent.MaybeMain()
	}
}

// TestHarnessInAContainer runs this test binary as a node that has the engine's socket. There it
// starts clusters of its own, and becomes ready if they work.
func TestHarnessInAContainer(t *testing.T) {
	t.Parallel()
	if os.Getenv(envInside) != "" {
		if clustersFromInside(t); !t.Failed() {
			t.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})))
		}
		return
	}
	self := need.StaticBinary(t)
	need.Engine(t)
	image, err := testSystem{}.Image(t.Context(), runtime.GOARCH)
	require.NoError(t, err)
	ref := docker.ImportImage(t, append(image.Files, docker.File{Path: "/test", Source: self}), "/test", "")
	start(t, docker.Config{Nodes: 1, StartTimeout: 5 * time.Minute, System: fixed{image: docker.Image{Ref: ref}, container: &docker.Container{
		Cmd: []string{"-test.run=^" + t.Name() + "$"}, Ports: []int{8080},
		Env:    map[string]string{envInside: "1", "DOCKER_HOST": "unix:///elsewhere/engine.sock", "TESTCONTAINERS_DOCKER_SOCKET_OVERRIDE": docker.SocketPath(t)},
		Mounts: []docker.Mount{{Source: docker.SocketPath(t), Target: "/elsewhere/engine.sock"}},
	}}})
}

func clustersFromInside(t *testing.T) {
	defaultRoute := func() string {
		routes, err := os.ReadFile("/proc/net/route")
		require.NoError(t, err)
		return regexp.MustCompile(`(?m)^\w+\t00000000\t\w+`).FindString(string(routes))
	}
	before := defaultRoute()
	system := fixed{image: docker.Image{Files: []docker.File{{Path: "/testnode", Source: "/testnode"}}, Entrypoint: []string{"/testnode"}}}
	w := start(t, docker.Config{System: system, Nodes: 1})
	require.Equal(t, w.NodeAddr(0).String()+":8080", w.Addr(0))
	require.NotEmpty(t, before)
	require.Equal(t, before, defaultRoute())
	cutClients(t, w)
	require.NoError(t, w.Close(t.Context()))
	require.Empty(t, leftOf(t, w.Run()))

	w = start(t, docker.Config{System: system, Nodes: 1, Publish: true})
	require.NotContains(t, w.Addr(0), "127.0.0.1")
	require.NoError(t, w.Close(t.Context()))
}
