//go:build chaos && nightly

package docker_test

import (
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
)

func TestPowerByUndoLog(t *testing.T) {
	docker.Withhold(t, docker.FUSE, docker.Ext4)
	powerOnly(t, "undo log")
}

func TestUndoLogTakesOnlyWhatIsNotSynced(t *testing.T) {
	d := onDisk{t, start(t, docker.Config{System: testSystem{}, Nodes: 1, FaultyDisks: true, DiskMechanism: docker.UndoLog})}
	// A sync of all files has a round of its own: it would cover up for the others.
	for _, ways := range [][]string{{"fsync", "fdatasync", "O_SYNC", "O_DSYNC"}, {"msync"}, {"syncfs"}} {
		for _, way := range ways {
			require.NoError(t, d.append(way, "", 20))
			require.NoError(t, d.append(way, way, 1))
		}
		d.powerCycle()
		require.Zero(t, d.felt().Unsynced, ways)
		for _, way := range ways {
			require.Equal(t, 21, d.pages(way), way)
		}
	}

	require.NoError(t, d.append("killed", "", 50))
	require.NoError(t, d.w.Kill(t.Context(), 0, lease))
	d.start()
	require.Equal(t, 50, d.pages("killed"))
	d.do("/truncate", url.Values{"key": {"killed"}})

	// What is lost of writes in place gives way to what was synced, under any name.
	d.do("/overwrite", url.Values{"key": {"fsync"}})
	d.do("/rename", url.Values{"from": {"fsync"}, "key": {"moved"}})
	d.powerCycle()
	lost := int(d.felt().LostBytes)
	require.Positive(t, lost)
	text, err := d.read("moved")
	require.NoError(t, err)
	require.Equal(t, strings.Repeat("y", 21*os.Getpagesize()-lost)+strings.Repeat("x", lost), text)
	require.Zero(t, d.pages("killed"))
	require.Error(t, d.w.LosePower(t.Context(), []int{0}, harness.LoseNames, lease))
}
