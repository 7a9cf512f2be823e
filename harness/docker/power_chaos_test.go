//go:build chaos

package docker_test

import (
	"net/url"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/internal/outage/outagetest"
)

func (d onDisk) lose(loss harness.PowerLoss) {
	require.NoError(d, d.w.LosePower(d.Context(), []int{0}, loss, lease))
	d.start()
}

func (d onDisk) do(path string, query url.Values) {
	_, err := get(d.Context(), d.w.Addr(0), path, query)
	require.NoError(d, err)
}

func TestPower(t *testing.T) {
	w := start(t, docker.Config{System: testSystem{}, Nodes: 1, FaultyDisks: true})
	outagetest.Run(t, func(t *testing.T, loss harness.PowerLoss) outagetest.Left { return onDisk{t, w}.chosen(loss) })
	t.Run("syncs of the file system and of a directory count", func(t *testing.T) { onDisk{t, w}.syncedWhole() })
}

func (d onDisk) chosen(loss harness.PowerLoss) outagetest.Left {
	from, to := "old-"+string(loss), "new-"+string(loss)
	d.do("/put", url.Values{"key": {from}})
	require.NoError(d, d.append(from, "", outagetest.Writes))
	d.do("/rename", url.Values{"from": {from}, "key": {to}})
	before := d.felt()
	d.lose(loss)
	text, err := d.read(from)
	renamed := err != nil
	if renamed {
		text, err = d.read(to)
		require.NoError(d, err)
	}
	now := d.felt()
	return outagetest.Left{Bytes: len(text), Renamed: renamed, Felt: harness.Felt{
		Unsynced: now.Unsynced - before.Unsynced, Lost: now.Lost - before.Lost, LostBytes: now.LostBytes - before.LostBytes,
		UnsyncedNames: now.UnsyncedNames - before.UnsyncedNames, LostNames: now.LostNames - before.LostNames,
	}}
}

// syncedWhole leaves sync(2) out: that would sync the disks of all other tests too.
func (d onDisk) syncedWhole() {
	require.NoError(d, d.append("syncfs", "syncfs", 200))
	d.lose(harness.LoseUnsynced)
	require.Equal(d, 200, d.pages("syncfs"))
	d.do("/rename", url.Values{"from": {"syncfs"}, "key": {"moved"}, "sync": {""}})
	d.lose(harness.LoseUnsynced)
	require.Equal(d, 200, d.pages("moved"))
}
