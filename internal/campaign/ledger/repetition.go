package ledger

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/failure"
)

// StoredFaults stands for the schedule of a failing run, in the obligations of its repetitions.
const StoredFaults = "the stored faults"

// AsRepetition returns the run as evidence about an earlier failure of some claims, or of any if none are
// given. failed is the activity of a run that had the failure, or zero if that is not known.
//
// A run that is too small for checkers.Tested counts if the failing run was too small as well, and did not do
// more. A run does not count if a restarted node never became ready, unless that happened in the failing run
// too: such a node hides the failure, and no further fault is injected.
func (r Run) AsRepetition(failed failure.Activity, claims ...checkers.Claim) Run {
	hidden := r.Activity.Unready != "" && failed.Unready == ""
	sufficient := r.Activity.Small && failed.Small && doesAsMuch(r.Activity, failed)
	switch {
	case hidden:
		r.Untested = r.Activity.Unready
	case sufficient:
		r.Untested = ""
	}
	var answers []Answer
	for _, a := range r.Answers {
		switch {
		case len(claims) > 0 && !slices.Contains(claims, a.Claim):
			continue
		case hidden && a.Verdict != checkers.Broken:
			a.Verdict, a.Reason = checkers.Unknown, r.Untested
		case sufficient && slices.Contains(r.unviolated, a.Claim):
			a.Verdict = checkers.Held
		}
		answers = append(answers, a)
	}
	r.Answers, r.Verified, r.Unverified = answers, []string{StoredFaults}, nil
	return r
}

// doesAsMuch reports whether the faults of the failing run took effect again, the same kinds of operation
// succeeded, at least half as many did, and the system served after the faults.
func doesAsMuch(a, failed failure.Activity) bool {
	sameKinds := xslices.Without(failed.Succeeded, a.Succeeded...) == nil
	return sameKinds && a.Recovered && 2*a.Served >= failed.Served &&
		tally.Tolerated(failed.Faults-a.Faults, failed.Faults)
}

// Has reports whether the run had a failure.
func (r *Run) Has(kind failure.Kind) bool {
	return slices.ContainsFunc(r.Findings, func(f Finding) bool { return kind.Covers(f.Kind) })
}
