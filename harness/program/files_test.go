package program

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

func TestFilesAreWatched(t *testing.T) {
	c := start(t, Config{Nodes: 1, Seed: 1})
	require.NoError(t, c.put(0, "synced", "before the load"))
	require.NoError(t, c.WatchFiles(t.Context()))
	use, err := c.DiskUse(t.Context(), 0)
	require.NoError(t, err)
	require.False(t, use.Untouched)
	require.Zero(t, use.Bytes)

	require.NoError(t, c.put(0, "a", "12345"))
	use, err = c.DiskUse(t.Context(), 0)
	require.NoError(t, err)
	require.EqualValues(t, 5, use.Bytes)

	require.NoError(t, c.LosePower(t.Context(), []int{0}, harness.LoseUnsynced, time.Minute))
	lost, err := c.LostFiles(t.Context(), 0)
	require.NoError(t, err)
	require.Equal(t, []harness.LostFile{{Name: "/data/a", Bytes: 5, Undone: true}}, lost)
}

func TestFailedStartCarriesAllLogs(t *testing.T) {
	testsize.Long(t)
	_, err := Start(t.Context(), Config{System: kv{args: []string{"no such disk"}}, Nodes: 2, Seed: 1})
	var failed *harness.StartError
	require.ErrorAs(t, err, &failed)
	require.Len(t, failed.Logs, 2)
	for _, log := range failed.Logs {
		require.Contains(t, string(log), "no such disk")
	}
}
