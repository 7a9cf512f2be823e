package verdict

import (
	"time"

	"github.com/assay-chaos/assay/checkers/internal/code"
)

// Limit names a bound of a [Budget].
type Limit string

// The limits that a user can raise.
const (
	TimeLimit   Limit = "time"
	MemoryLimit Limit = "memory"
)

// Next returns the budget of the next check under b.Deadline. Its Time is at most 90 % of the remaining
// time, so that a checker can still report its progress and cheap checks can follow.
func (b Budget) Next() Budget {
	if b.Deadline.IsZero() {
		return b
	}
	if share := max(time.Until(b.Deadline)/10*9, 1); b.Time == 0 || share < b.Time {
		b.Time = share
	}
	return b
}

// OutOfTime returns the result of a claim that was not decided in time.
func OutOfTime(c Claim) Result {
	return Result{Claim: c, Key: -1, Code: code.Budget, Reason: "the time budget ran out", RanOut: TimeLimit}
}
