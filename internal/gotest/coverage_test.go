package gotest_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/gotest"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

func TestUnseenLogPatternIsNotTested(t *testing.T) {
	if os.Getenv(storeIs) != "" {
		s := store(t, "abd")
		s.Settings[0].LogExpect = []string{"^boot", "snapshot"}
		gotest.Run(t, s, "register", gotest.Nemesis("kill"))
		return
	}

	out, passed := child(t, t.Name(), t.TempDir(), "abd", "-assay.runs=1", "-assay.details")
	require.True(t, passed, out)
	require.Contains(t, out, "Not tested: `snapshot`, because no node logged a matching line")
	require.NotContains(t, out, "boot")
	require.NotContains(t, out, "go tool cover", "state machines have no coverage")
}

func TestDetailsNameTheCodeThatNeverRan(t *testing.T) {
	if os.Getenv(storeIs) != "" {
		gotest.Run(t, subjectfile.Must(t, "../campaign/coverage/testdata/assay.yaml"), "register", gotest.Nemesis("pause"))
		return
	}
	testsize.Long(t)

	dir := t.TempDir()
	plain, passed := child(t, t.Name(), ".", "kv", "-assay.runs=1", "-assay.out="+dir)
	require.True(t, passed, plain)
	require.Contains(t, plain, "`took a snapshot`")
	require.Contains(t, plain, "the code that never ran, add -assay.details.")
	require.NotContains(t, plain, "go tool cover")

	detailed, passed := child(t, t.Name(), ".", "kv", "-assay.runs=1", "-assay.out="+dir, "-assay.details")
	require.True(t, passed, detailed)
	require.Contains(t, detailed, "Never ran in local code, largest first: `snapshot`.")
	work := regexp.MustCompile(`\S+ operations under .*`).FindString(plain)
	require.NotEmpty(t, work)
	require.Contains(t, detailed, work, "coverage changes no run")

	profiles, err := filepath.Glob(filepath.Join(dir, "coverage-*.out"))
	require.NoError(t, err)
	require.Len(t, profiles, 1)
	require.Contains(t, detailed, "-html="+profiles[0])
}
