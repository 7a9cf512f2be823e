package defaults

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

// The lines that the reports must show.
const (
	restartLine  = "restart-after-disk-error: true"
	notSitesLine = `not-sites: ["server-*.lock"]`
	binaryLine   = "binary-values: true"
)

// cautious returns a run of that store in testdata/habits, with a bug and a further line in its subject file.
func cautious(t *testing.T, world, bug, line string) experiment.Spec {
	testsize.Long(t)
	text, err := os.ReadFile("testdata/habits/cautious.yaml")
	require.NoError(t, err)
	server, err := filepath.Abs("testdata/habits/cautious")
	require.NoError(t, err)

	edited := strings.NewReplacer("./cautious", strconv.Quote(server), "-bug none", "-bug "+bug).Replace(string(text))
	file := filepath.Join(t.TempDir(), "assay.yaml")
	require.NoError(t, os.WriteFile(file, []byte(edited+line+"\n"), 0o644))

	s, _ := campaign.Defaults(subjectfile.Must(t, file), world)
	s.Setting = "default"
	s.Seed = 1
	s.Nodes = 1
	return s
}

func executeUnder(t *testing.T, s experiment.Spec, faults string) *trial.Outcome {
	s.Nemesis = faults
	s.Rate = 30
	s.Keys = 30
	s.Claims = []checkers.Claim{checkers.Linearizable, checkers.NoLostWrites, checkers.Recovers, checkers.NoCrash}
	s.SetDuration(8 * time.Second)

	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	return out
}

func requireViolation(t *testing.T, out *trial.Outcome, claim checkers.Claim) {
	t.Helper()
	require.Equal(t, checkers.Broken, checkers.ResultOf(out.Results, claim).Verdict, out.Story())
}

const (
	diskError    = "disk:eio:write:n0@0s-2s"
	crashAtStart = "kill:site=after-rename/*:again=after-create/*@0s-4s"
)

func TestReadOnlyNode(t *testing.T) {
	out := executeUnder(t, cautious(t, experiment.Program, "none", ""), diskError)
	requireViolation(t, out, checkers.Recovers)
	require.Contains(t, out.Story(), "Node 0 has not served a write since its disk error")
	require.Contains(t, out.Story(), "\n  "+restartLine+"\n")

	out = executeUnder(t, cautious(t, experiment.Program, "none", restartLine), diskError)
	require.Equal(t, checkers.Held, out.Verdict, out.Story())
	require.Equal(t, []int{0}, out.Run.Account.Planned[0].Restarted)
}

func TestRestartAfterDiskErrorHidesNoBug(t *testing.T) {
	for bug, claim := range map[string]checkers.Claim{"forgets": checkers.Linearizable, "sticks": checkers.Recovers} {
		t.Run(bug, func(t *testing.T) {
			s := cautious(t, experiment.Program, bug, restartLine)
			out := executeUnder(t, s, "disk:eio:write:n0:files=values.new@0s-2s")
			requireViolation(t, out, claim)
			require.NotContains(t, out.Story(), restartLine)
		})
	}
}

func TestOnlyDiskErrorsCauseARestart(t *testing.T) {
	out := executeUnder(t, cautious(t, experiment.Program, "none", restartLine), "disk:eio:write:n0:files=absent@0s-2s")
	require.Empty(t, out.Run.Account.Planned[0].Restarted)
}

func TestEmptyLockFile(t *testing.T) {
	out := executeUnder(t, cautious(t, experiment.Program, "none", ""), crashAtStart)
	requireViolation(t, out, checkers.NoCrash)
	require.Contains(t, out.Story(), "\n  "+notSitesLine+"\n")

	// The second crash now comes at the next file that the node creates.
	out = executeUnder(t, cautious(t, experiment.Program, "none", notSitesLine), crashAtStart)
	require.Equal(t, checkers.Held, out.Verdict, out.Story())
	require.Equal(t, "after-create/data/values.new", out.Run.Account.Planned[0].Site)
	requireNoLockSites(t, out)
}

func requireNoLockSites(t *testing.T, out *trial.Outcome) {
	t.Helper()
	ofLock := func(s harness.Site) bool { return strings.HasSuffix(s.Name, ".lock") }
	require.NotEmpty(t, out.Run.Account.Sites)
	require.False(t, slices.ContainsFunc(out.Run.Account.Sites, ofLock))
}

func TestBinaryValuesNeedTheirOwnKey(t *testing.T) {
	isBinary := func(run planner.Run) bool { return run.Spec.Values == "binary" }

	var l ledger.Ledger
	sized := planner.Request{Spec: cautious(t, experiment.Program, "text", "max-value-size: 4096")}
	require.False(t, slices.ContainsFunc(planner.NewSequence(sized).Main().Probes(planner.Details, &l, new(planner.Abilities)), isBinary))
	require.Contains(t, strings.Join(l.Omissions(), "\n"), binaryLine)

	for bug, breaks := range map[string]bool{"none": false, "text": true} {
		declared := planner.Request{Spec: cautious(t, experiment.Program, bug, binaryLine)}
		probes := planner.NewSequence(declared).Main().Probes(planner.Details, new(ledger.Ledger), new(planner.Abilities))
		probe := probes[slices.IndexFunc(probes, isBinary)]

		out, err := experiment.Execute(t.Context(), probe.Spec, experiment.Options{})
		require.NoError(t, err)
		require.Equal(t, breaks, len(probe.Classify(t.Context(), out, nil).Findings) > 0, out.Story())
	}
}
