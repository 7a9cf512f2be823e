package ledger

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/failure"
)

func TestNoExcuseExplainsACrashOrAHang(t *testing.T) {
	for kind := range excuses {
		for _, claim := range []checkers.Claim{checkers.NoCrash, checkers.Assertions, checkers.Invariants, checkers.NoForbiddenLog} {
			r := Run{Excuse: Excuse{Kind: kind}, Findings: []Finding{{Kind: failure.Kind{Claim: claim}}}}
			require.Equal(t, r.Findings, r.Failures(), "%s explains %s", kind, claim)
		}

		r := Run{Excuse: Excuse{Kind: kind}, Findings: []Finding{{Reason: "an error"}}}
		require.Empty(t, r.Failures())
		r.Hung = true
		require.Equal(t, r.Findings, r.Failures(), "%s explains a hang", kind)
	}
}

func TestExcusedFindingsAreStoredAndPrinted(t *testing.T) {
	r := Run{Series: Series{Scope: Scope{"program", "kv"}, Extra: true}, Excuse: Excuse{UnusualValues, "the store changes them"}}
	r.Path = "runs/a"
	r.Findings = []Finding{{Kind: failure.Kind{Claim: checkers.NoLostWrites, Code: "lost-write"}}}

	var l, read Ledger
	l.Add(r)
	text, err := json.Marshal(l)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, &read))

	require.Empty(t, read.Failures)
	require.Contains(t, read.Remarks(),
		"Excused: kv in the simulator: 1 run broke no-lost-write (lost write), because the store changes them. See: runs/a")
}

func TestAStoreThatStopsServingIsAnAnomaly(t *testing.T) {
	for name, c := range map[string]struct {
		last     history.Outcome
		outage   time.Duration
		accepted bool
		want     bool
	}{
		"it never serves again":     {history.Fail, time.Minute, false, true},
		"it serves at last":         {history.OK, time.Minute, false, false},
		"the run did not wait":      {history.Fail, time.Second, false, false},
		"the user has excepted it ": {history.Fail, time.Minute, true, false},
	} {
		refused := history.Op{F: history.Read, Outcome: history.Fail}
		h := &history.History{
			Phases: []history.Phase{{Name: history.PhaseRecovery}},
			Ops:    []history.Op{refused, refused, {F: history.Read, Outcome: c.last, Call: int64(c.outage)}},
		}
		r := Classify(Ending{
			Recorded: &harness.Result{History: h, Account: &harness.Account{RecoverWithin: time.Minute}},
			Results:  []checkers.Result{{Claim: checkers.NoLostWrites}},
			MayStop:  func() bool { return c.accepted },
		})
		require.Equal(t, c.want, r.Unexplained != "", name)
	}
}
