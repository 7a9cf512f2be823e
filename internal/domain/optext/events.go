package optext

import (
	"fmt"

	"github.com/assay-chaos/assay/harness/history"
)

// FaultName is a fault in a few words: "partition #2 (halves: 0 1 | 2 3)".
func FaultName(f *history.Fault) string {
	s := fmt.Sprintf("%s #%d", f.Kind, f.ID)
	if f.Detail != "" {
		s += " (" + f.Detail + ")"
	}
	return s
}

// DecimalsFor returns the number of decimals (3, 6 or 9) needed to distinguish the times in seconds.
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
