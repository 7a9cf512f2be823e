package machine

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/outage/outagetest"
)

func TestChosenLoss(t *testing.T) {
	outagetest.Run(t, func(t *testing.T, loss harness.PowerLoss) outagetest.Left {
		m, clock, open := newDisk(t, 1)
		f, root := open("/old"), m.disk.root
		syncFile(m, clock, f)
		require.False(t, m.Exposed(loss))
		for range outagetest.Writes {
			f.write(clock.now, make([]byte, outagetest.Size), f.size)
		}
		m.disk.change(clock.now, f, place{dir: root, name: "old"}, place{root, "new", f})
		require.True(t, m.Exposed(loss))
		m.PowerOff(loss)
		return outagetest.Left{Bytes: int(f.size), Renamed: root.entries["old"] == nil, Felt: m.Felt()}
	})
}

func applyChanges(f *inode, changes ...outagetest.Change) {
	for _, c := range changes {
		if c.Length == 0 {
			f.truncate(0, c.Offset)
		} else {
			f.write(0, bytes.Repeat([]byte{1}, int(c.Length)), c.Offset)
		}
	}
}

func TestLaterSyncSavesNames(t *testing.T) {
	outagetest.RunLaterSync(t, func(t *testing.T, c outagetest.Change, loss harness.PowerLoss) bool {
		m, clock, open := newDisk(t, 1)
		f := open("/log")
		applyChanges(f, outagetest.Change{Length: outagetest.Size}, outagetest.Change{Offset: outagetest.HoleEnd})
		syncFile(m, clock, f)
		syncFile(m, clock, m.disk.root)
		open("/second")
		applyChanges(f, c)
		syncFile(m, clock, f)
		m.PowerOff(loss)
		return m.disk.root.entries["second"] != nil
	})
}

func TestPaddingFollowsTruncations(t *testing.T) {
	outagetest.RunPadded(t, func(seed uint64, durable outagetest.Change, unsynced ...outagetest.Change) []byte {
		m, clock, open := newDisk(t, seed)
		f := open("/log")
		applyChanges(f, durable)
		syncFile(m, clock, f)
		applyChanges(f, unsynced...)
		m.PowerOff(harness.LosePadded)
		return content2bytes(&f.content)
	})
}

func TestATearSkipsWritesThatChangeNothing(t *testing.T) {
	m, clock, open := newDisk(t, 1)
	f := open("/db")
	old, changed := bytes.Repeat([]byte{1}, pageSize), bytes.Repeat([]byte{2}, pageSize)
	f.write(clock.now, old, 0)
	f.write(clock.now, old, pageSize)
	syncFile(m, clock, f)
	syncFile(m, clock, m.disk.root)

	f.write(clock.now, old, pageSize)
	require.False(t, m.Exposed(harness.LoseTorn))

	f.write(clock.now, changed, 0)
	f.write(clock.now, old, pageSize)
	m.PowerOff(harness.LoseTorn)

	left := content2bytes(&f.content)
	require.Equal(t, changed[0], left[0])
	require.Equal(t, old[0], left[pageSize-1])
	require.EqualValues(t, 1, m.Felt().Lost)
}
