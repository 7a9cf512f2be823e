package watched

import (
	"bytes"
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/simstore"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

const killNode1 = "kill:n1@500ms-1s"

func TestForbiddenLineNamesNodeTimeAndFault(t *testing.T) {
	out := execute(t, specOf(t, subject.Setting{LogNever: []string{"panic", "^start 2 "}}, killNode1))
	r := out.Result(checkers.NoForbiddenLog)
	require.Equal(t, checkers.Broken, out.Verdict)
	require.EqualValues(t, "forbidden-log-line", r.Code)
	require.Equal(t, "^start 2 ", r.Detail)

	line, kill := out.Run.Account.Logs.Never[1].First, out.Run.History.Faults[0]
	require.Equal(t, 1, line.Node)
	require.Equal(t, "start 2 with [redacted]", line.Text)
	require.InDelta(t, kill.End, line.At, float64(200*time.Millisecond))
	require.Contains(t, unwrapped(out.Story()), "node 1 logged `start 2 with [redacted]` at 1.")
	require.Contains(t, unwrapped(out.Story()), "Faults before no-forbidden-log broke preceded by kill")
}

func TestVerdictsOfLogPatterns(t *testing.T) {
	for name, c := range map[string]struct {
		system  store
		pattern string
		want    checkers.Verdict
		reason  string
	}{
		"no match":          {store{}, "^start 3 ", checkers.Held, "4 log lines"},
		"dropped from log":  {store{filler: 3 << 20}, "^start 1 ", checkers.Broken, "3 lines on 3 nodes"},
		"secret as pattern": {store{}, password, checkers.Broken, "which matches `[redacted]`"},
		"one silent node":   {store{silent: 1}, "panic", checkers.Unknown, "node 0 logged nothing"},
		"all silent":        {store{silent: 3}, "panic", checkers.Unknown, "no node logged anything"},
	} {
		t.Run(name, func(t *testing.T) {
			out := execute(t, specOf(t, subject.Setting{System: c.system, LogNever: []string{c.pattern}}, killNode1))
			require.Equal(t, c.want, out.Verdict, out.Story())
			require.Contains(t, out.Result(checkers.NoForbiddenLog).Reason, c.reason)
			require.NotContains(t, out.Story(), password)
		})
	}
}

func TestPatternsChangeNoHistory(t *testing.T) {
	plain := execute(t, specOf(t, subject.Setting{}, killNode1))
	out := execute(t, specOf(t, subject.Setting{LogExpect: []string{"^start 2 ", "snapshot"}}, killNode1))
	require.Equal(t, plain.Hash, out.Hash)
	require.Equal(t, plain.Results, out.Results)
	require.Contains(t, unwrapped(out.Story()), "Expected log pattern `^start 2 `: 1 line on node 1, the first at 1.")
	require.Contains(t, unwrapped(out.Story()), "Expected log pattern `snapshot`: not seen.")
}

// The reference store's settings have a Deploy function, which knows nothing of the claim.
func TestFlagsAreStoredAndRepeated(t *testing.T) {
	s := experiment.Default(simstore.Subject(), experiment.Sim)
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	s.Flags(flags)
	patterns := []string{"--log-never", "a{1,2}b{3}", "--log-never", "^boot"}
	require.NoError(t, flags.Parse(append([]string{"--setting", "abd", "--duration", "1s"}, patterns...)))
	require.Equal(t, patterns, s.Command()[len(s.Command())-4:])

	out := execute(t, s)
	require.Equal(t, "^boot", out.Result(checkers.NoForbiddenLog).Detail)
	record := out.Record()
	require.True(t, record.TheoryOf(checkers.NoForbiddenLog).Promised)
	stored, err := experiment.FromRecord(record, []*subject.Subject{s.Subject})
	require.NoError(t, err)
	require.Equal(t, s.LogNever, stored.LogNever)

	require.ErrorContains(t, flags.Set("log-expect", "a*"), "matches every line")
	s.LogNever, s.LogExpect, s.Claims = nil, nil, []checkers.Claim{checkers.NoForbiddenLog}
	require.ErrorContains(t, s.Validate(), "needs a pattern")
}

func huntOf(t *testing.T, set subject.Setting) hunt.Config {
	c := hunt.Usual(subjectOf(t, set), experiment.Sim)
	c.Base.Setting, c.Base.Nemesis, c.Seeds, c.Block, c.KeepGoing = "only", "kill,pause", 16, 8, true
	return c
}

func TestHuntCountsExpectedPatternsAcrossShards(t *testing.T) {
	c := huntOf(t, subject.Setting{LogExpect: []string{"^start 1 ", "^start 2 "}})
	c.Base.LogExpect = []string{"snapshot", "compaction"}
	var shards []*hunt.Report
	for i := range 2 {
		c.Shard = hunt.Shard{Index: i, Of: 2}
		r, err := hunt.Run(t.Context(), c)
		require.NoError(t, err)
		dir := t.TempDir()
		require.NoError(t, r.Save(dir))
		r, err = hunt.Load(dir)
		require.NoError(t, err)
		shards = append(shards, r)
	}
	all, err := hunt.Merge(shards...)
	require.NoError(t, err)
	seen := all.Total().Expected
	require.Equal(t, hunt.Expected{Pattern: "^start 1 ", Runs: 16}, seen[0])
	require.True(t, 0 < seen[1].Runs && seen[1].Runs < 16, "only runs with a kill restart a node: %v", seen)
	require.Contains(t, unwrapped(all.Text(80)), "Expected in the logs, but never seen in 16 runs: `snapshot` and `compaction`.")
	require.Subset(t, all.Args, []string{"--log-expect=snapshot", "--log-expect=compaction"})
	require.Empty(t, all.Violations())

	var text bytes.Buffer
	var decoded struct {
		Total struct {
			Expected []hunt.Expected `json:"expected_logs"`
		}
	}
	require.NoError(t, all.JSON(&text))
	require.NoError(t, json.Unmarshal(text.Bytes(), &decoded))
	require.Equal(t, seen, decoded.Total.Expected)
}

// The second pattern matches in every run, so a run without a kill still breaks the claim.
var twoPatterns = subject.Setting{LogNever: []string{"^start 2 ", "^start 1 "}}

func TestHuntGroupsByPattern(t *testing.T) {
	r, err := hunt.Run(t.Context(), huntOf(t, twoPatterns))
	require.NoError(t, err)
	var causes []string
	for _, f := range r.Violations() {
		causes = append(causes, f.Cause)
	}
	require.ElementsMatch(t, []string{"forbidden-log-line: ^start 1 ", "forbidden-log-line: ^start 2 "}, causes)
}

func TestShrinkingKeepsThePattern(t *testing.T) {
	small, err := experiment.Shrink(t.Context(), specOf(t, twoPatterns, "kill,pause"), checkers.NoForbiddenLog, experiment.ShrinkOptions{Time: time.Minute})
	require.NoError(t, err)
	out, err := small.Run(t.Context(), experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, "^start 2 ", out.Result(checkers.NoForbiddenLog).Detail)
	require.Equal(t, 1, small.Faults)
}

func TestMatrixHasTheClaim(t *testing.T) {
	of := subjectOf(t, subject.Setting{LogNever: []string{"^start 2 "}})
	mixes, err := matrix.ParseMixes("kill")
	require.NoError(t, err)
	m, err := matrix.Run(t.Context(), matrix.Config{Base: matrix.Base(of), Settings: of.Names(), Mixes: mixes, Runs: 1, Nodes: []int{3}, Claims: []checkers.Claim{checkers.Recovers}})
	require.NoError(t, err)
	i := slices.IndexFunc(m.Rows, func(r results.Row) bool { return r.Group == string(checkers.NoForbiddenLog) })
	require.Equal(t, 1, m.Rows[i].Cells[0].Broken)
	require.Equal(t, results.Holds, m.Rows[i].Cells[0].Expected)
}

func TestGoTestFindsForbiddenLine(t *testing.T) {
	assay.Test(t, subjectOf(t, subject.Setting{LogNever: []string{"^start 2 "}}), "", assay.Nemesis("kill"), assay.Breaks(checkers.NoForbiddenLog))
}

// Without a stored claim, assay check would check the run for linearizability.
func TestPatternsAloneAreClaimsOfTheRun(t *testing.T) {
	s := specOf(t, subject.Setting{LogNever: []string{"panic"}}, killNode1)
	s.Subject.Settings[0].Promises[0].Except, s.Promised = "kill", true
	require.Equal(t, []checkers.Claim{checkers.NoForbiddenLog}, execute(t, s).Record().Claims)
}
