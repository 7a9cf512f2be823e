package gotest_test

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

func TestRerun(t *testing.T) {
	testsize.Long(t)
	dir := t.TempDir()
	planted(t, dir, "majority-lww", "-assay.out=kept")
	runs, err := filepath.Glob(filepath.Join(dir, "kept", "*"))
	require.NoError(t, err)
	require.Len(t, runs, 1)
	rerun := "-assay.rerun=" + runs[0]

	out, passed := planted(t, dir, "majority-lww", rerun, "-assay.runs=30")
	require.False(t, passed, out)
	require.Contains(t, out, "The failure still occurs.")

	out, passed = planted(t, dir, "abd", rerun, "-assay.runs=30")
	require.True(t, passed, out)
	require.Contains(t, out, "It is gone")

	out, passed = planted(t, dir, "abd", "-assay.env=A=b")
	require.False(t, passed, out)
	require.Contains(t, out, "need -assay.rerun")
}
