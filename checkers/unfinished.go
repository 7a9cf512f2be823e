package checkers

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers/internal/code"
)

// unfinished judges a claim of a history that ends before its run did: a write may be
// lost, or may have been replaced by one that is missing. What replicas held at the end
// is compared with each other, and not with the history: they may hold what was written
// later.
func unfinished(c Claim, in Input, b Budget, check Checker) Result {
	d, _ := Define(c)
	if d.Ending {
		return Result{Claim: c, Key: -1, Code: code.Truncated, Reason: fmt.Sprintf("this claim depends on the end of the run, which is missing: %v", in.History.Cut)}
	}
	if d.Models != nil {
		in.Replicas, in.ReadBack, in.FinalReads = nil, nil, nil
	}
	return check(in, b)
}
