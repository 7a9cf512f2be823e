package story

import (
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/domain/filelog"
	"github.com/assay-chaos/assay/internal/domain/stacks"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestExplanationFitsATerminal(t *testing.T) {
	foreign := "\x1b[2J\n::error::" + strings.Repeat("x", 200)
	before := rundir.Chance{To: 1000 * time.Second, Runs: 12345, Failed: 1234, High: 0.2}
	after := rundir.Chance{From: 1001 * time.Second, To: 2000 * time.Second, Runs: 10, Failed: 10, Low: 0.72, High: 1}
	many := make([]rundir.Occurrence, 9)
	for i := range many {
		many[i] = rundir.Occurrence{Kind: "log", Text: foreign, Count: 1000}
	}
	suspects := make([]rundir.Suspect, 12)
	for i := range suspects {
		suspects[i] = rundir.Suspect{Rank: 1, Function: foreign, File: foreign, Score: 0.3, Low: 0.25, High: 0.45, Significant: true}
	}
	text := ExplanationStory(&rundir.Explanation{
		Life: &rundir.Life{Fate: rundir.Survived, Path: "\x1b[2J", Steps: []rundir.LifeStep{
			{Kind: filelog.Write, Path: "\x1b[2J", Value: true, Stack: stacks.Stack{{Function: foreign, File: foreign}}}}},
		Claim: "linearizable", Curve: []rundir.Chance{before, after},
		Window:  &rundir.Rise{From: before.To, To: after.From, Before: before, After: after, Logs: many},
		Ranking: &rundir.Ranking{Executed: 40, Functions: suspects, Sources: []rundir.Source{{Kind: rundir.AfterWindow}}},
	})
	for line := range strings.SplitSeq(text, "\n") {
		require.LessOrEqual(t, utf8.RuneCountInString(line), 80, line)
		require.False(t, strings.HasPrefix(line, "::") || strings.Contains(line, "\x1b"), line)
	}
	words := strings.Join(strings.Fields(text), " ")
	for _, want := range []string{"and 4 more", "Rank 1 has 2 more.", "n0 wrote the value to", "intervals are too narrow"} {
		require.Contains(t, words, want)
	}
}

func TestOnlySignificantFunctionsAreShown(t *testing.T) {
	r := &rundir.Ranking{Executed: 2, Functions: []rundir.Suspect{{Rank: 1, Function: "main.get"}, {Rank: 2, Function: "main.put"}}}
	require.NotContains(t, ExplanationStory(&rundir.Explanation{Ranking: r}), "main.")
	r.Functions[1].Significant = true
	text := ExplanationStory(&rundir.Explanation{Ranking: r})
	require.Contains(t, text, "main.put")
	require.NotContains(t, text, "main.get")
}

func TestWithoutPath(t *testing.T) {
	for function, want := range map[string]string{
		"main.(*server).get":                   "main.(*server).get",
		"go.etcd.io/raft/v3.(*raft).Step":      "raft.(*raft).Step",
		"go.etcd.io/raft/v3/tracker.New":       "tracker.New",
		"example.org/set.Of[example.org/id.T]": "set.Of[example.org/id.T]",
		"example.org/vault.Open":               "vault.Open",
	} {
		require.Equal(t, want, withoutPath(function))
	}
}

func TestFaultsArePreferredToSteps(t *testing.T) {
	w := new(rundir.Rise)
	for _, kind := range []string{"phase", "fault", "step", "step", "heal", "restart"} {
		w.Events = append(w.Events, rundir.Occurrence{Kind: kind, Text: kind})
	}
	list := Explain(&rundir.Explanation{Window: w}, 4, 0).Lists[0]
	var shown []string
	for _, row := range list.Rows {
		shown = append(shown, row.Text)
	}
	require.Equal(t, []string{"phase", "fault", "heal", "restart"}, shown)
	require.Equal(t, 2, list.More)
}
