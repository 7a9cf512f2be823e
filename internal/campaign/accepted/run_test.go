package accepted

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ingredient"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/dev/testutil/twobugs"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

var (
	stale    = ledger.Finding{Kind: failure.Kind{Claim: checkers.Linearizable, Code: "stale-read"}}
	reverted = ledger.Finding{Kind: failure.Kind{Claim: checkers.Linearizable, Code: "reverted-write"}}
	lost     = ledger.Finding{Kind: failure.Kind{Claim: checkers.NoLostWrites, Code: "lost-write"}}
	down     = ledger.Finding{Kind: failure.Kind{Claim: checkers.Recovers, Code: "no-recovery"}}
)

func crash(message string) ledger.Finding {
	return ledger.Finding{Kind: failure.Kind{Claim: checkers.NoCrash, Code: "crash", Detail: message}}
}

func under(nemesis string, findings ...ledger.Finding) Run {
	s := experiment.Default(twobugs.Store{}.Subject(), experiment.Sim)
	s.Setting = "only"
	s.Nodes = 1
	s.Nemesis = nemesis
	return Run{Spec: s, Findings: findings}
}

func parse(t *testing.T, entries ...string) List {
	l, err := Parse([]byte("- {reason: r, " + strings.Join(entries, "}\n- {reason: r, ") + "}"))
	require.NoError(t, err)
	return l
}

func TestJudge(t *testing.T) {
	known := campaign.Known{Label: "named", Profile: &ingredient.Profile{Needs: []string{"restart"}, Maybe: []string{"network"}}}
	known.Test.Subject = "twobugs"
	known.Test.Setting = "only"
	known.Test.Failures = []failure.Kind{stale.Kind}

	const staleAfterRestart = "claims: [linearizable], symptom: stale-read, needs: [restart]"
	const crashA = "claims: [no-crash, recovers], message: a"
	for name, c := range map[string]struct {
		entry string
		run   Run
		open  []ledger.Finding
	}{
		"same failure":         {staleAfterRestart, under("kill", stale), nil},
		"other faults":         {staleAfterRestart, under("pause", stale), []ledger.Finding{stale}},
		"other symptom":        {staleAfterRestart, under("kill", reverted), []ledger.Finding{reverted}},
		"further claim":        {staleAfterRestart, under("kill", stale, lost), []ledger.Finding{lost}},
		"other subject":        {staleAfterRestart + ", subject: x", under("kill", stale), []ledger.Finding{stale}},
		"other setting":        {staleAfterRestart + ", setting: x", under("kill", stale), []ledger.Finding{stale}},
		"excluded ingredient":  {staleAfterRestart + ", without: [network]", under("kill", stale), []ledger.Finding{stale}},
		"misspelt exclusion":   {staleAfterRestart + ", without: [netwrok]", under("kill", stale), []ledger.Finding{stale}},
		"other exclusion":      {staleAfterRestart + ", without: [compact]", under("kill", stale), nil},
		"line not logged":      {staleAfterRestart + ", logged: x", under("kill", stale), []ledger.Finding{stale}},
		"last day":             {staleAfterRestart + ", until: 2027-01-04", under("kill", stale), nil},
		"expired":              {staleAfterRestart + ", until: 2027-01-03", under("kill", stale), []ledger.Finding{stale}},
		"consequence":          {crashA, under("kill", crash("a"), down), nil},
		"consequence alone":    {crashA, under("kill", down), []ledger.Finding{down}},
		"second crash":         {crashA, under("kill", crash("a"), crash("b")), []ledger.Finding{crash("b")}},
		"violation with crash": {crashA, under("kill", crash("a"), stale), []ledger.Finding{stale}},
		"name":                 {"claims: [linearizable], failure: named", under("kill", stale), nil},
		"name, other faults":   {"claims: [linearizable], failure: named", under("pause", stale), []ledger.Finding{stale}},
		"unknown name":         {"claims: [linearizable], failure: x", under("kill", stale), []ledger.Finding{stale}},
	} {
		require.Equal(t, c.open, parse(t, c.entry).Judge(c.run, []campaign.Known{known}, "2027-01-04").Open, name)
	}
}

func TestEachSymptomNeedsAnEntry(t *testing.T) {
	f := Failure{Kinds: []failure.Kind{stale.Kind, reverted.Kind}, Simulated: true}
	l := parse(t, "claims: [linearizable], symptom: stale-read", "claims: [linearizable], symptom: reverted-write")
	entries, _ := l.Accepting(f, "")
	require.Equal(t, l, entries)

	entries, obstacles := l[:1].Accepting(f, "")
	require.Empty(t, entries)
	require.Equal(t, []string{"no entry accepts its symptom reverted-write"}, obstacles)
}

func TestAllFindingsHaveEachCrash(t *testing.T) {
	account := &harness.Account{Crashes: []harness.Crash{{How: "panicked: a"}, {How: "panicked: b"}, {How: "panicked: a"}}}
	out := &trial.Outcome{Run: &harness.Result{History: new(history.History), Account: account}}
	all := AllFindings([]ledger.Finding{crash("panicked: a")}, out)
	require.Len(t, all, 2)
	require.Equal(t, "panicked: b", all[1].Detail)
}

func TestSuggestionsKeepTheLoadThatTheFirstFailureNeeds(t *testing.T) {
	first := under("power", stale)
	first.Spec.Deletes = 0.2
	second := under("kill", lost)
	second.Spec.Deletes = 0.2

	var s Suggestions
	s.AddShrunk(first, nil)
	s.Add(second)

	require.Empty(t, s.entries.Judge(second, nil, "").Open)
	require.NotEmpty(t, s.entries.Judge(under("kill", lost), nil, "").Open, "a run without deletes has another bug")
}

func TestSuggestionsAcceptTheirRuns(t *testing.T) {
	runs := []Run{
		under("kill", crash("panic: \"x\": #\tin\né\x1b"), stale, lost, down),
		under("pause", reverted),
		under("", down),
	}
	var s Suggestions
	s.AddOthers(runs)
	l, err := Parse([]byte(strings.Join(s.Lines(), "\n")))
	require.NoError(t, err)

	for _, r := range runs {
		require.Empty(t, l.Judge(r, nil, "").Open)
	}
	require.NotEmpty(t, l.Judge(under("kill", crash("other")), nil, "").Open)
	require.NotEmpty(t, l.Judge(under("pause", stale), nil, "").Open)
}

func TestAcceptedCrashIsNamedIfItsNodeStaysDown(t *testing.T) {
	l := parse(t, "claims: [no-crash], message: a")

	j := l.Judge(under("kill", crash("a"), down, stale), nil, "2027-01-04")
	require.Equal(t, []ledger.Finding{down, stale}, j.Open)
	require.Same(t, l[0], j.EntryToExtend(down))
	require.Nil(t, j.EntryToExtend(stale))
	require.Len(t, j.Obstacles, 1)
	require.Contains(t, j.Obstacles[0], "the entry in line 1 accepts the crash, but does not list recovers")

	j = l.Judge(under("kill", crash("b"), down), nil, "2027-01-04")
	require.Nil(t, j.EntryToExtend(down), "that crash is not accepted")
}

func TestMisspeltEntriesAreNamed(t *testing.T) {
	for entry, want := range map[string]string{
		"symptom: stale-reed": `the entry in line 1 has the symptom "stale-reed", and this run has stale-read`,
		"needs: [restrat]":    `the entry in line 1 needs "restrat", and this run has [restart, network]`,
	} {
		j := parse(t, "claims: [linearizable], "+entry).Judge(under("kill", stale), nil, "2027-01-04")
		require.Equal(t, []ledger.Finding{stale}, j.Open)
		require.Equal(t, []string{want}, j.Obstacles)
	}
}
