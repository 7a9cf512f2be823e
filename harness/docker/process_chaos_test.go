//go:build chaos

package docker_test

import (
	"context"
	"net/url"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/nemesis"
)

// soleNode is a cluster of one.
type soleNode struct {
	*testing.T
	w *docker.World
}

func (n soleNode) file(path string) (string, error) {
	return get(n.Context(), n.w.Addr(0), "/file", url.Values{"path": {path}})
}

// own returns what the node reads in a file, once it serves.
func (n soleNode) own(path string) (text string) {
	n.Helper()
	eventually(n.T, "it reads "+path, func() bool {
		var err error
		text, err = n.file(path)
		return err == nil
	})
	return text
}

// order has the node do something that it may not live to answer.
func (n soleNode) order(path, how string) {
	n.own("/proc/self/stat")
	_, _ = get(n.Context(), n.w.Addr(0), path, url.Values{"how": {how}})
}

func (n soleNode) shortOf(l harness.Limit) *nemesis.Shortage {
	n.Helper()
	n.own("/proc/self/stat")
	f := &nemesis.Shortage{Targets: []int{0}, Limit: l}
	require.NoError(n, f.Apply(n.Context(), n.w, lease))
	return f
}

// proves waits for a proof with these words.
func (n soleNode) proves(proof func(context.Context, harness.World) (string, error), want string) {
	n.Helper()
	require.EventuallyWithT(n, func(t *assert.CollectT) {
		evidence, err := proof(n.Context(), n.w)
		require.NoError(t, err)
		require.Contains(t, evidence, want)
	}, patience, 10*time.Millisecond)
}

func (n soleNode) heal(f harness.Fault, want string) {
	n.Helper()
	require.NoError(n, f.Heal(n.Context(), n.w))
	n.proves(f.ProveHealed, want)
}

func TestLimits(t *testing.T) { limits(soleNode{t, start(t, docker.Config{Nodes: 1})}) }

func limits(n soleNode) {
	ctx := n.Context()
	cpu, memory, files := harness.Limit{Of: harness.CPU, Share: 64}, harness.Limit{Of: harness.Memory, Bytes: 32 << 20}, harness.Limit{Of: harness.Descriptors, Spare: 50}
	for _, ample := range []harness.Limit{cpu, memory, files} {
		require.NoError(n, n.w.Supports(ample.Of.Capability()))
		f := n.shortOf(ample)
		_, err := f.ProveInForce(ctx, n.w)
		require.ErrorContains(n, err, "no node noticed")
		n.heal(f, "as before")
	}

	n.order("/spin", "")
	f := n.shortOf(harness.Limit{Of: harness.CPU, Share: 0.01})
	n.proves(f.ProveInForce, "n0 was throttled in")
	n.heal(f, "as before")

	f = n.shortOf(memory)
	n.order("/end", "memory")
	n.proves(f.ProveInForce, "n0 was killed for want of memory")
	n.heal(f, "and was started again")

	f = n.shortOf(files)
	n.order("/hoard", "")
	n.proves(f.ProveInForce, "n0 exited with status 1")
	n.heal(f, "and was started again")

	n.shortOf(memory)
	n.order("/end", "exit")
	var outOf []harness.Resource
	eventually(n.T, "it ends a third time", func() bool {
		crashes, _ := n.w.Crashes(ctx)
		outOf = nil
		for _, c := range crashes {
			outOf = append(outOf, c.OutOf)
		}
		return len(outOf) == 3
	})
	require.Equal(n, []harness.Resource{harness.Memory, harness.Descriptors, ""}, outOf, "a limit that was not met excuses nothing")
	require.Empty(n, n.w.Losses())
}

// The server is neither process 1 nor root.
func TestProcessesBehindAShell(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	need.Program(t, "ldd")
	n, ctx := soleNode{t, start(t, docker.Config{Nodes: 1, System: shellSystem{}})}, t.Context()
	before := n.own("/proc/self/limits")
	f := n.shortOf(harness.Limit{Of: harness.Descriptors})
	short, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
	defer cancel()
	_, _ = get(short, n.w.Addr(0), "/file", url.Values{"path": {"/"}}) // takes two: it may just have closed one
	n.proves(f.ProveInForce, "failed with EMFILE")
	require.NoError(t, n.w.SetLimit(ctx, 0, f.Limit, time.Millisecond))
	n.proves(f.ProveHealed, "as before") // by its lease
	require.Equal(t, before, n.own("/proc/self/limits"))

	n.order("/spin", "")
	pause := &nemesis.Pause{Targets: []int{0}, Signal: true}
	require.NoError(t, pause.Apply(ctx, n.w, lease))
	_, err := pause.ProveApplied(ctx, n.w)
	require.NoError(t, err)
	require.NoError(t, n.w.Suspend(ctx, 0, time.Millisecond))
	n.proves(pause.ProveHealed, "run again")
	n.own("/proc/self/stat")

	require.NoError(t, n.w.Suspend(ctx, 0, lease))
	loop := &nemesis.Kill{Targets: []int{0}, Restart: "loop", Lives: []time.Duration{time.Millisecond}}
	require.NoError(t, loop.Apply(ctx, n.w, lease))
	n.proves(loop.ProveApplied, "n0 had 1 process more")
	n.heal(loop, "new processes")
	n.own("/proc/self/stat")
	require.Empty(t, n.w.Losses())
}

// equippedSystem asks for all that a container can have.
type equippedSystem struct {
	testSystem
	dir string
}

func (s equippedSystem) Container(node int, peers []docker.Peer) docker.Container {
	c := s.testSystem.Container(node, peers)
	c.Mounts = []docker.Mount{{Source: s.dir, Target: "/rw"}, {Source: s.dir, Target: "/ro", ReadOnly: true}}
	c.Devices, c.Capabilities = []string{"/dev/fuse"}, []string{"IPC_LOCK"}
	c.CPUs, c.Memory = 0.25, 32<<20
	return c
}

func TestEquippedContainer(t *testing.T) {
	t.Parallel()
	need.EngineFUSE(t)
	dir := t.TempDir()
	n, ctx := soleNode{t, start(t, docker.Config{Nodes: 1, System: equippedSystem{dir: dir}})}, t.Context()
	equipped(n, dir)

	// A fault neither raises the node's own quota nor takes it away.
	quota := func() string {
		v1, _ := n.file("/sys/fs/cgroup/cpu/cpu.cfs_quota_us")
		v2, _ := n.file("/sys/fs/cgroup/cpu.max")
		return v1 + v2
	}
	for share, want := range map[float64]string{2: "25000", 0.2: "20000"} {
		f := n.shortOf(harness.Limit{Of: harness.CPU, Share: share})
		require.Regexp(t, `^`+want+`\b`, quota())
		n.heal(f, "as before")
		require.Regexp(t, `^25000\b`, quota())
	}

	n.order("/end", "memory")
	eventually(t, "it is killed at its own limit, which is a crash", func() bool {
		crashes, _ := n.w.Crashes(ctx)
		return len(crashes) == 1 && !crashes[0].Excused()
	})
}

// equipped sees that a node has the mounts, the device and the capability.
func equipped(n soleNode, dir string) {
	write := func(path string) error {
		_, err := get(n.Context(), n.w.Addr(0), "/file", url.Values{"path": {path}, "value": {"x"}})
		return err
	}
	require.NoError(n, write("/rw/f"))
	require.FileExists(n, dir+"/f")
	require.Equal(n, "x", n.own("/ro/f"))
	require.ErrorContains(n, write("/ro/f"), "read-only file system")
	require.ErrorContains(n, write("/dev/fuse"), "write /dev/fuse", "it can be opened, and takes no nonsense")
	for _, path := range []string{"/proc/sys", "/proc/irq"} {
		require.Contains(n, n.own("/proc/self/mountinfo"), path+" ro,", "the machine's kernel is not the node's to tune")
	}

	const ipcLock = 1 << 14
	caps, err := strconv.ParseUint(regexp.MustCompile(`CapEff:\s*(\w+)`).FindStringSubmatch(n.own("/proc/self/status"))[1], 16, 64)
	require.NoError(n, err)
	require.NotZero(n, caps&ipcLock)
}
