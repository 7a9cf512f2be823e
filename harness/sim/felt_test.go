package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

// Only the system's own messages count, and where they arrive: a cut link lets none
// through, and a node that is down or paused is no matter of the network.
func TestTraffic(t *testing.T) {
	var got []arrival
	cfg := still()
	cfg.System = recording(&got)
	w := newWorld(t, cfg)
	links := []harness.Link{{From: 0, To: 1}, {From: 0, To: 2}, {From: 1, To: 0}}
	require.NoError(t, w.Cut(bg, "a", links[:1], time.Minute))
	require.NoError(t, w.Kill(bg, 2, time.Minute))
	require.NoError(t, w.Pause(bg, 0, time.Minute))
	for _, l := range links {
		w.send(l.From, l.To, "x")
		w.send(l.From, l.To, "y")
	}
	_, err := w.Probe(bg, links)
	require.NoError(t, err)
	pass(t, w, 10*time.Millisecond)
	require.NoError(t, w.Resume(bg, 0))
	pass(t, w, 10*time.Millisecond)

	traffic, err := w.Traffic(bg, links)
	require.NoError(t, err)
	require.Equal(t, []harness.Traffic{{Sent: 2}, {Sent: 2, Delivered: 2}, {Sent: 2, Delivered: 2}}, traffic)
	require.Len(t, got, 2)
}

// What a process was told, waited for and lost is noted.
func TestFelt(t *testing.T) {
	cfg := still()
	cfg.System = toy{func(h Host) (Node, error) {
		return &puppet{request: func(id uint64, req any) {
			h.Disk().Append("log", []byte("written"))
			if req == "sync" {
				h.Disk().Sync(1)
			}
			h.Reply(id, h.Wall())
		}}, nil
	}}
	w := newWorld(t, cfg)
	ask := func(req string) {
		_, err := w.Call(bg, 1, req)
		require.NoError(t, err)
	}
	felt := func() harness.Felt {
		f, err := w.Felt(bg, 1)
		require.NoError(t, err)
		return f
	}
	ask("sync")
	require.Equal(t, harness.Felt{ClockReads: 1, Syncs: 1, SyncTime: time.Millisecond, Served: [4]uint64{harness.DiskSync: 1}}, felt())

	require.NoError(t, w.SetClock(bg, 1, harness.Clock{Offset: -time.Second}, time.Minute))
	require.NoError(t, w.SetDisk(bg, 1, harness.Disk{Delay: time.Second}, time.Minute))
	require.Zero(t, felt().ClockOffset, "it has not looked")
	ask("sync")
	require.Equal(t, harness.Felt{ClockReads: 2, ClockOffset: -time.Second, Syncs: 2, SyncTime: time.Second + 2*time.Millisecond, SlowSyncs: 1, SlowSyncTime: 1001 * time.Millisecond,
		Served: [4]uint64{harness.DiskSync: 2}}, felt())

	pass(t, w, 2*time.Second)
	const writes = 100
	for range writes {
		ask("write")
	}
	size := w.Disk(1).Size("log")
	before := felt()
	require.NoError(t, w.Kill(bg, 1, time.Minute))
	require.Equal(t, before, felt(), "the machine lives on")
	require.Equal(t, size, w.Disk(1).Size("log"))
	require.NoError(t, w.LosePower(bg, []int{1}, harness.LoseAny, time.Minute))
	f := felt()
	require.EqualValues(t, writes, f.Unsynced)
	require.Positive(t, f.Lost)
	// The first of those that are lost may be torn.
	require.EqualValues(t, f.Lost, (size-w.Disk(1).Size("log")+6)/7, "as the file says")
	p, err := w.ProbeDisk(bg, 1)
	require.NoError(t, err)
	require.Zero(t, p.Spared)
}
