package failure

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// Activity is how much a run exercised the system. That of a failing run is the standard for the runs
// that are to show that the failure is fixed.
type Activity struct {
	// Small means that the run was complete, but did too little for checkers.Tested, as shrunk runs do.
	Small  bool `json:"small,omitempty"`
	Served int  `json:"served"` // operations
	Faults int  `json:"faults"` // that took effect
	// Succeeded lists the kinds of operation that succeeded.
	Succeeded []string `json:"succeeded,omitempty"`
	// Recovered means that an operation of the last phase succeeded.
	Recovered bool `json:"recovered,omitempty"`
	// Unready describes the first restart after which a node did not become ready.
	Unready string `json:"unready,omitempty"`
}

// ActivityOf returns the activity of a run, given its result for checkers.Tested. h and account may be nil.
func ActivityOf(h *history.History, account *harness.Account, tested checkers.Result) Activity {
	a := Activity{Served: tested.Checked, Unready: unready(account)}
	if h == nil {
		return a
	}
	a.Small = tested.Verdict != checkers.Held && !slices.Contains(tested.Causes, verdict.IncompleteRun)
	for i := range h.Faults {
		if h.Faults[i].Effect.OK {
			a.Faults++
		}
	}
	for i := range h.Ops {
		op := &h.Ops[i]
		if op.Outcome != history.OK {
			continue
		}
		if name := op.F.String(); !slices.Contains(a.Succeeded, name) {
			a.Succeeded = append(a.Succeeded, name)
		}
		if len(h.Phases) > 0 && op.Call >= h.Phases[len(h.Phases)-1].Start {
			a.Recovered = true
		}
	}
	return a
}

func unready(account *harness.Account) string {
	if account == nil {
		return ""
	}
	for _, j := range account.Rejoins {
		if j.To == history.Never {
			return fmt.Sprintf("the restarted node %d %s", j.Node, j.Error)
		}
	}
	return ""
}
