package hunt

import (
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/results"
)

// An Origin says how a run was chosen.
type Origin string

// The origins of runs.
const (
	FromScenario Origin = "scenario"
	FromRandom   Origin = "random"
	FromMutation Origin = "mutant" // only in earlier releases
	// FromTargeting repeats its parent up to some moment, and injects a fault there.
	// Only hunts in the sim world have such runs.
	FromTargeting Origin = "targeted"
)

// An Entry describes one run of a hunt; see [Config.Log].
type Entry struct {
	Number   int    `json:"number"` // from 0
	Origin   Origin `json:"origin"`
	Scenario string `json:"scenario,omitempty"`
	// Parent is the number of the run from which a guided run was derived. It is -1 for a run of an earlier hunt.
	Parent *int `json:"parent,omitempty"`
	Ops    int  `json:"operations"`
	// Length is the virtual time from the start of the load to the last operation.
	Length time.Duration `json:"length_ns"`
	// Uncounted is why the run did not count, or "".
	Uncounted string `json:"uncounted,omitempty"`
	// New counts the behaviours, including blocks of code, that no earlier passing run of its block showed.
	New int `json:"new"`
	// Logged lists the expected log patterns that appeared.
	Logged []string `json:"logged,omitempty"`
	// Broken lists the claims that the run broke, and Report is its failure report.
	Broken []checkers.Claim `json:"broken,omitempty"`
	Report string           `json:"report,omitempty"`
	Test   results.Test     `json:"test"`
}

func (o *observation) entry() Entry {
	e := Entry{Number: o.Number, Origin: FromRandom, Ops: o.ops, Length: o.length, New: o.fresh,
		Broken: o.broken(), Report: o.failureReport, Test: o.test}
	if o.idle != "" || o.ops == 0 {
		e.Uncounted = o.uncounted().Reason
	}
	for _, x := range o.expected {
		if x.Runs > 0 {
			e.Logged = append(e.Logged, x.Pattern)
		}
	}
	if scenario := o.planned.Entry; scenario != nil && !scenario.Random {
		e.Origin = FromScenario
		e.Scenario = scenario.Name
	}
	if o.from.exposure != nil {
		e.Origin = FromTargeting
		e.Parent = &o.from.parent.Number
	}
	return e
}
