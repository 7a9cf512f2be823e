package hunt

import (
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/nemesis"
)

// A lead describes how to produce a run. The zero lead draws an independent run.
type lead struct {
	aimed    *planner.Run    // the whole run, if it is an aimed one
	scenario *fittedScenario // the scenario of a drawn run; nil: any, or none
	drew     *fittedScenario // the scenario that the run got
	retry    string          // the name of a scenario that is to run again
	first    nemesis.Spec    // the entry of the scenario's first row; zero: any
	turn     *turn           // of the scenario; nil: its choices are random
	// due are the faults of a random run, whose turn it is.
	due    []nemesis.Spec
	serves []task // the obligations for which those faults are due; the claim of the first must count
	// A targeted run repeats its parent up to an exposure. Both are nil in other runs.
	parent   *observation
	exposure *exposure
}
