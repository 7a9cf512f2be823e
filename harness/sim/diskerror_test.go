package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

type fallibleToy struct{ toy }

func (fallibleToy) HandlesDiskErrors() {}

// syncRecorder is a node that records the result of each sync.
type syncRecorder struct {
	puppet
	results *[]error
}

func (n *syncRecorder) Synced(uint64)                  { *n.results = append(*n.results, nil) }
func (n *syncRecorder) SyncFailed(_ uint64, err error) { *n.results = append(*n.results, err) }

func fallibleWorld(t *testing.T, seed uint64) (w *World, d *Disk, syncs *[]error) {
	syncs = new([]error)
	cfg := still()
	cfg.Nodes, cfg.Seed = 1, seed
	cfg.System = fallibleToy{toy{func(Host) (Node, error) { return &syncRecorder{results: syncs}, nil }}}
	w = newWorld(t, cfg)
	return w, w.Disk(0), syncs
}

func failCalls(t *testing.T, w *World, files harness.Files, calls ...harness.DiskCall) {
	d := harness.Disk{Files: files}
	for _, c := range calls {
		d.Fails[c] = true
	}
	require.NoError(t, w.SetDisk(bg, 0, d, time.Minute))
}

func TestDiskErrorsNeedAFallibleSystem(t *testing.T) {
	w, _ := diskWorld(t, 1, DiskConfig{})
	require.ErrorContains(t, w.Supports(harness.CanFailDisk), "implement sim.Fallible")
	var full harness.Disk
	full.Fails[harness.DiskAllocate] = true
	require.ErrorContains(t, w.SetDisk(bg, 0, full, time.Minute), "implement sim.Fallible")
}

func TestFailedCallsChangeNothing(t *testing.T) {
	w, d, _ := fallibleWorld(t, 1)
	require.NoError(t, d.TryAppend("log", []byte("a")))

	failCalls(t, w, "log", harness.DiskWrite, harness.DiskRead)
	require.ErrorIs(t, d.TryAppend("log", []byte("b")), ErrIO)
	require.NoError(t, d.TryAppend("other", []byte("b")))
	_, err := d.TryReadPart("log", 0, 1)
	require.ErrorIs(t, err, ErrIO)

	failCalls(t, w, "", harness.DiskAllocate)
	require.ErrorIs(t, d.TryAppend("new", nil), ErrNoSpace)
	require.ErrorIs(t, d.TryAppend("log", make([]byte, harness.PageSize)), ErrNoSpace)
	require.NoError(t, d.TryAppend("log", make([]byte, harness.PageSize-1)))
	first, err := d.TryReadPart("log", 0, 2)
	require.NoError(t, err)
	require.Equal(t, "a\x00", string(first))
	require.Equal(t, []string{"log", "other"}, d.Files())

	felt, err := w.Felt(bg, 0)
	require.NoError(t, err)
	require.EqualValues(t, []uint64{1, 1, 0, 2}, felt.Failed[:])
}

func TestRetriedSyncDoesNotWriteWhatFailed(t *testing.T) {
	for _, rewrite := range []bool{false, true} {
		w, d, syncs := fallibleWorld(t, 1)
		write := func(text string) {
			d.Append("log", []byte(text))
			d.Sync(0)
			pass(t, w, 2*time.Millisecond)
		}
		write("a")
		failCalls(t, w, "", harness.DiskSync)
		write("b")
		failCalls(t, w, "")
		want := "a\x00c"
		if rewrite {
			d.Truncate("log", 1)
			d.Append("log", []byte("b"))
			want = "abc"
		}
		write("c")
		require.Equal(t, []error{nil, ErrIO, nil}, *syncs)

		require.NoError(t, w.Kill(bg, 0, time.Minute))
		require.NoError(t, w.Start(bg, 0))
		before := d.Read("log")
		d.Truncate("log", 0) // undone by the power loss, and with it the removal of the hole
		require.NoError(t, w.LosePower(bg, []int{0}, harness.LoseUnsynced, time.Minute))
		require.Equal(t, want, string(d.Read("log")))
		require.Equal(t, "abc", string(before), "a kill keeps the page cache")
	}
}

func TestNodeThatADiskErrorKeptDownStartsAgain(t *testing.T) {
	cfg := still()
	cfg.Nodes, cfg.System = 1, fallibleToy{toy{func(h Host) (Node, error) {
		if err := h.Disk().TryAppend("log", []byte("boot")); err != nil {
			return nil, fmt.Errorf("counting the start: %w", err)
		}
		return new(puppet), nil
	}}}
	w := newWorld(t, cfg)
	require.NoError(t, w.Kill(bg, 0, time.Second))
	failCalls(t, w, "", harness.DiskWrite)
	pass(t, w, 2*time.Second)
	crashes, err := w.Crashes(bg)
	require.NoError(t, err)
	require.Len(t, crashes, 1)
	require.Equal(t, "EIO", crashes[0].DiskError)
	require.Nil(t, w.Node(0))

	failCalls(t, w, "")
	pass(t, w, time.Second)
	require.NotNil(t, w.Node(0))
}
