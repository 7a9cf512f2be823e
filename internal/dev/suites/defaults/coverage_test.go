package defaults

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// A test of package gotest cannot load a subject file: every module that uses assay would then need the checksums of
// all drivers.
func TestDetailsNameTheCodeThatNeverRan(t *testing.T) {
	testsize.Long(t)
	dir := t.TempDir()
	output := func(flags ...string) string {
		flags = append(flags, "-test.v", "-test.run=^TestOtherStore$", "-assay.nemesis=pause", "-assay.runs=1", "-assay.out="+dir)
		child := exec.CommandContext(t.Context(), os.Args[0], flags...)
		child.Env = append(os.Environ(), childEnv+"=../../../campaign/coverage/testdata/assay.yaml")
		text, err := child.CombinedOutput()
		require.NoError(t, err, string(text))
		return string(text)
	}

	plain := output()
	require.Contains(t, plain, "`took a snapshot`")
	require.Contains(t, plain, "the code that never ran, add -assay.details.")
	require.NotContains(t, plain, "go tool cover")

	detailed := output("-assay.details")
	require.Contains(t, detailed, "Never ran in local code, largest first: `snapshot`.")
	work := regexp.MustCompile(`\S+ operations under .*`).FindString(plain)
	require.NotEmpty(t, work)
	require.Contains(t, detailed, work, "coverage changes no run")

	profiles, err := filepath.Glob(filepath.Join(dir, "coverage-*.out"))
	require.NoError(t, err)
	require.Len(t, profiles, 1)
	require.Contains(t, detailed, "-html="+profiles[0])
}
