package cli

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
)

func TestDefaultTimeGrowsWithAStream(t *testing.T) {
	path := filepath.Join(t.TempDir(), "history.assay")
	require.NoError(t, os.WriteFile(path, nil, 0o600))
	require.NoError(t, os.Truncate(path, 3*StreamFrom))
	k := check{budget: checkers.Budget{Time: time.Minute}}
	require.Equal(t, 4*time.Minute, k.streamBudget(path).Time)
	k.timed = true
	require.Equal(t, time.Minute, k.streamBudget(path).Time)
}
