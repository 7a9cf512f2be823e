package defaults

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

// habit returns a run of a store in testdata/habits.
func habit(t *testing.T, store string) experiment.Spec {
	testsize.Long(t)
	s, _ := campaign.Defaults(subjectfile.Must(t, "testdata/habits/"+store+".yaml"), experiment.Program)
	s.Setting, s.Seed = "default", 1
	return s
}

func TestStoresWithHabitsPass(t *testing.T) {
	if !testsize.Full() {
		t.Skip("needs ASSAY_TEST_SIZE=full; the tests below cover each habit with single runs")
	}
	for store, unfelt := range map[string]string{"scales": "", "max-offset": "", "fence": "", "ext4": "power:reorder"} {
		t.Run(store, func(t *testing.T) {
			s := habit(t, store).Subject
			s.Settings[0].Unfelt = unfelt
			assay.Test(t, s, "register")
		})
	}
}

func TestNodesThatStopThemselves(t *testing.T) {
	const skew, isolation = "clock:jump:5s:n0@0s-3s", "partition:one:n0@0s-34s"
	noCrash := func(except string) []subject.Promise {
		return []subject.Promise{{Claim: checkers.NoCrash, Except: except}}
	}
	for name, c := range map[string]struct {
		store, faults string
		promises      []subject.Promise
		want          harness.Fence
	}{
		"skewed":          {"max-offset", skew, nil, harness.FenceClock},
		"isolated":        {"fence", isolation, nil, harness.FenceIsolation},
		"left alone":      {"fence", "kill:majority@0s-34s", nil, harness.FenceIsolation},
		"promised":        {"max-offset", skew, noCrash(""), ""},
		"excepted":        {"max-offset", skew, noCrash("clock"), harness.FenceClock},
		"other exception": {"fence", isolation, noCrash("clock"), ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := habit(t, c.store)
			s.Subject.Settings[0].Promises = c.promises
			s.Nemesis, s.Rate, s.Claims = c.faults, 20, []checkers.Claim{checkers.Recovers, checkers.Converges}
			s.SetDuration(56 * time.Second)
			out, err := experiment.Execute(t.Context(), s, experiment.Options{})
			require.NoError(t, err)
			require.Len(t, out.Run.Account.Crashes, 1)
			require.Equal(t, c.want, out.Run.Account.Crashes[0].Fenced)
			if c.want == "" {
				require.Equal(t, checkers.Broken, out.Verdict)
				return
			}
			require.Equal(t, checkers.Held, out.Verdict, "%+v", out.Results)
			var l ledger.Ledger
			l.Add(campaign.Classify(t.Context(), &s, out, nil, nil))
			require.Regexp(t, "stopped itself .*"+string(c.want), l.Remarks())
		})
	}
}

func TestAStoreThatCopiesKeysEverywhereKeepsItsSize(t *testing.T) {
	var l ledger.Ledger
	var can planner.Abilities
	r := planner.Request{Spec: habit(t, "scales")}
	for _, run := range planner.NewSequence(r).Main().Probes(planner.Basics, &l, &can) {
		if run.Spec.Nodes > r.Spec.Nodes {
			out, err := experiment.Execute(t.Context(), run.Spec, experiment.Options{})
			run.Learn(new(run.Classify(t.Context(), out, err)))
		}
	}
	require.False(t, can.ExtraNodes)
	require.Regexp(t, "more nodes than N, because .* every node", l.Omissions())
}

// A client reads the write whose sync failed, and the power fails before another write saves its page.
func TestALogThatIsReusedAfterAFailedSyncLosesData(t *testing.T) {
	s := habit(t, "fail-stop")
	s.Nodes, s.Keys, s.Rate, s.Reads = 1, 1, 60, 0.95
	s.Nemesis = "disk:eio:sync@0s-1s,power@1.2s-1.4s,disk:eio:sync@2s-3s,power@3.2s-3.4s,disk:eio:sync@4s-5s,power@5.2s-5.4s"
	s.Claims = []checkers.Claim{checkers.Linearizable}
	s.SetDuration(10 * time.Second)
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, checkers.Broken, out.Verdict)
}
