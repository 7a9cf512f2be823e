package nightly

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/results"
)

// unknownNight returns the summary of a subject without named settings, whose only run tested too little.
func unknownNight() *Summary {
	scope := ledger.Scope{World: "program", Setting: "default"}
	l := &ledger.Ledger{Subject: "kv"}
	l.Require(ledger.Obligation{Scope: scope, Claim: checkers.Linearizable, Fault: "kill"}, ledger.Required)
	l.Add(ledger.Run{
		Series: ledger.Series{Scope: scope}, Verified: []string{"kill"}, Answers: []ledger.Answer{{Claim: checkers.Linearizable}},
		Untested: "only 2 of 6 clients were ever served", Facts: ledger.Facts{Cause: verdict.IdleClients},
	})

	s := &Summary{Date: "2026-12-17", Ledger: l, Doubts: l.Doubts()}
	cell := s.stage("program").cell(Scope{Setting: "default", Faults: "kill"})
	cell.Runs = 1
	cell.Undecided = 1
	return s
}

func TestTheReportNamesTheStoreAndTheRemedy(t *testing.T) {
	s := unknownNight()
	s.Failures = []Failure{{Test: results.Test{Subject: "kv", World: "program", Plan: results.Plan{Setting: "default"}}}}

	var text strings.Builder
	require.NoError(t, s.Markdown(&text, nil))
	require.Contains(t, text.String(), "Nightly run of kv on 2026-12-17")
	require.Contains(t, text.String(), "kv under kill (simulator)")
	require.Contains(t, text.String(), "kv under no fault (simulator)")
	require.Contains(t, text.String(), "Remedy: Check that every node serves")
	require.NotRegexp(t, "default|program", text.String())
}
