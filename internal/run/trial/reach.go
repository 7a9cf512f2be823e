package trial

import (
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
)

// The buckets of near misses double from the narrowest. What is wider than the last is not near.
const (
	narrowest = 125 * time.Microsecond
	widest    = 16 * time.Millisecond
)

// reached returns [Outcome.Reached]. A near miss is in every bucket that it fits, so that only a
// closer one is news.
func reached(w harness.World, run *harness.Result) (all []string) {
	if noting, ok := w.(interface{ Reached() []string }); ok {
		all = noting.Reached()
	}
	if a := run.Account; a != nil && a.Assertions != nil {
		for _, x := range a.Assertions.All {
			if x.Passed != nil {
				all = append(all, "assert:"+x.Message)
			}
		}
	}
	for _, miss := range checkers.NearMisses(run.History) {
		for bucket := widest; bucket >= narrowest && miss.Margin < bucket; bucket /= 2 {
			all = append(all, "near:"+miss.Kind+"<"+bucket.String())
		}
	}
	slices.Sort(all)
	return all
}

// exposures returns [Outcome.Exposures].
func exposures(w harness.World) []harness.Exposure {
	if noting, ok := w.(interface{ Exposures() []harness.Exposure }); ok {
		return noting.Exposures()
	}
	return nil
}
