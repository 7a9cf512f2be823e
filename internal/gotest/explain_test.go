package gotest_test

import (
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestReportedCommandExplainsTheFailure(t *testing.T) {
	testsize.Long(t)
	dir := t.TempDir()
	report, _ := planted(t, dir, "majority-lww", "-assay.out=runs")
	command := regexp.MustCompile(`Explain it: +go test .* -v '?(-assay\.explain=([^'\s]+))`).FindStringSubmatch(report)
	require.NotNil(t, command, report)

	out, passed := planted(t, dir, "majority-lww", command[1], "-assay.runs=60")
	require.True(t, passed, out)
	require.Contains(t, out, "was decided between")
	require.FileExists(t, filepath.Join(command[2], rundir.ExplanationFile))

	out, passed = planted(t, dir, "abd", command[1], "-assay.runs=60")
	require.False(t, passed, out)
	require.Contains(t, out, "a replay differs from the stored run")
}
