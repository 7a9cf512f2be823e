package nightly

import (
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/results"
)

// canaries are the cells that most runs used to break, because theory does not
// promise their claim. A night in which one of them is silent, over more runs than
// chance explains, did not test what it seems to have tested.
type canaries map[string]*results.Cell

// see counts a run for the canaries that it belongs to.
func (all canaries) see(run *executed) {
	for _, r := range run.out.Results {
		enough := matrix.Enough(&run.spec, r.Claim)
		if enough == 0 || r.Verdict == checkers.Unknown {
			continue // what could not tell is no silence
		}
		name := fmt.Sprintf("%s of %s", r.Claim, run.scope.label())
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

// doubts are a sentence for each that is silent.
func (all canaries) doubts() []string {
	var out []string
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if c := all[name]; c.State() == results.Silent {
			out = append(out, name+" is no longer broken: "+c.Tell())
		}
	}
	return out
}
