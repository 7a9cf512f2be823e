package checkers

import (
	"time"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/internal/base/deadline"
)

// withinDeadline makes a checker keep [Budget.Deadline], whether or not it watches the clock, and
// marks an unknown result that took all its time.
func withinDeadline(c Claim, check Checker) Checker {
	return func(in Input, b Budget) Result {
		began, b := time.Now(), b.Next()
		r, ok := deadline.Run(b.Deadline, func() Result { return check(in, b) })
		if !ok {
			return verdict.OutOfTime(c)
		}
		if r.Verdict == Unknown && r.RanOut == "" && b.Time > 0 && time.Since(began) >= b.Time {
			r.RanOut = verdict.TimeLimit
		}
		return r
	}
}
