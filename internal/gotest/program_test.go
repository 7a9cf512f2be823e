package gotest_test

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"
)

// In the world of programs the clients are those of the very call of assay.Test, wherever it stands.
func TestClientsAreTheTest(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test, also for the simulator")
	}
	out, err := exec.CommandContext(t.Context(), "go", "test", "-tags=mine", "-vet=off", "-v", "./testdata/tagged", "-assay.runs=1", "-assay.duration=1s").CombinedOutput()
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
}
