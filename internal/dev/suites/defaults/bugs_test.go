package defaults

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/dev/suites/defaults/internal/child"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

// TestStore passes unless the environment variable BUG names a bug.
func TestStore(t *testing.T) {
	testsize.Long(t)
	assay.Test(t, subjectfile.Must(t, "testdata/assay.yaml"), "register")
}

func TestDefaultTestFindsTheBugs(t *testing.T) {
	testsize.Long(t)
	sample := []string{"ack-before-fsync", "log-error-ignored", "repair-wrong-owners", "tombstone-not-repaired"}
	for _, bug := range testsize.Pick(sample, child.Bugs(t, "testdata/README.md", 22)) {
		t.Run(bug, func(t *testing.T) {
			broken, output := child.Test(t, "TestStore", "BUG="+bug)
			require.NotEmpty(t, broken, output)
		})
	}
}

// TestFiveReplicas is like TestStore, with a copy of each key on five nodes.
func TestFiveReplicas(t *testing.T) {
	testsize.Long(t)
	assay.Test(t, subjectfile.Must(t, "testdata/assay.yaml"), "register", assay.Nodes(5), assay.Quorums("5/3/3"))
}

// Each of these variants leaves one node's data unprotected for a moment, and the other replicas hide most such losses.
func TestDefaultTestFindsUnsafeCompactions(t *testing.T) {
	testsize.Long(t)
	variants := []string{
		"new-log-not-synced", "snapshot-overwritten", "snapshot-removed-first", "snapshot-renamed-first", "recovery-empties-log",
	}
	for _, variant := range testsize.Pick(variants[:1], variants) {
		for _, test := range []string{"TestStore", "TestFiveReplicas"} {
			t.Run(variant+"/"+test, func(t *testing.T) {
				broken, output := child.Test(t, test, "BUG="+variant)
				require.NotEmpty(t, broken, output)
			})
		}
	}
}

// The correct store has nothing to lose at its rename. That power loss never happens, but the rename was tested.
func TestUnreachedCompactionsAreReported(t *testing.T) {
	testsize.Long(t)
	notice := regexp.MustCompile("Not tested: .*(compaction|reach that step).*")
	for variant, want := range map[string]string{
		"none":             "^$",
		"marks-small-data": `a crash while a recovery rewrites files \(\S*/data/small\).* did not reach that step`,
		"compacts-late":    `a power loss [^()]*\(after-rename/data/snapshot\).* did not reach that step`,
		"compacts-rarely":  "snapshots or compactions .*200 writes., because no node renamed, shortened or removed a file",
	} {
		broken, output := child.Test(t, "TestStore", "BUG="+variant)
		require.Empty(t, broken, output)
		require.Regexp(t, want, notice.FindString(strings.ReplaceAll(output, "\n          ", " ")), variant)
	}
}

func TestHuntReportsAServerThatNeverCompacts(t *testing.T) {
	testsize.Long(t)
	const notice = "200 writes), because no node renamed, shortened or removed a file"
	require.Contains(t, shortHunt(t, "compacts-rarely"), notice)
	require.NotContains(t, shortHunt(t, "none"), notice)
}

// shortHunt returns the report of a hunt of a variant of the store.
func shortHunt(t *testing.T, variant string) string {
	t.Setenv("BUG", variant)
	c := hunt.Usual(subjectfile.Must(t, "testdata/assay.yaml"), experiment.Program)
	c.Base.Setting, c.Base.Promised, c.Seeds = "default", true, 64 // The first scenario with a compaction is among them.
	report, err := hunt.Run(t.Context(), c)
	require.NoError(t, err)
	return report.Text(1000)
}

// The HTTP driver assumes a DELETE route. These variants of the store lack one, and are correct.
func TestStoreWithoutDeletesPasses(t *testing.T) {
	testsize.Long(t)
	variants := []string{"delete-reads", "delete-not-found", "delete-rejected"}
	for _, variant := range testsize.Pick(variants[:1], variants) {
		broken, output := child.Test(t, "TestStore", "BUG="+variant)
		require.Empty(t, broken, output)
		require.Regexp(t, "deletes, because (no delete removed a value|the store has no such request)", output)
	}
}

// The run that probes for deletes is the first to send one.
func TestCrashInAProbeIsAViolation(t *testing.T) {
	testsize.Long(t)
	t.Setenv("BUG", "delete-panics")
	broken, output := child.Test(t, "TestStore")
	require.Equal(t, "no-crash", broken, output)
	require.Contains(t, output, "delete-probe")

	m, err := matrix.Run(t.Context(), matrix.Config{
		Base:     matrix.UsualIn(experiment.Program, subjectfile.Must(t, "testdata/assay.yaml")).Base,
		Settings: []string{"default"}, Mixes: []matrix.Mix{{Name: "none"}}, Runs: 1, Aim: true,
	})
	require.NoError(t, err)
	require.Equal(t, tally.Broken, m.ExitStatus())

	c := hunt.Usual(subjectfile.Must(t, "testdata/assay.yaml"), experiment.Program)
	c.Base.Setting = "default"
	report, err := hunt.Run(t.Context(), c)
	require.NoError(t, err)
	require.Equal(t, tally.Broken, report.ExitStatus())
	require.Contains(t, report.Text(200), "because a probe failed")
}
