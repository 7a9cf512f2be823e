package story

import (
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/optext"
	"github.com/assay-chaos/assay/internal/util/textfmt"
)

// Stamp writes a point in time as seconds since the start of the run, with so
// many decimals.
func Stamp(t int64, decimals int) string {
	if t == history.Never {
		return "the end"
	}
	return textfmt.Seconds(t, decimals)
}

// DecimalsFor is how many decimals it takes, from milliseconds on, to tell the
// times apart.
func DecimalsFor(times []int64) int {
	latest := int64(0)
	for _, t := range times {
		if t != history.Never {
			latest = max(latest, t)
		}
	}
	for _, d := range []struct {
		decimals int
		unit     int64
	}{{3, 1e6}, {6, 1e3}} {
		told := true
		seen := make(map[int64]int64, len(times))
		for _, t := range times {
			rounded := (t + d.unit/2) / d.unit
			if other, ok := seen[rounded]; ok && other != t {
				told = false
			}
			if t > 0 && latest < d.unit/2 { // all would be written as 0
				told = false
			}
			seen[rounded] = t
		}
		if told {
			return d.decimals
		}
	}
	return 9
}

// HeldText writes what a replica has that has something.
func HeldText(h *history.History, r *harness.Replica) string {
	if r.Values != nil {
		return optext.List(h, r.Values)
	}
	return optext.Value(h, r.Value)
}
