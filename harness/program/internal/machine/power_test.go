package machine

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/outage/outagetest"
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
