package stored

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign/nightly"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject/subjectfile"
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

// A nightly run that ends before its first stage lists every acceptance as unused.
func TestAcceptedFailures(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for _, r := range releases[5:] {
		file := filepath.Join(unpack(t, r), "inputs", nightly.AcceptedFile)
		s, err := nightly.Run(ctx, nightly.Config{
			Subject: sut.Subject("node"), Budget: time.Hour, Date: "2026-01-02", Dir: t.TempDir(), Workers: 1,
			Worlds: []string{"sim"}, Settings: []string{"abd"}, DockerDuration: time.Second, Accepted: file,
		})
		require.NotNil(t, s, "%v", err)
		require.Contains(t, s.Notes, file+" accepts converges-2026-01-01, which did not occur")
		require.Contains(t, s.Notes, file+" accepts failures that need power, which did not occur")
	}
}
