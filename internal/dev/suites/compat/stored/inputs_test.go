package stored

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/subjectfile"
)

func TestSubjectAndScenarioFiles(t *testing.T) {
	for _, r := range releases[2:] {
		dir := filepath.Join(unpack(t, r), "inputs")
		for _, name := range []string{"postgres", "redis"} {
			s, err := subjectfile.Load(filepath.Join(dir, name, "assay.yaml"))
			require.NoError(t, err)
			require.Greater(t, len(s.Settings), 1, name)
		}
		stdout, _ := assay(t, dir, results.ExitBroken, "hunt", "--setting", "one-one", "--claims", "linearizable",
			"--scenario-file", "scenarios.yaml", "--scenarios", "restart", "--runs", "1", "--shrink-time", "0")
		require.Contains(t, stdout, "kill")
	}
}
