package ledger

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/internal/base/report"
)

var unnamed = Scope{World: "program", Setting: "default"}

func aimed(name, situation string) Series {
	return Series{Scope: unnamed, Name: name, Extra: true, Situation: situation}
}

func TestOmissionsDescribeSituations(t *testing.T) {
	l := Ledger{Subject: "kv"}
	l.Plan(aimed("interrupted-compaction", "a crash during a compaction"), Plan{})
	l.Plan(aimed("my-scenario", ""), Plan{})
	l.Plan(Part(unnamed, Fault, "action:compact"), Plan{Obstacle: "it failed"})
	l.Plan(Part(Scope{"docker", "fast"}, Feature, "deletes"), Plan{})

	require.Equal(t, []string{"deletes", "the action compact", "a crash during a compaction and my-scenario"}, l.Untested())
	require.Subset(t, l.Omissions(), []string{
		"kv in the simulator: the action compact, because it failed",
		"kv in the simulator: a crash during a compaction and my-scenario, for lack of time",
	})

	text, err := json.Marshal(l)
	require.NoError(t, err)
	require.Contains(t, string(text), "default in program: the aimed runs interrupted-compaction and my-scenario")
	var read Ledger
	require.NoError(t, json.Unmarshal(text, &read))
	require.Equal(t, l.Omissions(), read.Omissions())
}

func TestManySituationsAreCounted(t *testing.T) {
	var l Ledger
	for _, name := range []string{"a", "b", "c", "d", "e"} {
		l.Plan(aimed(name, "outage "+name), Plan{})
		l.Plan(aimed(name+" at a site", "outage "+name), Plan{})
	}

	require.Equal(t, []string{"5 situations such as outage a"}, l.Untested())
	require.Equal(t, []string{"5 situations such as outage a, outage b and outage c, for lack of time"}, l.Omissions())
}

func TestAnUnreachedStepIsNamed(t *testing.T) {
	var l Ledger
	series := aimed("interrupted-compaction at after-rename/log", "a crash during a compaction")
	series.Step = "after-rename/log"
	l.Add(Run{Series: series, Untested: "it was not reached"})

	require.Equal(t, []string{"a crash during a compaction"}, l.Untested())
	require.Equal(t, []string{
		"a crash during a compaction (after-rename/log), because the attempts gave no evidence (it was not reached)",
	}, l.Omissions())
}

func TestDoubtsHaveRemedies(t *testing.T) {
	l := Ledger{Subject: "kv"}
	l.Require(Obligation{unnamed, checkers.Linearizable, "kill"}, Required)
	require.Equal(t, []string{
		"Undecided: kv in the simulator: no run decided linearizable under kill.", "Remedy: " + timeRemedy,
	}, l.Remarks())

	l.Add(Run{
		Series: Series{Scope: unnamed}, Verified: []string{"kill"}, Answers: []Answer{{Claim: checkers.Linearizable}},
		Untested: "only 2 of 6 clients were ever served", Facts: Facts{Cause: verdict.IdleClients},
	})
	require.Equal(t, []string{"Remedy: " + verdict.IdleClients.Remedy()}, l.Remedies())
}

func TestTheLegendExplainsOnlyMarksThatOccur(t *testing.T) {
	var l Ledger
	l.Credit(Obligation{unnamed, checkers.Linearizable, "kill"}, Evidence{Need: Required, Held: 2})
	require.NotContains(t, l.GridTable("").Caption, "(")

	l.Require(Obligation{scope, checkers.Linearizable, "kill"}, Required)
	require.Regexp(t, `fault \(\*: not in every setting\)$`, l.GridTable("").Caption)
	require.NotContains(t, l.GridTable("program").Caption, "(")
}

func TestABrokenCellHasItsTotalAndAColour(t *testing.T) {
	var l Ledger
	l.Credit(Obligation{unnamed, checkers.Linearizable, "kill"}, Evidence{Need: Required, Held: 3, Broken: 3})
	l.Credit(Obligation{unnamed, checkers.Linearizable, "clock"}, Evidence{Need: Required, Held: 4})

	var page strings.Builder
	require.NoError(t, (&report.Report{Body: []report.Block{l.GridTable("")}}).HTML(&page))
	require.Contains(t, page.String(), `<td class="n broken">broken in 3 of 6</td>`)
	require.Contains(t, page.String(), `<td class="n">4</td>`)
}

func TestEachActionHasARow(t *testing.T) {
	var l Ledger
	l.Plan(Part(unnamed, Fault, "action:compact"), Plan{})
	l.Require(Obligation{unnamed, checkers.Linearizable, "action"}, Default)
	l.Add(Run{
		Series: Series{Scope: unnamed}, Verified: []string{"action", "action:flush"},
		Answers: []Answer{{Claim: checkers.Linearizable, Verdict: checkers.Held}},
	})

	want := [][]string{{"fault", "linearizable"}, {"action:compact", "none"}, {"action:flush", "1"}}
	require.Equal(t, want, l.GridTable("").Rows)
}
