package seeds

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/failure"
)

func reportOf(verdicts string, planned int, interrupted bool) (r Report) {
	const claim = checkers.Linearizable
	runs := map[string]ledger.Run{
		"held":    {Answers: []ledger.Answer{{Claim: claim, Verdict: checkers.Held}}, Verified: []string{"kill"}},
		"unknown": {Untested: "no read succeeded"},
		"broken":  {Findings: []ledger.Finding{{Kind: failure.Kind{Claim: claim}}}},
		"failed":  {Findings: []ledger.Finding{{Reason: "a node did not start"}}},
		"refused": {Findings: []ledger.Finding{{Reason: "there is no engine"}}},
	}
	l := &ledger.Ledger{Interrupted: interrupted}
	l.Require(ledger.Obligation{Claim: claim, Fault: "kill"}, ledger.Required)
	for verdict := range strings.FieldsSeq(verdicts) {
		l.Add(runs[verdict])
		if verdict != "refused" {
			r.add(Run{Verdict: verdict})
		}
	}
	r.conclude(l, planned)
	return r
}

func TestExitStatusAndSummary(t *testing.T) {
	for _, c := range []struct {
		verdicts    string
		planned     int
		interrupted bool
		status      int
		summary     string
	}{
		{"held held held unknown", 4, false, tally.Held, "HELD  0 of 4 runs broken, 1 undecided"},
		{"held held unknown", 3, false, tally.Unknown, "UNKNOWN  0 of 3 runs broken, 1 undecided"},
		{"held failed broken unknown", 4, false, tally.Broken, "BROKEN  1 of 4 runs broken (25"},
		{"held broken", 9, false, tally.Broken, "BROKEN  1 of 2 runs broken, 7 not run."},
		{"held failed", 2, false, tally.Failed, "RUN FAILED  0 of 2 runs broken, 1 could not be carried out."},
		{"held refused", 2, false, tally.Failed, "RUN FAILED  0 of 1 run broken, 1 not run."},
		{"held", 2, true, tally.Interrupted, "INTERRUPTED  "},
		{"broken", 2, true, tally.Broken, "BROKEN  "},
	} {
		r := reportOf(c.verdicts, c.planned, c.interrupted)
		require.Equal(t, c.status, r.ExitStatus(), c.verdicts)
		require.Contains(t, r.Summary(), c.summary)
	}
}

func TestSummaryHasOnlyAnInformativeBound(t *testing.T) {
	for runs, want := range map[int]string{
		4:  "HELD  0 of 4 runs broken.",
		20: "HELD  0 of 20 runs broken. Up to 14 % of other seeds may still break a claim.",
	} {
		r := reportOf(strings.Repeat("held ", runs), runs, false)
		require.Equal(t, want, r.Summary())
	}
}
