package nightly

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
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

// addUndecided counts an undecided run, and records its causes.
func (st *Stage) addUndecided(c *Cell, r *executed) {
	if st.specs == nil {
		st.specs = map[ledger.Series]experiment.Spec{}
	}
	st.specs[r.Series] = r.spec
	c.Undecided++
	add := func(cause, reason string) {
		st.addCause(Undecided{Cell: c.Name, Cause: cause, Runs: 1, Reason: reason, Command: r.command(), Path: r.path()})
	}
	if r.Untested != "" {
		c.Unknown += 1 + len(r.Answers)
		add(string(cmp.Or(r.out.Result(checkers.Tested).Causes...)), r.Untested)
		return
	}
	for _, a := range r.Answers {
		if a.Verdict == checkers.Unknown {
			c.Unknown++
			prefix := string(a.Claim) + ": "
			add(prefix+string(r.out.Result(a.Claim).Code), prefix+a.Reason)
		}
	}
}

func (st *Stage) addCause(u Undecided) {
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
