package gotest_test

import (
	"os/exec"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// In the world of programs the clients are those of the very call of assay.Test, wherever it stands.
// Only that call can therefore inspect its run.
func TestClientsAreTheTest(t *testing.T) {
	testsize.Long(t)
	runs := t.TempDir()
	goTest := func(flags ...string) ([]byte, error) {
		return exec.CommandContext(t.Context(), "go", append([]string{"test", "-tags=mine", "-vet=off", "-v", "./testdata/tagged"}, flags...)...).CombinedOutput()
	}
	out, err := goTest("-assay.runs=1", "-assay.duration=1s", "-assay.out="+runs)
	require.IsType(t, &exec.ExitError{}, err, "some are meant to fail: %s", out)
	for _, want := range []string{
		"--- PASS: TestSeveral ",
		"the second one was asked",
		"before reaching assay.Main or assay.Test",
		"the file is missing",
		"testdata/tagged -tags mine -run '^TestUndecided$'",
	} {
		require.Contains(t, string(out), want)
	}

	saved := regexp.MustCompile(`Run directory:  (.*) \(open`).FindSubmatch(out)
	require.NotNil(t, saved, "%s", out)
	out, err = goTest("-assay.inspect="+string(saved[1]), "-assay.at=0.5", "-assay.node=0", "-assay.goroutines")
	require.NoError(t, err, "%s", out)
	for _, want := range []string{"--- SKIP: TestSeveral ", "--- PASS: TestUndecided ", "the same history", "main.serve(...)"} {
		require.Contains(t, string(out), want)
	}
}
