//go:build chaos

package docker_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	dockerclient "github.com/docker/docker/client"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/dev/testutil/realtime"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// envVictim makes this test binary a harness that is going to die.
const envVictim = "ASSAY_TEST_VICTIM"

// envLocal makes it one of the world local.
const envLocal = "ASSAY_TEST_LOCAL"

func TestMain(m *testing.M) {
	if os.Getenv(envVictim) != "" {
		if err := victim(context.Background()); err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
		os.Exit(1) // it is killed before
	}
	realtime.Overlap()
	checkLeaks := docker.WatchLeaks()
	status := m.Run()
	if err := checkLeaks(); err != nil {
		fmt.Fprintln(os.Stderr, "FAIL:", err)
		status = 1
	}
	os.Exit(status)
}

// victim starts a world with every fault in force, says which, and waits.
func victim(ctx context.Context) error {
	if os.Getenv(envIdle) != "" {
		return idleVictim(ctx)
	}

	w, err := docker.Start(ctx, docker.Config{System: testSystem{}, Local: os.Getenv(envLocal) != "", Nodes: 3, Spares: 2, FaultyDisks: os.Getenv(envFaultyDisks) != ""})
	if err != nil {
		return err
	}
	const lease = time.Hour
	for _, fault := range []func() error{
		func() error { return w.Cut(ctx, "a", []harness.Link{{From: 0, To: 1}}, lease) },
		func() error { return w.SetClock(ctx, 0, harness.Clock{Offset: time.Hour}, lease) },
		func() error { return w.SetLink(ctx, there, lossy, lease) },
		func() error { return w.Pause(ctx, 1, lease) },
		func() error { return w.Kill(ctx, 2, lease) },
		func() error { return w.Start(ctx, 3) },
		func() error { return w.Start(ctx, 4) },
		func() error { return w.Wipe(ctx, 4) },
	} {
		if err := fault(); err != nil {
			return err
		}
	}
	fmt.Println(w.Run())
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		// What was lost, whenever it is asked.
		if err := json.NewEncoder(os.Stdout).Encode(w.Losses()); err != nil {
			return err
		}
	}
	return nil
}

// process is a harness in a process of its own, with every fault in force.
type process struct {
	*exec.Cmd
	in  io.Writer
	out *bufio.Reader
	run string
}

func startVictim(t *testing.T, env ...string) *process {
	t.Helper()
	p := &process{Cmd: exec.CommandContext(t.Context(), os.Args[0])}
	p.Env = append(append(os.Environ(), envVictim+"=1"), env...)
	p.Stderr = os.Stderr
	stdin, err := p.StdinPipe()
	require.NoError(t, err)
	stdout, err := p.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, p.Start())
	t.Cleanup(func() {
		_ = p.Process.Kill() // the one that only stands still
		_ = p.Wait()         // "signal: killed"
	})
	p.in, p.out = stdin, bufio.NewReader(stdout)
	line, err := p.out.ReadString('\n')
	require.NoError(t, err, "the victim's run")
	p.run = strings.TrimSpace(line)
	return p
}

// losses asks the victim what it has lost.
func (p *process) losses(t *testing.T) []harness.Loss {
	t.Helper()
	_, err := io.WriteString(p.in, "?\n")
	require.NoError(t, err)
	line, err := p.out.ReadBytes('\n')
	require.NoError(t, err)
	var all []harness.Loss
	require.NoError(t, json.Unmarshal(line, &all))
	return all
}

// everyPart is the number of objects that a victim has on the engine: those of a run with four nodes,
// a spare's holder, a link agent for each holder, and a clock agent.
const everyPart = partsPerRun + 4*partsPerNode + 1 + 5 + 1

// TestHarnessDies kills a harness in two ways with every fault in force, and
// requires that nothing of its run remains.
func TestHarnessDies(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	need.Engine(t)
	for name, signal := range map[string]syscall.Signal{"killed": syscall.SIGKILL, "stopped dead": syscall.SIGSTOP} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			victim := startVictim(t)
			run := victim.run
			require.Len(t, leftOf(t, run), everyPart)

			require.NoError(t, victim.Process.Signal(signal))
			began := time.Now()
			// The faults are leased for an hour, so only the run's lease can have removed them.
			require.Eventually(t, func() bool { return len(leftOf(t, run)) == 0 }, agent.RunLease+patience, 100*time.Millisecond)
			t.Logf("nothing left after %v", time.Since(began).Round(time.Millisecond))
			if signal != syscall.SIGSTOP {
				return
			}
			// A laptop's lid opens again. The very first look must see it: the next
			// thing that a run does may be its verdict.
			require.NoError(t, victim.Process.Signal(syscall.SIGCONT))
			lost := victim.losses(t)
			require.Len(t, lost, 1, "what follows from it is not told: %+v", lost)
			require.True(t, lost[0].Fatal)
			require.Contains(t, lost[0].What, "the harness stalled for")
		})
	}
}

// TestEngineLost cuts a harness off from its engine.
func TestEngineLost(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	need.Engine(t)
	cli, err := dockerclient.NewClientWithOpts(dockerclient.FromEnv)
	require.NoError(t, err)
	defer cli.Close()
	path := filepath.Join(t.TempDir(), "engine.sock")
	proxy, err := net.Listen("unix", path)
	require.NoError(t, err)
	ctx, cut := context.WithCancel(t.Context())
	defer cut()
	context.AfterFunc(ctx, func() { proxy.Close() })
	go func() {
		for {
			c, err := proxy.Accept()
			if err != nil {
				return
			}
			go forward(ctx, c.(*net.UnixConn), cli.Dialer())
		}
	}()
	// The reaper is on the engine's machine, and does not come this way.
	victim := startVictim(t, "DOCKER_HOST=unix://"+path, "TESTCONTAINERS_DOCKER_SOCKET_OVERRIDE=/var/run/docker.sock")
	require.Empty(t, victim.losses(t))
	cut()
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		lost := victim.losses(t)
		require.NotEmpty(c, lost)
		last := lost[len(lost)-1]
		require.True(c, last.Fatal, last.What)
		require.Contains(c, last.What, "container engine")
	}, patience, 20*time.Millisecond)
	t.Logf("%+v", victim.losses(t))
	require.Eventually(t, func() bool { return len(leftOf(t, victim.run)) == 0 }, 2*agent.RunLease, 100*time.Millisecond, "its reaper knows")
}

// forward is one connection to the engine, until ctx is done.
func forward(ctx context.Context, c *net.UnixConn, dial func(context.Context) (net.Conn, error)) {
	defer c.Close()
	engine, err := dial(ctx)
	if err != nil {
		return
	}
	defer engine.Close()
	defer context.AfterFunc(ctx, func() { c.Close(); engine.Close() })()
	go func() {
		_, _ = io.Copy(engine, c)
		_ = engine.(*net.UnixConn).CloseWrite()
	}()
	_, _ = io.Copy(untilDone{ctx, c}, engine)
}

// untilDone writes until its context is done. The proxy closes its connections one by one, so the engine could
// otherwise answer on one of them after another has ended, and the harness would rightly not consider it lost.
type untilDone struct {
	ctx context.Context
	to  io.Writer
}

func (w untilDone) Write(p []byte) (int, error) {
	if err := w.ctx.Err(); err != nil {
		return 0, err
	}
	return w.to.Write(p)
}

// TestLeftovers kills a harness and its reaper, and lets the next run find what they
// left, while another run is alive.
func TestLeftovers(t *testing.T) {
	testsize.Long(t)
	need.Engine(t)
	alive := startVictim(t)
	dead := startVictim(t)
	another(t).kills(dead.run, agent.RoleReaper, -1)
	require.NoError(t, dead.Process.Kill())
	require.Eventually(t, func() bool {
		found, _, err := docker.Cleanup(t.Context(), true)
		require.NoError(t, err)
		require.False(t, slices.ContainsFunc(found, func(l docker.Leftover) bool { return l.Run == alive.run }))
		i := slices.IndexFunc(found, func(l docker.Leftover) bool { return l.Run == dead.run })
		if i >= 0 {
			t.Log(found[i])
			require.Equal(t, []int{1, 4 + volumesPerRun}, []int{found[i].Networks, found[i].Volumes})
		}
		// Another run that starts now, in another test, may be quicker.
		return i >= 0 || len(leftOf(t, dead.run)) == 0
	}, 3*agent.RunLease, 200*time.Millisecond, "it is found when its lease is over")

	start(t, docker.Config{Nodes: 1})
	require.Empty(t, leftOf(t, dead.run), "the next run removes it")
	require.Len(t, leftOf(t, alive.run), everyPart, "who is alive is left alone")
	require.Empty(t, alive.losses(t))
}
