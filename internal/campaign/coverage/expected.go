package coverage

import (
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// Expected counts the runs in which a log pattern appeared that should appear in some run, or in
// which an assertion was satisfied. An assertion that must always hold counts whenever it is evaluated.
type Expected struct {
	// Pattern is the log pattern, or the message of the assertion.
	Pattern string `json:"pattern"`
	// Assertion is the kind of the assertion. It is empty for a log pattern.
	Assertion harness.AssertionKind `json:"assertion,omitempty"`
	Runs      int                   `json:"runs"`
}

// ExpectedIn counts one run. The outcome may be nil.
func ExpectedIn(out *trial.Outcome) (all []Expected) {
	if out == nil || out.Run.Account == nil {
		return nil
	}

	a := out.Run.Account
	if a.Logs != nil {
		for _, m := range a.Logs.Expect {
			all = append(all, Expected{Pattern: m.Pattern, Runs: min(m.Lines, 1)})
		}
	}
	if a.Assertions == nil {
		return all
	}
	for _, x := range a.Assertions.All {
		e := Expected{Pattern: x.Message, Assertion: x.Kind}
		if x.Passed != nil || x.Violated() {
			e.Runs = 1
		}
		if x.Kind != harness.AssertUnreachable {
			all = append(all, e)
		}
	}
	return all
}

// ExpectLogs enters log patterns into a ledger, which names each as not tested until a run in any scope has logged it.
func ExpectLogs(l *ledger.Ledger, counts []Expected) {
	for _, x := range counts {
		if x.Assertion == "" {
			l.Plan(ledger.Part(ledger.Scope{}, ledger.LogPattern, "`"+textfmt.Printable(x.Pattern)+"`"),
				ledger.Plan{Delegated: x.Runs > 0, Obstacle: "no node logged a matching line (log-expect)"})
		}
	}
}
