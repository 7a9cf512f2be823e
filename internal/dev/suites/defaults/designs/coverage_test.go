package designs

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign/nightly"
	"github.com/assay-chaos/assay/internal/dev/suites/defaults/internal/child"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

// The tests of the packages gotest and nightly cannot load a subject file: every module that uses assay would then need
// the checksums of all drivers.
const withoutSnapshots = "../testdata/coverage/assay.yaml"

func TestDetailsNameTheCodeThatNeverRan(t *testing.T) {
	testsize.Long(t)
	dir := t.TempDir()
	output := func(flags ...string) string {
		flags = append(flags, "-test.v", "-test.run=^TestOtherStore$", "-assay.nemesis=pause", "-assay.runs=1", "-assay.out="+dir)
		cmd := exec.CommandContext(t.Context(), os.Args[0], flags...)
		cmd.Env = append(os.Environ(), child.Env+"="+withoutSnapshots)
		text, err := cmd.CombinedOutput()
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

	// The test may be in a module that does not require the server's.
	cover := exec.CommandContext(t.Context(), "go", "tool", "cover", "-html="+profiles[0], "-o", "coverage.html")
	cover.Dir = dir
	text, err := cover.CombinedOutput()
	require.NoError(t, err, string(text))

	page, err := os.ReadFile(filepath.Join(dir, "coverage.html"))
	require.NoError(t, err)
	require.Contains(t, string(page), "func snapshot(")
}

func TestNightlyRunNamesWhatWasNotReached(t *testing.T) {
	testsize.Long(t)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	stopAfterARun := func(_ float64, on string) {
		if strings.HasPrefix(on, experiment.Program) {
			stop()
		}
	}

	s, err := nightly.Run(ctx, nightly.Config{
		Subject: subjectfile.Must(t, withoutSnapshots), Settings: []string{"default"}, Worlds: []string{experiment.Program},
		Dir: t.TempDir(), Date: "2026-12-01", Budget: time.Hour, DockerDuration: time.Minute, Progress: stopAfterARun,
	})
	require.NotNil(t, s, err)
	require.Contains(t, s.Skipped, "`took a snapshot`, because no node logged a matching line (log-expect)")
	require.Contains(t, s.Notes, "Never ran in local code, largest first: `snapshot`.")

	profile, err := os.ReadFile(filepath.Join(s.Path, "coverage.out"))
	require.NoError(t, err)
	require.Contains(t, string(profile), "server/main.go:")
}
