package cli

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign"
)

func TestConcurrentMatricesGetTheirOwnDirectories(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "results", "matrix")
	_, release, err := claimMatrixDir(dir)
	require.NoError(t, err)
	release()
	require.NoDirExists(t, filepath.Dir(dir), "a refused matrix leaves nothing")

	first, release, err := claimMatrixDir(dir)
	require.NoError(t, err)
	defer release()
	second, release, err := claimMatrixDir(dir)
	require.NoError(t, err)
	defer release()
	require.Equal(t, dir, first)
	require.Equal(t, dir, filepath.Dir(second))
	require.True(t, campaign.MatrixMarker.Running(second))
}
