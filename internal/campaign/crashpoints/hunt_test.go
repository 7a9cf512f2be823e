package crashpoints_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/dev/testutil/journal"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// crashPoints returns a hunt of the crash points of a server.
func crashPoints(bug string) hunt.Config {
	c := hunt.Usual(journal.Subject(bug), experiment.Program)
	c.Base.Setting, c.Scenarios, c.Jobs = "default", "crash-points", 1
	return c
}

func run(t *testing.T, c hunt.Config) *hunt.Report {
	testsize.Long(t)
	r, err := hunt.Run(t.Context(), c)
	require.NoError(t, err)
	return r
}

func TestCorrectServerRecoversFromAllStates(t *testing.T) {
	r := run(t, crashPoints("none"))
	text, covered := r.Text(1000), r.Total().CrashPoints
	require.Equal(t, results.ExitHeld, r.ExitStatus(), text)
	require.Contains(t, text, fmt.Sprintf("all %d states at %d sites recovered", covered.States, len(covered.Sites)))
	require.Equal(t, covered.States, covered.Served)
	require.NotZero(t, covered.InRecovery)
	renames := 0
	for _, site := range covered.Sites {
		if strings.HasPrefix(site, "rename/data/log main.compact ") {
			renames++
		}
	}
	require.Equal(t, 2, renames, "a write and the recovery both compact: %q", covered.Sites)
}

func TestPlantedBugsAreConfirmedByRunsThatReplay(t *testing.T) {
	for bug, inSchedule := range map[string]string{
		"rejects-torn-tail":   `"Pass"`,
		"keeps-torn-tail":     `"unsynced: n0"`, // a further power loss
		"renames-before-sync": `"Pass"`,
		"forgets-directory":   `"Pass"`,
		"recovers-in-place":   `"Again"`,
		"ignores-failed-sync": `"eio"`,
	} {
		t.Run(bug, func(t *testing.T) {
			c := crashPoints(bug)
			r := run(t, c)
			require.Len(t, r.Violations(), 1, r.Text(120))
			f := r.Violations()[0]
			require.Contains(t, string(f.Test.Schedule), inSchedule)
			require.Contains(t, r.Text(1000), "cut short")

			s, err := f.Spec(c.Base.Subject)
			require.NoError(t, err)
			out, different, err := experiment.Twice(t.Context(), s, experiment.Options{})
			require.NoError(t, err)
			require.Empty(t, different)
			require.Equal(t, f.Reason, out.Result(f.Claim).Reason)
		})
	}
}

func TestCleanRefusalOfFlippedBitIsNoViolation(t *testing.T) {
	c := crashPoints("none")
	c.Base.Nemesis = "disk:bitflip"
	r := run(t, c)
	require.NotZero(t, r.Total().CrashPoints.Refused, r.Text(120))
	require.Equal(t, results.ExitHeld, r.ExitStatus(), r.Text(120))
}

func TestShortHuntIsUnknown(t *testing.T) {
	c := crashPoints("none")
	c.Seeds = 1
	r := run(t, c)
	require.Equal(t, results.ExitUnknown, r.ExitStatus())
	require.Contains(t, r.Text(1000), "UNKNOWN: the crash points were cut short")
}

func TestDefaultHuntDoesNotDependOnJobs(t *testing.T) {
	c := crashPoints("none")
	c.Scenarios, c.Seeds, c.KeepGoing = "", 8, true
	one := run(t, c).Total()
	require.NotZero(t, one.CrashPoints.Recovered)
	c.Jobs = 4
	require.Equal(t, one, run(t, c).Total())
}

func TestCrashPointsNeedCrashes(t *testing.T) {
	c := crashPoints("none")
	c.Base.Nemesis = "pause"
	_, err := hunt.Run(t.Context(), c)
	require.ErrorContains(t, err, "it needs the fault kill or power")
}

func TestStatesWhoseDataIsNotReadAreNoEvidenceForIt(t *testing.T) {
	c := crashPoints("none")
	c.Base.Nemesis, c.Base.Claims = "power", []checkers.Claim{checkers.FreshReads}
	r := run(t, c)
	require.NotZero(t, r.Total().CrashPoints.Recovered)
	require.Equal(t, results.ExitUnknown, r.ExitStatus())
	require.Contains(t, r.Text(1000), "no run decided no-stale-read under power")
}
