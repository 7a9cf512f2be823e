package designs

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/dev/suites/defaults/internal/child"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

const ring, inSync = "../testdata/ring/assay.yaml", "../testdata/insync/assay.yaml"

func specOf(t *testing.T, file string) experiment.Spec {
	s, _ := campaign.Defaults(subjectfile.Must(t, file), experiment.Program)
	s.Setting = "default"
	s.Nemesis = "partition,kill,power"
	s.Nodes = s.Subject.Settings[0].Nodes
	s.Seed = 1
	return s
}

// firstRound returns the aimed runs by scenario, and a ledger that expects them.
func firstRound(s experiment.Spec) (map[string]planner.Run, *ledger.Ledger) {
	q := planner.NewSequence(planner.Request{Spec: s, AnyFault: true, Budget: planner.Budget{Rounds: 1}})
	runs := q.Round(0, planner.Abilities{Deletes: true})

	byName := map[string]planner.Run{}
	for _, run := range slices.Backward(runs) {
		byName[run.Entry.Name] = run
	}
	return byName, &q.Ledger
}

func TestEachActionIsPlannedAndExpected(t *testing.T) {
	s := specOf(t, ring)
	s.Nemesis += ",action"
	runs, l := firstRound(s)

	for _, action := range []string{"action:cleanup", "action:decommission", "action:join"} {
		require.Equal(t, 7, strings.Count(runs["each-action"].Spec.Nemesis, action))
		require.Regexp(t, action+"@[^,]*underway", runs["interrupted-actions"].Spec.Nemesis)
		require.Regexp(t, "the action "+strings.TrimPrefix(action, "action:")+".* for lack of time", l.Omissions())
	}
	require.NotRegexp(t, "failed in every run", l.Omissions(), "no run has been tried")
	require.NotContains(t, runs, "extreme-options")
}

func TestOptionsTakeTheirExtremes(t *testing.T) {
	r := planner.Request{Spec: specOf(t, inSync)}
	r.Spec.Subject.Options[2].Values = []string{"few", "some", "many"}

	var options []string
	for _, run := range planner.NewSequence(r).Round(0, planner.Abilities{}) {
		if run.Spec.With != "" {
			options = append(options, run.Spec.With)
		}
	}
	require.Equal(t, []string{
		"checkpoint_every=20,backlog=0,max_batch=few",
		"checkpoint_every=2000,backlog=1000,max_batch=some",
		"checkpoint_every=20,backlog=0,max_batch=many",
	}, options)
}

func TestLargeValuesAreBounded(t *testing.T) {
	runs, _ := firstRound(specOf(t, inSync))
	require.Equal(t, 48, runs["large-values"].Spec.LargeValues, "6 MiB in all")
}

func TestSmallestQuorumsStayWithinTheRules(t *testing.T) {
	testsize.Long(t)
	for rule, want := range map[string][]int{
		"r + w > n":           {1, 1, 1},
		"r + w > n && w > 1":  {2, 1, 2},
		"r + w > n && n == 3": {3, 1, 3},
		"r >= 2 && n >= 3":    nil,
		"":                    nil,
	} {
		s := specOf(t, ring)
		s.Subject.Settings[0].Promises[0].If = rule
		s.Subject.Settings[0].Promises[1].If = rule
		runs, _ := firstRound(s)

		run, planned := runs["aged-without-redundancy"]
		require.Equal(t, want != nil, planned, rule)
		if planned {
			require.Equal(t, want, []int{run.Spec.N, run.Spec.R, run.Spec.W}, rule)
			require.NotContains(t, run.Spec.Claims, checkers.Recovers, "that promise has no rule")
		}
	}
}

func TestChosenQuorumsStay(t *testing.T) {
	s := specOf(t, ring)
	s.R, s.W = 2, 2
	runs, _ := firstRound(s)
	require.Contains(t, runs, "aged-cluster")
	require.NotContains(t, runs, "aged-without-redundancy")
}

func TestActionIsSkippedWithoutANodeInItsState(t *testing.T) {
	testsize.Long(t)
	s := specOf(t, ring)
	s.Nemesis = "action:join@0s-2ms@then=serving@optional,action:decommission@4ms-6ms,action:join@1s-1.1s"
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, checkers.Held, out.Verdict, "%+v", out.Results)

	skipped := func(p harness.PlannedFault) bool { return p.ID == nil && p.Idle }
	require.Equal(t, 0, slices.IndexFunc(out.Run.Account.Planned, skipped))
	require.Len(t, out.Run.History.Faults, 2)
	require.Less(t, out.Run.History.Faults[0].Start, int64(2*s.Before), "the first step must not wait")
}

func TestActionsThatNeverSucceed(t *testing.T) {
	testsize.Long(t)
	run := func(file string) (string, error) {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run=^TestOtherStore$", "-assay.details",
			"-assay.out="+t.TempDir())
		cmd.Env = append(os.Environ(), child.Env+"=../testdata/coverage/"+file)
		text, err := cmd.CombinedOutput()
		return strings.Join(strings.Fields(string(text)), " "), err
	}

	output, err := run("impossible-action.yaml")
	require.NoError(t, err, output)
	require.Regexp(t, `Not tested: .*snapshot, because it failed in every run`, output)

	output, err = run("misspelled-action.yaml")
	require.Error(t, err, output)
	require.Regexp(t, "Undecided: .*action.*snapshot on n0 failed.*404", output)
}

func TestOtherDesignsPass(t *testing.T) {
	testsize.Long(t)
	stores := []string{ring, inSync}
	for _, store := range testsize.Pick(stores[:1], stores) {
		broken, output := child.Test(t, "TestOtherStore", child.Env+"="+store)
		require.Empty(t, broken, output)
		require.NotRegexp(t, "Not tested: .*(the action |values)", output, "nothing that is declared may be left untested")
	}
}

func TestDefaultTestFindsTheRingBugs(t *testing.T) {
	testsize.Long(t)
	for _, bug := range testsize.Pick([]string{"empty-value-is-tombstone"}, child.Bugs(t, "../testdata/ring/README.md", 8)) {
		t.Run(bug, func(t *testing.T) {
			broken, output := child.Test(t, "TestOtherStore", child.Env+"="+ring, "BUG="+bug)
			require.NotEmpty(t, broken, output)
		})
	}
}

// The scenarios were not tuned on these bugs, so this test only counts them for docs/reference/benchmarks.md. A test
// finds two of them with only some seeds, and every new compiler changes which, so the count is over three seeds.
func TestDefaultTestFindsMostUnseenBugs(t *testing.T) {
	if !testsize.Full() {
		t.Skip("needs ASSAY_TEST_SIZE=full")
	}

	found := map[string]bool{}
	for seed := 1; seed <= 3; seed++ {
		flags := []string{fmt.Sprint("-assay.seed=", seed)}
		for _, bug := range child.Bugs(t, "../testdata/insync/README.md", 12) {
			broken, _ := child.TestWithFlags(t, "TestOtherStore", flags, child.Env+"="+inSync, "BUG="+bug)
			t.Logf("with seed %d, %s breaks %q", seed, bug, broken)
			if broken != "" {
				found[bug] = true
			}
		}
	}
	require.GreaterOrEqual(t, len(found), 9)
}
