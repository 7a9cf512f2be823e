package gotest_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/gotest"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

func TestSuspendedPromiseIsTested(t *testing.T) {
	testsize.Long(t)
	t.Setenv(exceptIs, "clock")
	flags := []string{"-assay.nemesis=partition,clock,kill", "-assay.runs=1", "-assay.details"}
	out, passed := planted(t, t.TempDir(), "abd", flags...)
	require.True(t, passed, out)
	require.Regexp(t, "(?s)held: 2 runs in the sim world, .*fault +linearizable", out)
	require.Contains(t, out, "Not tested under clock: linearizable")
	require.NotContains(t, out, "Not tested under kill")

	out, passed = planted(t, t.TempDir(), "one-one", flags...)
	require.False(t, passed, out)
	require.Equal(t, []string{"-assay.seed=1", "-assay.runs=1", "-assay.nemesis=partition,clock,kill"}, again(t, out)) // before the clock fault

	out, passed = planted(t, t.TempDir(), "abd", "-assay.runs=1")
	require.True(t, passed, out)
	require.Regexp(t, `Not tested: [a-z, ]+ faults;\s+linearizable`, out)
}

func TestPromiseSuspendedByDeployIsNamed(t *testing.T) {
	if os.Getenv(storeIs) != "" {
		s := store(t, "abd")
		plain := s.Settings[0]
		s.Settings[0].Deploy = func(d subject.Deployment) subject.Deployed {
			deployed := plain.In(d)
			deployed.Claimed = nil
			return deployed
		}
		gotest.Run(t, s, "", gotest.Nemesis("clock"))
		return
	}
	t.Setenv(exceptIs, "clock")
	out, passed := child(t, t.Name(), t.TempDir(), "abd", "-assay.runs=1")
	require.True(t, passed, out)
	require.Regexp(t, `Not tested: [a-z, ]+ faults;\s+linearizable`, out)
}

func TestDroppedDefaultIsNamed(t *testing.T) {
	if os.Getenv(storeIs) != "" {
		s := store(t, "abd")
		s.Settings[0].Unfelt = "power"
		gotest.Run(t, s, "")
		return
	}
	out, passed := child(t, t.Name(), t.TempDir(), "abd", "-assay.runs=1")
	require.True(t, passed, out)
	require.Regexp(t, "Not tested: .*power", out)
}

func TestHuntRejectsBadFlags(t *testing.T) {
	if os.Getenv(storeIs) != "" {
		gotest.Hunt(t, store(t, "abd"), "")
		return
	}
	for flag, want := range map[string]string{"-assay.twice": "not to assay.Hunt", "-assay.jobs=9999": "-assay.jobs"} {
		out, passed := child(t, t.Name(), t.TempDir(), "abd", "-assay.runs=1", flag)
		require.False(t, passed, out)
		require.Contains(t, out, want)
	}
}

// fragile is a store whose last node panics at its first request.
type fragile struct{ *sut.System }

func (f fragile) Boot(h sim.Host) (sim.Node, error) {
	n, err := f.System.Boot(h)
	if h.ID() == h.Nodes()-1 {
		n = fragileNode{n}
	}
	return n, err
}

type fragileNode struct{ sim.Node }

func (fragileNode) Request(uint64, any) { panic("planted") }

func TestBreaksFailsOnACrash(t *testing.T) {
	testsize.Long(t)
	if os.Getenv(storeIs) != "" {
		s := store(t, "one-one")
		s.Settings[0].System = fragile{s.Settings[0].System.(*sut.System)}
		gotest.Run(t, s, "", gotest.Nemesis("none"), gotest.Breaks("linearizable"))
		return
	}
	out, passed := child(t, t.Name(), t.TempDir(), "one-one")
	require.False(t, passed, out)
	require.Contains(t, out, "no-crash is broken with seed 1")
}

func TestShortOmitsAimedRuns(t *testing.T) {
	out, passed := planted(t, t.TempDir(), "abd", "-assay.runs=2", "-test.short", "-assay.details")
	require.True(t, passed, out)
	require.Regexp(t, `Not tested: a missed write that is never overwritten .*, because of -short`, out)
	require.Contains(t, out, "and 1 aimed run\n")
}

func TestAPassIsBrief(t *testing.T) {
	t.Setenv(exceptIs, "clock")
	out, passed := planted(t, t.TempDir(), "abd", "-assay.nemesis=partition,clock,kill", "-assay.runs=1")
	require.True(t, passed, out)
	require.Regexp(t, `held: .*\n.*\n +Runs in which.*\n( {10}.*\n){4} +Not tested: .*situations.*\n.*\n.*-assay.details.*\n--- PASS`, out)
	require.Contains(t, out, "Not tested: disk, join, leave, link, pause, power and replace faults;")
	require.NotRegexp(t, `.{121}`, out)
}

// Last-writer-wins is not linearizable under a partition, and clock skew also makes it lose writes.
func TestFurtherFailuresAreListed(t *testing.T) {
	testsize.Long(t)
	out, passed := planted(t, t.TempDir(), "majority-lww", "-assay.nemesis=partition,clock")
	require.False(t, passed, out)
	require.Equal(t, 1, strings.Count(out, "Below is the smallest"), out)

	second := regexp.MustCompile(`is also broken with seed (\d+)\n(?s:.*?) 1\. (?s:.*?)Run it again: .*\$' (.*)`).FindStringSubmatch(out)
	require.NotNil(t, second, out)
	repeated, passed := planted(t, t.TempDir(), "majority-lww", strings.Fields(second[2])...)
	require.False(t, passed, repeated)
	require.Contains(t, repeated, " is broken with seed "+second[1]+"\n")
	require.NotContains(t, repeated, "also broken")
}
