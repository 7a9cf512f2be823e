package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/outage/outagetest"
)

func TestChosenLoss(t *testing.T) {
	outagetest.Run(t, func(t *testing.T, loss harness.PowerLoss) outagetest.Left {
		w, d := diskWorld(t, 1, DiskConfig{})
		d.Append("old", nil)
		d.journal.Clear()
		for range outagetest.Writes {
			d.Append("old", make([]byte, outagetest.Size))
		}
		d.Rename("old", "new")
		require.NoError(t, w.LosePower(bg, []int{0}, loss, time.Minute))
		return outagetest.Left{Bytes: len(d.Read("old")) + len(d.Read("new")), Renamed: d.Size("old") < 0, Felt: d.m.felt}
	})
}

func TestLieSparesOtherFiles(t *testing.T) {
	w, d := diskWorld(t, 1, DiskConfig{})
	require.NoError(t, w.SetDisk(bg, 0, harness.Disk{Lying: true, Files: "lied"}, time.Minute))
	d.Append("lied", []byte("x"))
	d.Append("other", []byte("x"))
	d.endSync(d.journal.Seq())
	require.NoError(t, w.LosePower(bg, []int{0}, harness.LoseUnsynced, time.Minute))
	require.Empty(t, d.Read("lied"))
	require.Equal(t, "x", string(d.Read("other")))
}

func TestSyncDisksMakesEarlierWritesDurable(t *testing.T) {
	w, d := diskWorld(t, 1, DiskConfig{})
	d.Append("log", []byte("setup"))
	require.NoError(t, w.SyncDisks(bg))
	d.Append("log", []byte(" and load"))
	require.NoError(t, w.LosePower(bg, []int{0}, harness.LoseUnsynced, time.Minute))
	require.Equal(t, "setup", string(d.Read("log")))
}

func TestPaddingKeepsNoLengthAfterALostTruncation(t *testing.T) {
	left := map[string]bool{}
	for seed := range uint64(20) {
		w, d := diskWorld(t, seed, DiskConfig{})
		d.Append("log", []byte("old"))
		d.journal.Clear()
		d.Truncate("log", 0)
		d.Append("log", []byte("newer"))
		require.NoError(t, w.LosePower(bg, []int{0}, harness.LosePadded, time.Minute))
		left[string(d.Read("log"))] = true
	}
	require.Equal(t, map[string]bool{"old": true, "\x00\x00\x00\x00\x00": true}, left)
}
