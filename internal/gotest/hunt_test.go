package gotest_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/gotest"
)

func TestHuntKeepsWhatItFinds(t *testing.T) {
	testsize.Long(t)
	if setting := os.Getenv(storeIs); setting != "" { // in a child
		gotest.Hunt(t, store(t, setting), "register", gotest.Nemesis("clock"), gotest.Nodes(3))
		return
	}
	dir := t.TempDir()
	out, passed := child(t, t.Name(), dir, "majority-lww")
	require.False(t, passed)
	require.Contains(t, out, "which every go test runs first")
	out, _ = child(t, t.Name(), dir, "majority-lww")
	require.Contains(t, out, "fails again")
	out, passed = child(t, t.Name(), dir, "abd", "-assay.runs=14")
	require.True(t, passed, out)
	require.Contains(t, out, "rate at most")
	out, passed = child(t, t.Name(), dir, "abd", "-assay.runs=1")
	require.False(t, passed, out)
}
