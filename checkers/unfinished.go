package checkers

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers/internal/code"
)

// unfinished checks a claim on a truncated history, in which an apparently lost write may have been replaced
// by an unrecorded one. For the same reason, final replica states are compared only with each other.
func unfinished(c Claim, in Input, b Budget, check Checker) Result {
	d, _ := Define(c)
	if d.Ending {
		return Result{
			Claim: c, Key: -1, Code: code.Truncated,
			Reason: fmt.Sprintf("this claim depends on the end of the run, which is missing: %v", in.History.Cut),
		}
	}
	if d.Models != nil {
		in.Replicas, in.ReadBack, in.FinalReads = nil, nil, nil
	}
	return check(in, b)
}
