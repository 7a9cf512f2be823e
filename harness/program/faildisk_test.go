package program

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
)

func failing(call harness.DiskCall) *nemesis.FailingDisk {
	return &nemesis.FailingDisk{Targets: []int{0}, Calls: []harness.DiskCall{call}}
}

// useDisk has node 0 make every sort of call.
func (c cluster) useDisk() error {
	if err := c.put(0, "synced", "1"); err != nil {
		return err
	}
	_, err := c.get(0, "synced")
	return err
}

// proves requires that a proof succeeds, and refutes that it fails, with these words.
func (c cluster) proves(proof func(context.Context, harness.World) (string, error), want string) {
	c.t.Helper()
	evidence, err := proof(c.t.Context(), c.World)
	require.NoError(c.t, err)
	require.Contains(c.t, evidence, want)
}

func (c cluster) refutes(proof func(context.Context, harness.World) (string, error), want string) {
	c.t.Helper()
	_, err := proof(c.t.Context(), c.World)
	require.ErrorContains(c.t, err, want)
}

func TestFailingDiskIsProvedByCalls(t *testing.T) {
	for call, told := range map[harness.DiskCall]string{
		harness.DiskRead: "input/output error", harness.DiskWrite: "input/output error", harness.DiskSync: "input/output error", harness.DiskAllocate: "no space left",
	} {
		t.Run(call.String(), func(t *testing.T) {
			c, f := start(t, Config{Nodes: 1, Seed: 1}), failing(call)
			require.NoError(t, f.Apply(t.Context(), c.World, 10*time.Second))
			c.proves(f.ProveApplied, "no call has met that yet")
			c.refutes(f.ProveInForce, "no node noticed")

			require.ErrorContains(t, c.useDisk(), told)
			c.proves(f.ProveInForce, "1 "+call.String()+" of n0 failed") // however late
			c.proves(f.ProveApplied, "1 "+call.String()+" of n0 failed with "+call.Errno())
			c.refutes(f.ProveHealed, "not in the requested state")

			c.pass(10 * time.Second)
			require.NoError(t, c.useDisk(), "the lease is over")
			c.refutes(f.ProveInForce, "healthy")
			require.NoError(t, failing(call).Apply(t.Context(), c.World, time.Minute))
			c.refutes(f.ProveInForce, "did not fail") // it is back, but was away

			require.NoError(t, f.Heal(t.Context(), c.World))
			c.proves(f.ProveHealed, "no call of n0 fails")

			f.Files = "*.log"
			require.NoError(t, f.Apply(t.Context(), c.World, time.Minute))
			require.NoError(t, c.useDisk())
			c.refutes(f.ProveInForce, "no node noticed")
		})
	}
}

// A node that stops over an error of its disk is started again when the disk works, and no
// other one is.
func TestFailingDiskEndsAProcess(t *testing.T) {
	const lease = 5 * time.Second
	for name, x := range map[string]struct {
		key            string
		after          time.Duration // the error
		unfelt, killed bool
		diskError      string
	}{
		"it exits":                 {key: "exit", diskError: "EIO"},
		"it panics, a while later": {key: "panic", after: 2 * time.Second, diskError: "EIO"},
		"it is killed as well":     {key: "exit", killed: true, diskError: "EIO"},
		"it has a bug":             {key: "bug"},
		"it exits long after":      {key: "exit", after: harness.ShuttingDown + time.Second},
		"it shuts down slowly":     {key: "exit", after: 2 * lease, diskError: "EIO"},
		"it has met no error":      {key: "exit", unfelt: true},
	} {
		t.Run(name, func(t *testing.T) {
			c, f := start(t, Config{Nodes: 1, Seed: 1}), failing(harness.DiskSync)
			require.NoError(t, f.Apply(t.Context(), c.World, lease))
			if !x.unfelt {
				require.Error(t, c.useDisk())
			}
			c.pass(x.after)
			require.Error(t, c.put(0, x.key, "1"))
			c.pass(time.Second)
			require.Equal(t, x.after > lease && x.diskError != "", c.status(0).Up)
			crashes, err := c.Crashes(t.Context())
			require.NoError(t, err)
			require.Len(t, crashes, 1)
			require.Equal(t, x.diskError, crashes[0].DiskError)
			if x.killed {
				require.NoError(t, c.Kill(t.Context(), 0, time.Minute))
			}

			c.pass(lease)
			back := x.diskError != "" && !x.killed
			require.Equal(t, back, c.status(0).Up)
			if back {
				c.proves(f.ProveHealed, "and was started again")
				require.NoError(t, c.useDisk())
			}
		})
	}
}

func TestLocksMappingsAndSpace(t *testing.T) {
	c := start(t, Config{Nodes: 1, Seed: 1})
	try := func(key string) string {
		told, err := c.get(0, key)
		require.NoError(t, err)
		return told
	}
	require.Equal(t, "busy true, waited 100ms", try("flock"))
	require.Equal(t, "written 61626364, truncated 61620000", try("mmap"))
	require.Equal(t, "1024 GiB", try("statfs"))
	require.NoError(t, failing(harness.DiskAllocate).Apply(t.Context(), c.World, time.Minute))
	require.Equal(t, "0 GiB", try("statfs"))
}

// stillFailing is a world in which calls go on failing, whatever it says of its disks.
type stillFailing struct{ *World }

func (w stillFailing) Felt(ctx context.Context, node int) (harness.Felt, error) {
	f, err := w.World.Felt(ctx, node)
	f.Failed[harness.DiskSync] += uint64(w.Now())
	return f, err
}

func TestFailingDiskThatIsNotHealed(t *testing.T) {
	c, f := start(t, Config{Nodes: 1, Seed: 1}), failing(harness.DiskSync)
	require.NoError(t, f.Apply(t.Context(), c.World, time.Minute))
	require.Error(t, c.useDisk())
	require.Error(t, c.put(0, "exit", "1"))
	require.NoError(t, c.Wipe(t.Context(), 0))
	require.NoError(t, f.Heal(t.Context(), c.World))
	c.refutes(f.ProveHealed, "was not started again")
	_, err := f.ProveHealed(t.Context(), stillFailing{c.World})
	require.ErrorContains(t, err, "its calls still fail")
}
