package program

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// kv is the store in testdata, which is its own clients too.
type kv struct{ args []string }

func (kv) Name() string     { return "kv" }
func (kv) Program() Program { return Program{Package: "./testdata/kv"} }
func (kv) Clients() Program { return kv{}.Program() }

func (s kv) Container(int, []docker.Peer) docker.Container {
	return docker.Container{Cmd: s.args, Ports: []int{80}, DataDir: "/data"}
}

var errElsewhere = errors.New("the clients' program is to be asked")

func (kv) Ready(context.Context, string) error { return errElsewhere }
func (kv) Open(context.Context, harness.World, int) (harness.Client, error) {
	return nil, errElsewhere
}
func (kv) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errElsewhere
}

// cluster is a world for tests.
type cluster struct {
	*World
	t *testing.T
}

func start(t *testing.T, cfg Config) cluster {
	t.Helper()
	testsize.Long(t)
	if cfg.System == nil {
		cfg.System = kv{}
	}
	cfg.Building = func(doing string) { t.Log(doing) }
	w, err := Start(t.Context(), cfg)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, w.Close(context.Background())) })
	return cluster{w, t}
}

// pass lets time pass.
func (c cluster) pass(d time.Duration) {
	c.t.Helper()
	require.NoError(c.t, c.Sleep(c.t.Context(), d))
}

// do uses a client of a node, for a second at most.
func (c cluster) do(node int, f func(ctx context.Context, s store) error) error {
	c.t.Helper()
	return c.Await(c.t.Context(), func(ctx context.Context) error {
		ctx, cancel := c.Timeout(ctx, time.Second)
		defer cancel()
		client, err := c.System().Open(ctx, c.World, node)
		if err != nil {
			return err
		}
		defer client.Close()
		return f(ctx, client.(store))
	})
}

type store interface {
	Get(ctx context.Context, key string) (string, error)
	Put(ctx context.Context, key, value string) error
}

func (c cluster) put(node int, key, value string) error {
	c.t.Helper()
	return c.do(node, func(ctx context.Context, s store) error { return s.Put(ctx, key, value) })
}

func (c cluster) get(node int, key string) (value string, err error) {
	c.t.Helper()
	err = c.do(node, func(ctx context.Context, s store) error {
		value, err = s.Get(ctx, key)
		return err
	})
	return value, err
}

func (c cluster) status(node int) harness.Status {
	c.t.Helper()
	s, err := c.Status(c.t.Context(), node)
	require.NoError(c.t, err)
	return s
}

type portless struct{ kv }

func (portless) Container(int, []docker.Peer) docker.Container { return docker.Container{} }

func TestNodesNeedAPort(t *testing.T) {
	_, err := Start(t.Context(), Config{System: portless{}, Nodes: 1})
	require.ErrorContains(t, err, "node 0 has no port")
}

func TestCut(t *testing.T) {
	c := start(t, Config{Nodes: 2, Seed: 1})
	there, back := harness.Link{From: 0, To: 1}, harness.Link{From: 1, To: 0}
	probe := func() []bool {
		open, err := c.Probe(t.Context(), []harness.Link{there, back})
		require.NoError(t, err)
		return open
	}
	require.NoError(t, c.put(0, "a@node1", "1"))
	require.Equal(t, []bool{true, true}, probe())

	// One way: node 1 hears node 0, which does not hear the answer.
	require.NoError(t, c.Cut(t.Context(), "cut", []harness.Link{back}, time.Minute))
	require.Equal(t, []bool{true, false}, probe())
	require.Error(t, c.put(0, "a@node1", "2"), "a connection that was there")
	value, err := c.get(1, "a")
	require.NoError(t, err)
	require.Equal(t, "2", value)

	// Both ways, in place of that, until the lease is over.
	require.NoError(t, c.Cut(t.Context(), "cut", []harness.Link{there, back}, 5*time.Second))
	require.Equal(t, []bool{false, false}, probe())
	require.Error(t, c.put(0, "b@node1", "3"))
	value, err = c.get(1, "b")
	require.NoError(t, err)
	require.Empty(t, value)
	c.pass(5 * time.Second)
	require.Equal(t, []bool{true, true}, probe())
	require.NoError(t, c.put(0, "a@node1", "4"))

	// Cuts of two names overlap.
	require.NoError(t, c.Cut(t.Context(), "cut", []harness.Link{there}, time.Minute))
	require.NoError(t, c.Cut(t.Context(), "another", []harness.Link{there, back}, time.Minute))
	require.NoError(t, c.Restore(t.Context(), "another"))
	require.Equal(t, []bool{false, true}, probe())
	require.NoError(t, c.Restore(t.Context(), "cut"))
	require.Equal(t, []bool{true, true}, probe())
}

// A datagram that is lost is not sent again. Nodes know their own addresses.
func TestDatagrams(t *testing.T) {
	c := start(t, Config{Nodes: 2, Seed: 1})
	require.NoError(t, c.put(0, "a~node1", "1"))
	there := []harness.Link{{From: 0, To: 1}}
	before, err := c.Traffic(t.Context(), there)
	require.NoError(t, err)
	require.NoError(t, c.Cut(t.Context(), "cut", there, time.Minute))
	require.Error(t, c.put(0, "a~node1", "2"))
	require.NoError(t, c.Restore(t.Context(), "cut"))
	c.pass(10 * time.Second)
	after, err := c.Traffic(t.Context(), there)
	require.NoError(t, err)
	require.Equal(t, harness.Traffic{Sent: before[0].Sent + 1, Delivered: before[0].Delivered}, after[0])
	value, err := c.get(1, "a")
	require.NoError(t, err)
	require.Equal(t, "1", value)
}

// Programs feel a bad link until its lease is over.
func TestBadLinks(t *testing.T) {
	c := start(t, Config{Nodes: 2, Seed: 1})
	there := harness.Link{From: 0, To: 1}
	const tcp, udp, first = "a@node1", "a~node1", 0.001
	put := func(key string) (time.Duration, error) {
		began := c.Now()
		err := c.put(0, key, "1")
		return time.Duration(c.Now() - began).Round(100 * time.Millisecond), err
	}
	for _, x := range []struct {
		bad   harness.Impairment
		key   string
		takes time.Duration
		fails bool
	}{
		{harness.Impairment{}, tcp, 0, false},
		{harness.Impairment{Effect: harness.LinkDelay, Share: 1, Delay: 300 * time.Millisecond}, tcp, 300 * time.Millisecond, false},
		{harness.Impairment{Effect: harness.LinkLoss, Share: first}, tcp, 200 * time.Millisecond, false},
		{harness.Impairment{Effect: harness.LinkLoss, Share: first}, udp, 100 * time.Millisecond, true},
		{harness.Impairment{Effect: harness.LinkReset, Share: 1}, tcp, 0, true},
		{harness.Impairment{Effect: harness.LinkReset, Share: 1}, udp, 0, false},
	} {
		require.NoError(t, c.SetLink(t.Context(), there, x.bad, time.Second))
		took, err := put(x.key)
		require.Equal(t, x.takes, took, x)
		require.Equal(t, x.fails, err != nil, "%v: %v", x, err)
		c.pass(time.Second)
		took, err = put(x.key)
		require.NoError(t, err, x)
		require.Zero(t, took, x)
	}

	require.NoError(t, c.SetLink(t.Context(), there, harness.Impairment{Effect: harness.LinkDuplicate, Share: 1, Delay: time.Second}, time.Minute))
	require.NoError(t, c.put(0, udp, "old"))
	require.NoError(t, c.put(0, tcp, "new"))
	c.pass(2 * time.Second)
	value, err := c.get(1, "a")
	require.NoError(t, err)
	require.Equal(t, "old", value, "the datagram came again, and the segment did not")
}

// A loss of power takes what was not synced. A kill takes nothing.
func TestKillAndPower(t *testing.T) {
	c := start(t, Config{Nodes: 1, Seed: 1})
	require.NoError(t, c.put(0, "synced", "1"))
	keys := []string{"a", "b", "c", "d", "e", "f", "g", "h"}
	for _, key := range keys {
		require.NoError(t, c.put(0, key, "1"))
	}
	require.NoError(t, c.Kill(t.Context(), 0, time.Minute))
	require.False(t, c.status(0).Up)
	require.NoError(t, c.Start(t.Context(), 0))
	for _, key := range keys {
		value, err := c.get(0, key)
		require.NoError(t, err)
		require.Equal(t, "1", value)
	}

	require.NoError(t, c.LosePower(t.Context(), []int{0}, harness.LoseAny, 2*time.Second))
	require.False(t, c.status(0).Up)
	_, err := c.get(0, "synced")
	require.Error(t, err)

	c.pass(2 * time.Second)
	require.Equal(t, uint64(3), c.status(0).Incarnation, "the lease is over")
	value, err := c.get(0, "synced")
	require.NoError(t, err)
	require.Equal(t, "1", value)
	lost := 0
	for _, key := range keys {
		if value, err = c.get(0, key); err != nil || value == "" {
			lost++
		}
	}
	felt, err := c.Felt(t.Context(), 0)
	require.NoError(t, err)
	require.EqualValues(t, len(keys), felt.Unsynced)
	require.EqualValues(t, lost, felt.Lost)
	require.Positive(t, lost)

	// Start does not wait for the lease, and ends it.
	require.NoError(t, c.Kill(t.Context(), 0, time.Minute))
	require.NoError(t, c.Start(t.Context(), 0))
	require.True(t, c.status(0).Up)
	c.pass(time.Minute)
	require.Equal(t, uint64(4), c.status(0).Incarnation)
	crashes, err := c.Crashes(t.Context())
	require.NoError(t, err)
	require.Empty(t, crashes, "it was killed")
}

// Who waits for a node to start learns that it was killed, or wiped, meanwhile.
func TestKillWhileStarting(t *testing.T) {
	c := start(t, Config{Nodes: 1, Seed: 1})
	for _, again := range []func() error{
		func() error { return c.Kill(t.Context(), 0, time.Minute) },
		func() error { return c.Wipe(t.Context(), 0) },
	} {
		require.NoError(t, c.Kill(t.Context(), 0, time.Minute))
		began := c.Now()
		err := c.Await(t.Context(), func(ctx context.Context) error {
			c.Go(ctx, func(context.Context) { require.NoError(t, again()) })
			return c.World.Start(ctx, 0)
		})
		require.ErrorContains(t, err, "node 0 was killed again while it was starting")
		require.Less(t, c.Now()-began, int64(bootTime))
		require.NoError(t, c.Start(t.Context(), 0))
	}
}

// A process that is asked to end has its grace period, and has not crashed however it ends.
func TestTerminate(t *testing.T) {
	c := start(t, Config{Nodes: 1, Seed: 1})
	for i, x := range []struct {
		linger, how string
		takes       time.Duration
	}{
		{"", "ended by signal 15", 0},
		{"1s", "exited with status 0", time.Second},
		{"-1s", "exited with status 2", 0},
		{"1h", "was killed after 2 s", 2 * time.Second},
	} {
		if x.linger != "" {
			require.NoError(t, c.put(0, "linger", x.linger))
		}
		began := c.Now()
		ended, err := c.Terminate(t.Context(), 0, 2*time.Second, 500*time.Millisecond)
		require.NoError(t, err)
		require.Equal(t, harness.Ending{How: x.how, Signalled: true}, ended)
		require.Equal(t, x.takes, time.Duration(c.Now()-began).Round(10*time.Millisecond))
		require.False(t, c.status(0).Up)
		felt, err := c.Felt(t.Context(), 0)
		require.NoError(t, err)
		require.EqualValues(t, i+1, felt.Signals)
		c.pass(time.Minute)
		require.EqualValues(t, i+2, c.status(0).Incarnation, "the lease is over, and the next process is left alone")
	}
	require.Error(t, c.put(0, "exit", "1"))
	crashes, err := c.Crashes(t.Context())
	require.NoError(t, err)
	require.Len(t, crashes, 2, "the panic, and the end that nobody asked for")
	require.Contains(t, crashes[0].Log, "close of closed channel")
}

func TestWipe(t *testing.T) {
	c := start(t, Config{Nodes: 1, Seed: 1})
	require.NoError(t, c.put(0, "synced", "1"))
	require.NoError(t, c.Wipe(t.Context(), 0))
	c.pass(time.Minute)
	require.False(t, c.status(0).Up, "this does not heal by itself")
	require.NoError(t, c.Start(t.Context(), 0))
	c.pass(time.Second)
	value, err := c.get(0, "synced")
	require.NoError(t, err)
	require.Empty(t, value)
}

func TestPause(t *testing.T) {
	c := start(t, Config{Nodes: 1, Seed: 1})
	require.NoError(t, c.Pause(t.Context(), 0, 10*time.Second))
	before := c.status(0)
	require.True(t, before.Up && before.Paused)
	require.Error(t, c.put(0, "a", "1"))
	require.Equal(t, before, c.status(0), "it does nothing")
	c.pass(10 * time.Second)
	require.False(t, c.status(0).Paused, "the lease is over")
	require.NoError(t, c.put(0, "a", "2"))

	require.NoError(t, c.Pause(t.Context(), 0, time.Minute))
	require.NoError(t, c.Resume(t.Context(), 0))
	require.NoError(t, c.put(0, "a", "3"))

	require.NoError(t, c.Kill(t.Context(), 0, time.Minute))
	require.ErrorContains(t, c.Pause(t.Context(), 0, time.Second), "node 0 is down")
}

func TestClock(t *testing.T) {
	c := start(t, Config{Nodes: 1, Seed: 1})
	// felt is how far the wall clock is off: for the node, and as the world says.
	felt := func() time.Duration {
		require.NoError(t, c.put(0, "a", "1")) // the answer carries a date
		f, err := c.Felt(t.Context(), 0)
		require.NoError(t, err)
		offset, within, err := c.ClockOffset(t.Context(), 0)
		require.NoError(t, err)
		require.Zero(t, within)
		require.InDelta(t, offset, f.ClockOffset, float64(time.Second))
		return offset
	}
	require.Zero(t, felt())
	require.NoError(t, c.SetClock(t.Context(), 0, harness.Clock{Offset: -time.Hour, Drift: 0.5}, time.Minute))
	c.pass(10 * time.Second)
	require.InDelta(t, -time.Hour+5*time.Second, felt(), float64(time.Second))
	require.NoError(t, c.Kill(t.Context(), 0, time.Minute))
	require.NoError(t, c.Start(t.Context(), 0))
	c.pass(time.Second)
	require.Less(t, felt(), -time.Minute, "a node that was restarted keeps its clock")
	c.pass(time.Minute)
	require.Zero(t, felt(), "the lease is over")
}

func TestCrashes(t *testing.T) {
	c := start(t, Config{Nodes: 3, Seed: 1, fuel: 1 << 26})
	want := []struct{ key, how, log string }{
		{"exit", "exited with status 3", "exiting as told"},
		{"panic", "exited with status 2", "panic: on purpose"},
		{"hang", "computes forever: no host call during 67108864 passes of loops", "main.put"},
	}
	for node, x := range want {
		require.Error(t, c.put(node, x.key, "1"))
		require.False(t, c.status(node).Up, x.key)
	}
	crashes, err := c.Crashes(t.Context())
	require.NoError(t, err)
	require.Len(t, crashes, len(want))
	require.Equal(t, 3, crashes[0].Status)
	for node, x := range want {
		require.Equal(t, node, crashes[node].Node)
		require.Equal(t, x.how, crashes[node].How)
		require.Contains(t, crashes[node].Log, x.log)
		require.NoError(t, c.Start(t.Context(), node))
	}
	c.pass(time.Second)
	for node := range want {
		require.NoError(t, c.put(node, "a", "1"), "it was started again")
	}
}

func TestNodesThatDoNotStart(t *testing.T) {
	testsize.Long(t)
	_, err := Start(t.Context(), Config{System: kv{args: []string{"no such disk"}}, Nodes: 2, Seed: 1})
	require.Error(t, err)
	require.Regexp(t, `node \d exited with status 1 before it was ready; the end of its log:\n.* no such disk\n`, err.Error())
}
