//go:build chaos

package adopt

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	dockercontainer "github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/filters"
	"github.com/docker/docker/api/types/volume"
	dockerclient "github.com/docker/docker/client"
	redigo "github.com/gomodule/redigo/redis"
	"github.com/moby/moby/api/types/container"
	mobynetwork "github.com/moby/moby/api/types/network"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/network"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/redis"
	"github.com/assay-chaos/assay/internal/dev/testutil/localimage"
	"github.com/assay-chaos/assay/internal/dev/testutil/realtime"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

// envVictim has the IDs of the containers that this test binary adopts before it is killed.
const envVictim = "ASSAY_TEST_VICTIM"

const (
	lease    = time.Hour
	patience = time.Minute
	poll     = 50 * time.Millisecond
)

var config = Config{Driver: redis.Driver{}}

func TestMain(m *testing.M) {
	if ids := os.Getenv(envVictim); ids != "" {
		fmt.Fprintln(os.Stderr, victim(context.Background(), strings.Fields(ids)))
		os.Exit(1)
	}
	realtime.Overlap()
	os.Exit(m.Run())
}

// victim injects faults, prints its run, and waits.
func victim(ctx context.Context, ids []string) error {
	s, err := New(ctx, config, containerID(ids[0]), containerID(ids[1]))
	if err != nil {
		return err
	}
	w, err := start(ctx, s, nil)
	if err != nil {
		return err
	}
	if err := injectAll(ctx, w); err != nil {
		return err
	}
	fmt.Println(w.Run())
	_, err = io.Copy(io.Discard, os.Stdin)
	return err
}

func fromClients(node int) harness.Link { return harness.Link{From: harness.Clients, To: node} }

// injectAll injects faults of which [requireRestored] would notice each.
func injectAll(ctx context.Context, w *docker.World) error {
	return errors.Join(
		w.Cut(ctx, "clients", []harness.Link{fromClients(0), fromClients(1)}, lease),
		w.Kill(ctx, 1, lease),
		w.SetLink(ctx, fromClients(0), harness.Impairment{Effect: harness.LinkLoss, Share: 1}, lease),
		w.SetClock(ctx, 0, harness.Clock{Offset: 48 * time.Hour}, lease),
		w.Suspend(ctx, 0, lease),
		w.Pause(ctx, 0, lease))
}

func start(ctx context.Context, s *subject.Subject, logf func(string, ...any)) (*docker.World, error) {
	set := s.Settings[0]
	return docker.Start(ctx, docker.Config{System: set.System.(docker.System), Nodes: set.Nodes, Logf: logf})
}

func mustStart(t *testing.T, s *subject.Subject, logf func(string, ...any)) *docker.World {
	w, err := start(t.Context(), s, logf)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, w.Close(context.Background())) })
	return w
}

func newRedis(
	t *testing.T, image string, modify func(*container.HostConfig), options ...testcontainers.ContainerCustomizer,
) testcontainers.Container {
	c, err := testcontainers.Run(t.Context(), image, append(options,
		testcontainers.WithExposedPorts("6379/tcp"),
		testcontainers.WithCmd("redis-server", "--protected-mode", "no", "--appendonly", "yes"),
		testcontainers.WithHostConfigModifier(func(h *container.HostConfig) {
			localimage.KeepLocal("6379/tcp")(h)
			modify(h)
		}))...)
	testcontainers.CleanupContainer(t, c)
	require.NoError(t, err)
	return c
}

func unmodified(*container.HostConfig) {}

func onNewNetwork(t *testing.T, options ...network.NetworkCustomizer) testcontainers.ContainerCustomizer {
	n, err := network.New(t.Context(), options...)
	require.NoError(t, err)
	testcontainers.CleanupNetwork(t, n)
	return network.WithNetwork(nil, n)
}

// command waits until a container has answered a command of its owner.
func command(t *testing.T, c testcontainers.Container, name string, args ...any) (reply any) {
	port, err := c.MappedPort(t.Context(), "6379/tcp")
	require.NoError(t, err)
	require.EventuallyWithT(t, func(t *assert.CollectT) {
		conn, err := redigo.Dial("tcp", "127.0.0.1:"+port.Port(), redigo.DialReadTimeout(patience))
		require.NoError(t, err)
		defer conn.Close()
		reply, err = conn.Do(name, args...)
		require.NoError(t, err)
	}, patience, poll)
	return reply
}

func requireRestored(t *testing.T, run string, containers ...testcontainers.Container) {
	engine, err := dockerclient.NewClientWithOpts(dockerclient.FromEnv, dockerclient.WithAPIVersionNegotiation())
	require.NoError(t, err)
	defer engine.Close()
	ofRun := filters.NewArgs(filters.Arg("label", "assay.run="+run))
	require.Eventually(t, func() bool {
		agents, err := engine.ContainerList(t.Context(), dockercontainer.ListOptions{All: true, Filters: ofRun})
		return err == nil && len(agents) == 0
	}, patience, poll)
	volumes, err := engine.VolumeList(t.Context(), volume.ListOptions{Filters: ofRun})
	require.NoError(t, err)
	require.Empty(t, volumes.Volumes)
	for _, c := range containers {
		now, err := redigo.Int64s(command(t, c, "TIME"), nil)
		require.NoError(t, err)
		require.WithinDuration(t, time.Now(), time.Unix(now[0], 0), 24*time.Hour, "the clock is still skewed")
	}
}

func open(t *testing.T, w *docker.World, node int) workloads.KV {
	c, err := w.System().Open(t.Context(), w, node)
	require.NoError(t, err)
	t.Cleanup(func() { c.Close() })
	return c.(workloads.KV)
}

func TestRestartKeepsAddressesAndFaults(t *testing.T) {
	t.Parallel()
	ctx, image := t.Context(), localimage.Of(t, "redis-server")
	// The prefix is not a whole number of bytes, as in some of Docker's default pools.
	subnet := netip.PrefixFrom(netip.AddrFrom4([4]byte{198, 18, byte(os.Getpid()), 64}), 26)
	peers := onNewNetwork(t, network.WithIPAM(&mobynetwork.IPAM{Config: []mobynetwork.IPAMConfig{{Subnet: subnet}}}))
	always := func(h *container.HostConfig) { h.RestartPolicy.Name = container.RestartPolicyAlways }
	servers := []testcontainers.Container{newRedis(t, image, always, peers), newRedis(t, image, unmodified, peers)}
	w := mustStart(t, Subject(t, config, servers...), t.Logf)

	links := []harness.Link{{From: 0, To: 1}, {From: 1, To: 0}}
	delay := harness.Impairment{Effect: harness.LinkDelay, Share: 1, Delay: 5 * time.Millisecond}
	require.NoError(t, w.Cut(ctx, "one-way", links[:1], lease))
	require.NoError(t, w.SetLink(ctx, fromClients(1), delay, lease))
	client := open(t, w, 1)
	require.NoError(t, client.Put(ctx, "k", "1"))
	require.NoError(t, w.Kill(ctx, 0, lease))
	require.NoError(t, w.Kill(ctx, 1, lease))
	require.NoError(t, w.Start(ctx, 1), "the lower address of node 0 is free")
	arrived, err := w.Probe(ctx, links)
	require.NoError(t, err)
	require.Equal(t, []bool{false, true}, arrived)

	before, err := w.Carried(ctx, fromClients(1))
	require.NoError(t, err)
	require.Positive(t, before.Late, "the evidence survives the restart")
	command(t, servers[1], "PING")
	value, err := client.Get(ctx, "k")
	require.NoError(t, err, "the client follows the mapped port")
	require.Equal(t, "1", value)
	after, err := w.Carried(ctx, fromClients(1))
	require.NoError(t, err)
	require.Greater(t, after.Late, before.Late)

	require.ErrorContains(t, w.Wipe(ctx, 1), "cannot be added, removed or erased")
	crashes, err := w.Crashes(ctx)
	require.NoError(t, err)
	require.Empty(t, crashes)
	require.Empty(t, w.Losses())

	require.NoError(t, w.Start(ctx, 0))
	require.NoError(t, injectAll(ctx, w))
	require.NoError(t, w.Close(ctx))
	requireRestored(t, w.Run(), servers...)
	for i, c := range servers {
		addr, err := c.ContainerIP(ctx)
		require.NoError(t, err)
		require.Equal(t, w.NodeAddr(i).String(), addr)
	}
}

func TestRunsTakeTurnsAndShareNothing(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	ctx, image := t.Context(), localimage.Of(t, "redis-server")
	server := newRedis(t, image, unmodified, onNewNetwork(t))
	command(t, server, "SET", "k", "mine")
	first := mustStart(t, Subject(t, config, server), t.Logf)
	require.NoError(t, open(t, first, 0).Put(ctx, "k", "1"))
	require.NoError(t, first.Supports(harness.CanImpair))

	waited := false
	second := mustStart(t, Subject(t, config, server), func(format string, _ ...any) {
		if strings.HasPrefix(format, "waiting for the run") {
			waited = true
			require.NoError(t, first.Close(ctx))
		}
	})
	require.True(t, waited)
	require.NoError(t, second.Supports(harness.CanImpair), "the first run has left no rules")
	value, err := open(t, second, 0).Get(ctx, "k")
	require.NoError(t, err)
	require.Empty(t, value)
	require.Equal(t, []byte("mine"), command(t, server, "GET", "k"))

	_, _ = redis.Driver{}.Query(ctx, driver.Cluster{{Addr: second.Addr(0)}}, 0, "SHUTDOWN") // it has no reply
	var crashes []harness.Crash
	require.Eventually(t, func() bool {
		crashes, err = second.Crashes(ctx)
		return err == nil && len(crashes) == 1
	}, patience, poll)
	require.Contains(t, crashes[0].Log, "User requested shutdown")
	require.NotContains(t, crashes[0].Log, "Redis is starting", "that was before the run")
}

func TestKilledTestRestoresContainers(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	image := localimage.Of(t, "redis-server")
	peers := onNewNetwork(t)
	a, b := newRedis(t, image, unmodified, peers), newRedis(t, image, unmodified, peers)
	child := exec.CommandContext(t.Context(), os.Args[0])
	child.Env = append(os.Environ(), envVictim+"="+a.GetContainerID()+" "+b.GetContainerID())
	child.Stderr = os.Stderr
	_, err := child.StdinPipe()
	require.NoError(t, err)
	output, err := child.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, child.Start())
	run, err := bufio.NewReader(output).ReadString('\n')
	require.NoError(t, err)

	require.NoError(t, child.Process.Kill())
	require.ErrorContains(t, child.Wait(), "killed")
	requireRestored(t, strings.TrimSpace(run), a, b)
}

// The containers of this test never start.
func TestRefusals(t *testing.T) {
	t.Parallel()
	image, created := localimage.Of(t, "redis-server"), testcontainers.WithNoStart()
	specOf := func(c testcontainers.Container, faults string) *experiment.Spec {
		s := experiment.Default(Subject(t, config, c), experiment.Docker)
		s.Setting, s.Nodes, s.Nemesis = "adopted", 1, faults
		return &s
	}
	plain := newRedis(t, image, unmodified, created)
	with := func(modify func(*container.HostConfig)) testcontainers.Container {
		return newRedis(t, image, modify, created)
	}
	sharesPIDs := container.PidMode("container:" + plain.GetContainerID())
	for _, c := range []struct {
		fault, reason string
		container     testcontainers.Container
	}{
		{"power", "faulty disk", plain},
		{"partition:clients", "default network", plain},
		{"partition:clients", "exactly one", newRedis(t, image, unmodified, created, onNewNetwork(t), onNewNetwork(t))},
		{"partition:clients", "host's network", with(func(h *container.HostConfig) { h.NetworkMode = "host" })},
		{"kill", "AutoRemove", with(func(h *container.HostConfig) { h.AutoRemove = true })},
		{"kill", "tmpfs /data", with(func(h *container.HostConfig) { h.Tmpfs = map[string]string{"/data": ""} })},
		{"clock", "process namespace", with(func(h *container.HostConfig) { h.PidMode = sharesPIDs })},
	} {
		s := specOf(c.container, c.fault+",pause")
		require.ErrorContains(t, s.Validate(), c.reason)
		s.Adjust(experiment.DropDefaultFaults)
		require.Equal(t, "pause", s.Nemesis)
	}

	larger := specOf(plain, "pause")
	larger.Nodes = 3
	require.ErrorContains(t, larger.Validate(), "consists of 1 adopted container")
	_, err := New(t.Context(), Config{Driver: redis.Driver{}, Port: 6380}, plain)
	require.ErrorContains(t, err, "does not publish port 6380")
	_, err = start(t.Context(), Subject(t, config, plain), t.Logf)
	require.ErrorContains(t, err, "it is not running")
}
