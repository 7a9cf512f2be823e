package program

import (
	"bytes"
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/domain/filelog"
)

func TestFileLogChangesNothing(t *testing.T) {
	run := func(log *filelog.Log) uint64 {
		c := start(t, Config{Nodes: 1, Seed: 1, files: log})
		for range 3 {
			require.NoError(t, c.put(0, "synced", "old"))
			require.NoError(t, c.put(0, "loose", "new"))
			require.NoError(t, c.LosePower(t.Context(), []int{0}, harness.LoseAny, time.Second))
			c.pass(2 * time.Second)
		}
		require.NoError(t, c.World.Close(context.Background()))
		return c.Hash()
	}
	log := &filelog.Log{Find: func(data []byte) (int, int) {
		if bytes.HasPrefix(data, []byte("old")) {
			return 0, 3
		}
		return 0, 0
	}}
	require.Equal(t, run(nil), run(log))
	var found []filelog.Kind
	for _, e := range log.Nodes[0] {
		if e.Copies != nil {
			found = append(found, e.Kind)
			require.Equal(t, e.Kind == filelog.Write, e.Stack != nil)
		}
	}
	require.Subset(t, found, []filelog.Kind{filelog.Write, filelog.Start})
}
