package gotest_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/gotest"
)

var timed = regexp.MustCompile(`(?m)^( *assay: \[|--- ).*\n`)

func TestResultsDoNotDependOnJobs(t *testing.T) {
	if setting := os.Getenv(storeIs); setting != "" {
		run := gotest.Untimed(t, store(t, setting), gotest.Nemesis("clock"))
		run()
		return
	}
	testsize.Long(t)
	t.Setenv("GOMAXPROCS", "4")
	// The failure is found, recurs as a regression case, and is fixed.
	results := func(jobs string) (all []string) {
		dir := t.TempDir()
		for _, setting := range []string{"majority-lww", "majority-lww", "abd"} {
			out, passed := child(t, t.Name(), dir, setting, "-test.short", "-assay.runs=6", jobs)
			require.Equal(t, setting == "abd", passed, out)
			all = append(all, timed.ReplaceAllString(out, ""))
		}
		cases, err := filepath.Glob(filepath.Join(dir, "testdata/assay", t.Name(), "*.json"))
		require.NoError(t, err)
		require.Len(t, cases, 1)
		saved, err := os.ReadFile(cases[0])
		require.NoError(t, err)
		return append(all, string(saved))
	}
	require.Equal(t, results("-assay.jobs=1"), results("-assay.jobs=4"))
}
