package program_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// asserting is the program in testdata/asserting with an argument.
type asserting struct {
	direct
	mode string
}

func (asserting) Program() program.Program {
	return program.Program{Package: ".", Dir: "testdata/asserting"}
}

func (s asserting) Container(int, []docker.Peer) docker.Container {
	return docker.Container{Cmd: []string{s.mode}, Ports: []int{80}, DataDir: "/data"}
}

func assertingSpec(mode, faults string) experiment.Spec {
	setting := subject.Setting{Name: "db", System: asserting{mode: mode}, Promises: []subject.Promise{{Claim: checkers.Recovers}}}
	s := experiment.Default(&subject.Subject{Name: "db", Settings: []subject.Setting{setting}, Secrets: []string{"hunter-two"}}, experiment.Program)
	s.Setting, s.Nemesis, s.Seed, s.Rate, s.StartTimeout = "db", faults, 1, 30, 5*time.Second
	s.SetDuration(4 * time.Second)
	return s
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

func TestFailedAssertionOutlivesItsNode(t *testing.T) {
	testsize.Long(t)
	s := assertingSpec("serve", "disk:eio:n1@100ms-200ms,kill:n1@300ms-600ms,power:n1@1200ms-1500ms")
	dir, err := results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	out, err := experiment.Execute(t.Context(), s, experiment.Options{Dir: dir, Reach: true})
	require.NoError(t, err)

	r := out.Result(checkers.Assertions)
	require.Equal(t, checkers.Broken, out.Verdict, out.Story())
	require.Equal(t, "not the second start", r.Detail)
	require.Regexp(t, "^node 1 failed the always assertion `not the second start` \\(example.org/asserting/main.go:20\\) at .*"+
		"`{\"password\":\"\\[redacted\\]\",\"starts\":2}`$", r.Reason)
	require.InDelta(t, out.Run.History.Faults[1].End, out.Run.Account.Assertions.FirstViolated().Failed.At, float64(200*time.Millisecond))
	require.Contains(t, oneLine(out.Story()), "Assertions satisfied: `restarted`. Assertions not satisfied in this run: `worn out`. "+
		"Assertions not evaluated in this run: `still counting`. The nodes avoided 1 unreachable assertion.")
	require.Subset(t, out.Reached, []string{"assert:restarted", "assert:not the second start"})
	require.NotContains(t, out.Reached, "assert:worn out")

	saved, err := results.Load(dir.Path())
	require.NoError(t, err)
	require.Equal(t, r, checkers.ResultOf(checkers.Judge(saved.Input(), saved.Test.Claims, checkers.Budget{}, s.Judging()), checkers.Assertions))

	small, err := experiment.Shrink(t.Context(), s, checkers.Assertions, experiment.ShrinkOptions{Time: time.Minute, Jobs: 1, Seeds: 1})
	require.NoError(t, err)
	require.Equal(t, 1, small.Faults)
}

func TestAssertionsAreAClaimOnlyIfEvaluated(t *testing.T) {
	testsize.Long(t)
	run := func(s experiment.Spec) *trial.Outcome {
		out, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.NoError(t, err)
		return out
	}
	s := assertingSpec("serve", "none")
	require.Equal(t, checkers.Held, run(s).Result(checkers.Assertions).Verdict)

	s.NodeEnv = []string{"ANTITHESIS_SDK_LOCAL_OUTPUT="}
	out := run(s)
	require.Nil(t, out.Run.Account.Assertions)
	require.False(t, slices.ContainsFunc(out.Results, func(r checkers.Result) bool { return r.Claim == checkers.Assertions }))

	s.Claims = []checkers.Claim{checkers.Assertions}
	require.Equal(t, checkers.Unknown, run(s).Verdict)
}

func TestFailedStartNamesTheAssertion(t *testing.T) {
	testsize.Long(t)
	_, err := experiment.Execute(t.Context(), assertingSpec("abort", "none"), experiment.Options{})
	require.ErrorContains(t, err, "had violated the unreachable assertion `aborted` (example.org/asserting/main.go:15)")
}

func TestHuntReportsAssertions(t *testing.T) {
	testsize.Long(t)
	s := assertingSpec("serve", "kill")
	c := hunt.Usual(s.Subject, experiment.Program)
	c.Base.Setting, c.Base.Nemesis, c.Seeds, c.KeepGoing = "db", "kill", 3, true
	r, err := hunt.Run(t.Context(), c)
	require.NoError(t, err)
	text := oneLine(r.Text(100))
	require.Contains(t, text, "`not the second start`")
	require.Contains(t, text, "satisfied by some run: 1 of 2. Assertions never satisfied in 3 runs: `worn out`. Assertions never evaluated in 3 runs: `still counting`.")
}

func TestMatrixShowsBrokenAssertions(t *testing.T) {
	testsize.Long(t)
	for faults, want := range map[string]bool{"none": false, "kill": true} {
		m, err := matrix.Run(t.Context(), matrix.Config{Base: assertingSpec("serve", "none"), Settings: []string{"db"}, Mixes: []matrix.Mix{{Name: faults, Nemesis: faults}}, Runs: 1})
		require.NoError(t, err)
		require.Equal(t, want, slices.ContainsFunc(m.Rows, func(r results.Row) bool { return r.Group == string(checkers.Assertions) }), faults)
	}
}
