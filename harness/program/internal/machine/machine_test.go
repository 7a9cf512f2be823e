package machine

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/linuxsig"
)

// events is a Clock that stands still but for run.
type events struct {
	now   int64
	queue []event // by time, and of one time in the order of At
}

type event struct {
	at int64
	f  func()
}

func (e *events) Now() int64 { return e.now }

func (e *events) At(at int64, f func()) {
	at = max(at, e.now)
	i, _ := slices.BinarySearchFunc(e.queue, at+1, func(e event, at int64) int { return cmp.Compare(e.at, at) })
	e.queue = slices.Insert(e.queue, i, event{at, f})
}

// run lets time pass until it is at.
func (e *events) run(at time.Duration) {
	for len(e.queue) > 0 && e.queue[0].at <= int64(at) {
		next := e.queue[0]
		e.queue = slices.Delete(e.queue, 0, 1)
		e.now = next.at
		next.f()
	}
	e.now = int64(at)
}

// newCluster makes a cluster of n machines. It fails the test if something is wrong.
func newCluster(t *testing.T, n int, seed uint64) (*Cluster, *events) {
	clock := &events{}
	c := New(Config{
		Clock: clock, Names: []string{"node0", "node1", "node2"}[:n], Seed: seed,
		Epoch: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC),
		Fail:  func(err error) { t.Error(err) },
	})
	t.Cleanup(c.Close)
	return c, clock
}

// guest is the program in testdata. It is built once.
var guest = sync.OnceValues(func() (*Executable, error) {
	dir, err := os.MkdirTemp("", "assay-machine")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, "guest.wasm")
	build := exec.Command("go", "build", "-trimpath", "-o", file, "./testdata/guest")
	build.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm")
	if out, err := build.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("%w\n%s", err, out)
	}
	return Load(context.Background(), file, dir)
})

func start(t *testing.T, m *Machine, args ...string) *[]Exit {
	x, err := guest()
	require.NoError(t, err)
	exits := new([]Exit)
	err = m.Start(x, Program{Args: append([]string{"guest"}, args...), Exited: func(e Exit) { *exits = append(*exits, e) }})
	require.NoError(t, err)
	return exits
}

func TestFilesClockAndPause(t *testing.T) {
	run := func(seed uint64, record *Record) (string, *Trail) {
		c, clock := newCluster(t, 1, seed)
		c.cfg.Record = record
		m := c.Machine(0)
		m.SetClock(harness.Clock{Offset: time.Hour})
		start(t, m, "files")
		clock.run(2500 * time.Millisecond)
		m.Pause()
		work := m.Status().Work
		clock.run(5500 * time.Millisecond)
		require.Equal(t, work, m.Status().Work)
		m.Resume()
		clock.run(6500 * time.Millisecond)
		m.Kill()
		start(t, m, "files")
		clock.run(7500 * time.Millisecond)
		m.LosePower()
		require.Nil(t, m.process)
		start(t, m, "files")
		clock.run(9 * time.Second)
		return string(m.Log()), c.Trail()
	}
	log, trail := run(1, nil)
	t.Log("\n" + log)
	require.Contains(t, log, `found "" at 2026-01-01T01:00:00Z`)
	require.Regexp(t, `2\.0.* tick 2s\n5\.5.* tick 5s\n6\.0.* tick 6s`, log, "of the ticks during the pause one came late, and the others are lost")
	require.Contains(t, log, `found "synced not synced" at 2026-01-01T01:00:06Z`, "SIGKILL leaves what was written")
	require.Regexp(t, `found "synced (not synced)?" at 2026-01-01T01:00:07Z`, log)
	require.Contains(t, log, "direct: 30\n", "with O_SYNC nothing is lost")

	_, again := run(1, nil)
	_, parted := trail.Parted(again)
	require.False(t, parted, "the same seed")
	_, other := run(2, nil)
	call, parted := trail.Parted(other)
	require.True(t, parted, "another seed")
	record := &Record{From: call, To: call + 1}
	run(2, record)
	require.Len(t, record.Calls, 1)
	require.Contains(t, record.Calls[0], "node0 random_get(")
}

func TestCalls(t *testing.T) {
	c, clock := newCluster(t, 1, 1)
	m := c.Machine(0)
	exits := start(t, m, "ops")
	var got []string
	call := func(text string) (forget func()) {
		return m.Call([]byte(text), nil, func(reply []byte, err error) {
			got = append(got, fmt.Sprintf("%v %q %v", time.Duration(clock.now).Round(100*time.Millisecond), reply, err))
		})
	}
	call("3s")
	call("200ms")
	forget := call("1s")
	clock.run(500 * time.Millisecond)
	forget()
	clock.run(2 * time.Second)
	call("2s")
	clock.run(3500 * time.Millisecond)
	m.Kill()
	call("1s")
	clock.run(4 * time.Second)
	require.Equal(t, []string{
		`200ms "slept 200ms" <nil>`,
		`3s "slept 3s" <nil>`,
		`3.5s "" the program does not run`,
		`3.5s "" the program does not run`,
	}, got)
	require.Empty(t, exits, "it did not end by itself")
}

// A program that sleeps for ten seconds feels what happens to its monotonic clock meanwhile,
// from the first second to the fifth.
func TestTimers(t *testing.T) {
	for fault, want := range map[harness.Clock]time.Duration{
		{Offset: time.Hour, Drift: 1}:              10 * time.Second,
		{Drift: 1, Monotonic: true}:                6 * time.Second,
		{Drift: -0.5, Monotonic: true}:             12 * time.Second,
		{Offset: 3 * time.Second, Monotonic: true}: 7 * time.Second,
		{Offset: time.Hour, Monotonic: true}:       time.Second,
	} {
		c, clock := newCluster(t, 1, 1)
		m := c.Machine(0)
		start(t, m, "ops")
		var woken time.Duration
		m.Call([]byte("10s"), nil, func([]byte, error) { woken = time.Duration(clock.now) })
		clock.run(time.Second)
		m.SetClock(fault)
		clock.run(5 * time.Second)
		m.SetClock(harness.Clock{})
		clock.run(time.Minute)
		require.Equal(t, want, woken.Round(10*time.Millisecond), fault)
	}
}

func TestExits(t *testing.T) {
	c, clock := newCluster(t, 3, 1)
	signals, spin, fail := start(t, c.Machine(0), "signals"), start(t, c.Machine(1), "spin"), start(t, c.Machine(2), "fail")
	clock.run(time.Second)
	require.Equal(t, 0, (*spin)[0].Status, "waiting without a sleep takes time too")
	require.Equal(t, "exited with status 2", (*fail)[0].How)
	require.Contains(t, string((*fail)[0].Log), "panic: on purpose")

	c.fuel = 1 << 20
	hang := start(t, c.Machine(1), "hang")
	clock.run(1500 * time.Millisecond)
	require.Equal(t, -1, (*hang)[0].Status)
	require.Equal(t, "computes forever: no host call during 1048576 passes of loops", (*hang)[0].How)
	require.Contains(t, string((*hang)[0].Log), "main.hang")

	m := c.Machine(0)
	for _, signal := range []linuxsig.Signal{15, 1, 2} {
		require.NoError(t, m.Signal(signal))
	}
	clock.run(2 * time.Second)
	require.Equal(t, 0, (*signals)[0].Status)
	require.Regexp(t, `signal 15\n.*signal 1\n.*signal 2\n`, string(m.Log()))
	require.ErrorIs(t, m.Signal(15), ErrDown)

	exits := start(t, m, "ops")
	clock.run(3 * time.Second)
	m.Pause()
	require.NoError(t, m.Signal(15))
	clock.run(4 * time.Second)
	require.Empty(t, exits)
	m.Resume()
	clock.run(5 * time.Second)
	require.Equal(t, "ended by signal 15", (*exits)[0].How, "it does not read its signals")

	exits = start(t, m, "ops")
	clock.run(6 * time.Second)
	require.NoError(t, m.Signal(10))
	clock.run(7 * time.Second)
	require.Empty(t, exits, "Go does nothing about SIGUSR1")
	require.NoError(t, m.Signal(3))
	clock.run(8 * time.Second)
	require.Equal(t, "exited with status 2", (*exits)[0].How)
	require.Contains(t, string((*exits)[0].Log), "SIGQUIT: quit\n")
}

func TestAProgramThatNeverBlocks(t *testing.T) {
	c, clock := newCluster(t, 1, 1)
	var failure error
	c.cfg.Fail = func(err error) { failure = err }
	start(t, c.Machine(0), "poll")
	clock.run(3 * time.Second)
	require.ErrorContains(t, failure, "never blocks")
	require.ErrorContains(t, failure, "an unknown function", "the guest has no file with symbols")
}

func TestConnections(t *testing.T) {
	c, clock := newCluster(t, 2, 1)
	server, client := c.Machine(0), c.Machine(1)
	since := 0
	log := func() string { // what the client has printed since
		all := string(client.Log())
		defer func() { since = len(all) }()
		return all[since:]
	}
	start(t, client, "dial")
	clock.run(1500 * time.Millisecond)
	require.Contains(t, log(), "lost: Connection refused")

	start(t, server, "serve")
	clock.run(5 * time.Second)
	require.Contains(t, log(), "hello after 0s")

	// A segment that is lost is sent again.
	c.Cut(1, 0)
	before := c.Traffic(1, 0)
	clock.run(7 * time.Second)
	cut := c.Traffic(1, 0)
	require.Greater(t, cut.Sent, before.Sent)
	require.Equal(t, before.Delivered, cut.Delivered)
	require.Empty(t, log())
	c.Restore(1, 0)
	clock.run(9 * time.Second)
	require.Contains(t, log(), "hello after 2.4s", "the fourth time that it is sent again")

	// The kernel tells of a process that has died, and nobody of a machine.
	server.Kill()
	clock.run(11 * time.Second)
	require.Regexp(t, "lost: (EOF|Connection reset)", log())
	start(t, server, "serve")
	clock.run(15 * time.Second)
	log()
	server.LosePower()
	clock.run(25 * time.Second)
	require.Empty(t, log())
	start(t, server, "serve")
	clock.run(40 * time.Second)
	require.Regexp(t, `lost: .*reset(.*\n)*.*hello after 0s`, log())
}

// Clusters that run at the same time share their programs, and nothing else.
func TestClustersAtOnce(t *testing.T) {
	x, err := guest()
	require.NoError(t, err)
	var all sync.WaitGroup
	clusters := make([]*Cluster, 8)
	for i := range clusters {
		c, clock := newCluster(t, 2, 1)
		clusters[i] = c
		start(t, c.Machine(0), "serve")
		start(t, c.Machine(1), "dial")
		all.Go(func() {
			for at := range 10 {
				clock.run(time.Duration(at) * 10 * time.Second)
				c.Machine(0).LosePower()
				_ = c.Machine(0).Start(x, Program{Args: []string{"guest", "serve"}}) // it is off
			}
		})
	}
	all.Wait()
	for _, c := range clusters {
		require.Equal(t, clusters[0].Trail().Hash(), c.Trail().Hash())
		require.Greater(t, c.Trail().Calls(), 1000)
	}
}
