package accepted

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// AllFindings returns the findings of a run, followed by its further crashes, forbidden log patterns, invariants and
// assertions. The result of a claim names only the first of these, so accepting that one would hide the others. The
// outcome may be nil.
func AllFindings(findings []ledger.Finding, out *trial.Outcome) []ledger.Finding {
	if out == nil || out.Run.Account == nil {
		return findings
	}

	all := slices.Clone(findings)
	for _, f := range findings {
		for _, account := range singleEvents(*out.Run.Account, f.Claim) {
			in := checkers.Input{History: out.Run.History, Account: &account}
			r := checkers.Check(in, []checkers.Claim{f.Claim}, checkers.Budget{}, checkers.JudgeOptions{})[0]
			kind := failure.Of(&r)
			isListed := slices.ContainsFunc(all, func(other ledger.Finding) bool { return other.Kind == kind })
			if r.Verdict == checkers.Broken && !isListed {
				all = append(all, ledger.Finding{Kind: kind, Reason: r.Reason, Sentence: r.Reason})
			}
		}
	}
	return all
}

// singleEvents returns a copy of an account for each of its events that may break a claim, without the other events.
func singleEvents(a harness.Account, claim checkers.Claim) (copies []harness.Account) {
	single := a
	switch {
	case claim == checkers.NoCrash:
		for i := range a.Crashes {
			single.Crashes = a.Crashes[i : i+1]
			copies = append(copies, single)
		}
	case claim == checkers.Invariants:
		for i := range a.Invariants {
			single.Invariants = a.Invariants[i : i+1]
			copies = append(copies, single)
		}
	case claim == checkers.NoForbiddenLog && a.Logs != nil:
		for i := range a.Logs.Never {
			single.Logs = &harness.LogScan{Never: a.Logs.Never[i : i+1]}
			copies = append(copies, single)
		}
	case claim == checkers.Assertions && a.Assertions != nil:
		for i := range a.Assertions.All {
			single.Assertions = &harness.AssertionScan{All: a.Assertions.All[i : i+1]}
			copies = append(copies, single)
		}
	}
	return copies
}
