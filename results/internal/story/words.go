package story

import (
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

// Stamp writes a point in time as seconds since the start of the run, with so
// many decimals.
func Stamp(t int64, decimals int) string {
	if t == history.Never {
		return "the end"
	}
	return textfmt.Seconds(t, decimals)
}

// DecimalsFor is [optext.DecimalsFor].
func DecimalsFor(times []int64) int { return optext.DecimalsFor(times) }

// HeldText formats the value of a replica that has one.
func HeldText(h *history.History, r *harness.Replica) string {
	if r.Values != nil {
		return optext.List(h, r.Values)
	}
	return optext.Value(h, r.Value)
}

// elapsed formats the difference between two times of a history, which may have no clock.
func elapsed(h *history.History, difference int64) string {
	if h.Untimed {
		return "some time"
	}
	return textfmt.Span(time.Duration(difference))
}

// withoutUnit formats an interval of a history whose times only count events.
func withoutUnit(from, to int64) string {
	if to == history.Never {
		return fmt.Sprintf("from event %d", from)
	}
	return fmt.Sprintf("events %d–%d", from, to)
}
