package nightly

import (
	"cmp"
	"context"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// Undecided counts the runs of a cell that were undecided for one cause.
type Undecided struct {
	Cell string `json:"cell"`
	// Cause is the claim that was unknown, or the class of reason for which the runs tested too little.
	Cause string `json:"cause"`
	Runs  int    `json:"runs"`
	// Reason, Command and Path describe the first of the runs. Only a real-time run has a Path.
	Reason  string `json:"reason"`
	Command string `json:"command,omitempty"`
	Path    string `json:"path,omitempty"`
}

// addUndecided records why a claim of a run is unknown.
func (st *Stage) addUndecided(c *Cell, r *executed, result *checkers.Result) {
	u := Undecided{Cell: c.Name, Runs: 1, Command: r.command(), Path: r.path()}
	switch {
	case result.Claim == checkers.Tested:
		u.Cause, u.Reason = string(cmp.Or(result.Causes...)), result.Reason
	case result.Code == checkers.Untested: // The claim Tested has the reason.
		return
	default:
		u.Cause, u.Reason = string(result.Claim)+": "+string(result.Code), string(result.Claim)+": "+result.Reason
	}
	at := slices.IndexFunc(st.Undecided, func(x Undecided) bool { return x.Cell == u.Cell && x.Cause == u.Cause })
	if at < 0 {
		st.Undecided = append(st.Undecided, u)
	} else {
		st.Undecided[at].Runs++
	}
}

// undecidedOf returns the causes of a cell's undecided runs. Earlier releases recorded only one.
func (st *Stage) undecidedOf(c *Cell) (all []Undecided) {
	for _, u := range st.Undecided {
		if u.Cell == c.Name {
			all = append(all, u)
		}
	}
	if all == nil && c.undecided() > 0 && c.Broken+c.Failed == 0 {
		why := cmp.Or(c.Why, "no reason was recorded")
		return []Undecided{{Cell: c.Name, Cause: why, Runs: c.undecided(), Reason: why, Command: c.Command}}
	}
	return all
}

// enoughRuns is the sample from which too many undecided runs are no longer attributed to chance.
const enoughRuns = 12

// needsRuns returns a cell that is unknown but could still hold with enoughRuns, or nil. One
// undecided run in two says little about a cell, so such a cell is run next.
func (st *Stage) needsRuns() *Cell {
	for _, c := range st.Cells {
		if c.status() == tally.Unknown && tally.Tolerated(c.Undecided, enoughRuns) {
			return c
		}
	}
	return nil
}

// settle gives further seeds to the simulated cells that need runs. All of their runs count.
func (n *night) settle(ctx context.Context, stage *Stage) {
	for c := stage.needsRuns(); c != nil && n.left(n.deadline()) > 4*n.pace; c = stage.needsRuns() {
		if len(n.summary.Failures) > 0 && n.left(n.searchEnd()) == 0 {
			return // The reserve is needed for shrinking.
		}
		s := stage.specs[c.Scope]
		s.Seed = n.seed(settleSeeds + n.settled)
		n.settled++
		r := n.execute(ctx, s, experiment.Options{})
		if ctx.Err() != nil {
			return
		}
		n.count(stage, &r)
	}
}
