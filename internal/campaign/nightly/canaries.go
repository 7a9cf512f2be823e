package nightly

import (
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/results"
)

// canaries are the cells whose claim is not promised, and was broken by most measured runs. If one stays
// unbroken for more runs than chance explains, the nightly run has tested less than it appears to.
type canaries map[string]*results.Cell

// see counts a run for the canaries that it belongs to.
func (all canaries) see(run *planner.Result) {
	for _, r := range run.Uncounted {
		enough := matrix.Enough(&run.Spec, r.Claim)
		if enough == 0 || r.Verdict == checkers.Unknown {
			continue // an undecided run is no evidence
		}
		name := fmt.Sprintf("%s of %s", r.Claim, run.Cell.Name)
		if all[name] == nil {
			all[name] = &results.Cell{Expected: results.Breaks, Enough: enough}
		}
		c := all[name]
		c.Runs++
		if r.Verdict == checkers.Broken {
			c.Broken++
		}
	}
}

// doubts returns a sentence for each canary that stayed unbroken.
func (all canaries) doubts() []string {
	var out []string
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if c := all[name]; c.State() == results.Silent {
			out = append(out, name+" is no longer broken: "+c.Tell())
		}
	}
	return out
}
