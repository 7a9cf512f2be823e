package hunt

import (
	"time"

	"github.com/assay-chaos/assay/internal/base/budgetclock"
)

// A budget says whether further runs may begin.
type budget struct {
	deadline time.Time     // zero: none
	shortest time.Duration // of the runs in real time so far, from start to verdict
	futile   bool          // power faults cannot reach the data, so no further run can make the hunt hold
}

func (b *budget) expired() bool { return !b.deadline.IsZero() && budgetclock.Until(b.deadline) <= 0 }

// mayBegin reports whether another run may end in time. In a simulator, the time starts with the first planned run.
func (h *hunter) mayBegin() bool {
	b := &h.budget
	if h.For > 0 && b.deadline.IsZero() {
		b.deadline = budgetclock.Now().Add(h.For)
	}
	return !b.futile && (b.deadline.IsZero() || budgetclock.Until(b.deadline) > b.shortest)
}
