package story

import (
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/results/rundir"
)

// Expectation says whether a run's verdict was expected. Of a broken run it describes the most serious violation,
// and of an undecided run the first undecided claim. It returns "" if the run has no verdict of its own.
func Expectation(run *rundir.Run) string {
	if broken := BrokenResults(run); broken != nil {
		return strings.TrimSpace(ClaimText(broken[0].Claim) + " is broken. " + Expected(&run.Test, broken[0]))
	}
	v := run.Verdicts
	if v == nil || Incomplete(run) != nil {
		return ""
	}
	if v.Verdict == checkers.Held {
		if len(run.Test.Theory) == 0 || unpromised(run) {
			return "Every checked claim held" + besides(&run.Test, v) + "."
		}
		return "As expected, every checked claim held" + besides(&run.Test, v) + "."
	}
	for _, r := range deciding(v) {
		if r.Verdict == checkers.Unknown {
			return "Not a pass, because “" + ClaimText(r.Claim) + "” is undecided: " + textfmt.Printable(r.Reason)
		}
	}
	return ""
}

// Expected says whether a broken result was expected, and why. It returns "" for an imported history,
// of which nothing is promised.
func Expected(test *rundir.Test, r *checkers.Result) string {
	if t := test.TheoryOf(r.Claim); t != nil || test.World == "" {
		return textfmt.Printable(theoryComment(t, r.Verdict))
	}
	return "Unexpected, because the test requires " + ClaimText(r.Claim) + " to hold."
}
