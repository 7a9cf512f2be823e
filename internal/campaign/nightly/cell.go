package nightly

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// Cell is the runs of one setting under one mix of faults.
type Cell struct {
	Name string `json:"name"`
	Runs int    `json:"runs"`
	Ops  int    `json:"operations"`
	// Promises is how many answers there were to claims that should hold,
	// Broken and Unknown how many of these were bad.
	Promises int `json:"promises"`
	Broken   int `json:"broken"`
	Unknown  int `json:"unknown"`
	Failed   int `json:"failed"` // runs that failed themselves
	// Undecided counts the runs with an unknown answer. Summaries of earlier versions lack it.
	Undecided int `json:"undecided,omitempty"`
	// Why describes the first of the gravest problems: a broken promise, then a failed run, then
	// an unknown answer. Command repeats that run, if it is known.
	Why     string `json:"why,omitempty"`
	Command string `json:"command,omitempty"`
	// Took is the sum of the runs' wall-clock times. It is 0 where they were not measured.
	Took time.Duration `json:"took_ns,omitempty"`
	// Scope and Availability are zero in summaries of earlier releases.
	Scope        Scope        `json:"scope,omitzero"`
	Availability Availability `json:"availability,omitzero"`
}

// undecided assumes the worst of a summary that has no count of undecided runs.
func (c *Cell) undecided() int {
	if c.Undecided == 0 && c.Unknown > 0 {
		return max(c.Runs, 1)
	}
	return c.Undecided
}

// status returns the exit status of the cell. A cell without runs has nothing against it.
func (c *Cell) status() int {
	return tally.Tally{Runs: max(c.Runs, 1), Broken: c.Broken, Failed: c.Failed, Undecided: c.undecided()}.Status()
}

// gravity ranks the cell's worst problem. It is 0 if there is none.
func (c *Cell) gravity() int {
	switch {
	case c.Broken > 0:
		return 3
	case c.Failed > 0:
		return 2
	case c.Unknown > 0:
		return 1
	}
	return 0
}

// merge adds the runs of another cell.
func (c *Cell) merge(other *Cell) {
	if c.Why == "" || other.gravity() > c.gravity() {
		c.Why = other.Why
	}
	c.Runs += other.Runs
	c.Ops += other.Ops
	c.Promises += other.Promises
	c.Broken += other.Broken
	c.Unknown += other.Unknown
	c.Failed += other.Failed
	c.Undecided += other.undecided()
	c.Availability.add(other.Availability)
}

// cell returns the cell of a scope, and adds it if it is new.
func (st *Stage) cell(scope Scope) *Cell {
	name := scope.label()
	at, found := slices.BinarySearchFunc(st.Cells, name,
		func(c *Cell, name string) int { return strings.Compare(c.Name, name) })
	if !found {
		st.Cells = slices.Insert(st.Cells, at, &Cell{Name: name, Scope: scope})
	}
	return st.Cells[at]
}

// add counts a run in its cell.
func (st *Stage) add(r *executed) {
	c := st.cell(r.scope)
	before := c.gravity()
	c.Runs++
	c.Took += r.took
	c.Promises += len(r.Answers)
	if r.out != nil {
		c.Promises++ // checkers.Tested
		c.Ops += len(r.out.Run.History.Ops)
		if r.err == nil && r.known == nil && !r.Series.Extra {
			c.Availability.add(availabilityOf(r.out.Run.History))
		}
	}
	why := r.Reason()
	switch status := r.Status(); {
	case r.excused():
	case status == tally.Broken:
		c.Broken += len(r.Findings)
		why = fmt.Sprintf("%s broken: %s", r.Findings[0].Claim, why)
	case status == tally.Failed:
		c.Failed++
	case status == tally.Unknown:
		st.addUndecided(c, r)
	case !experiment.Simulated(r.spec.World):
		test := r.out.Record()
		st.addPass(r.scope, &test, r.Answers)
	}
	if c.gravity() > before {
		c.Why, c.Command = fmt.Sprintf("seed %d: %s", r.spec.Seed, why), r.command()
	}
}

// addHunt shows the hunt of a setting as one cell.
func (st *Stage) addHunt(setting string, report *hunt.Report, took time.Duration) {
	t := report.Total()
	count := report.Ledger().Total()
	c := st.cell(Scope{Setting: setting, Faults: randomFaults})
	c.Runs, c.Ops, c.Took, c.Undecided = t.Runs, t.Ops, took, count.Undecided
	undecided := func(cause string, runs int, reason string) {
		st.Undecided = append(st.Undecided, Undecided{Cell: c.Name, Cause: cause, Runs: runs, Reason: reason})
		c.Why = cmp.Or(c.Why, reason)
	}
	for _, u := range t.Uncounted {
		undecided(string(u.Cause), u.Runs, u.Reason)
	}
	for _, claim := range slices.Sorted(maps.Keys(t.Claims)) {
		a := t.Claims[claim]
		c.Promises += a.Held + a.Broken + a.Unknown
		c.Broken += a.Broken
		c.Unknown += min(a.Unknown, c.Undecided)
		if a.Unknown > 0 {
			undecided(string(claim), a.Unknown, string(claim)+": "+a.Why)
		}
	}
	c.Why = cmp.Or(c.Why, count.FirstUndecided.Reason) // The tally omits the unknown answers of aimed runs.
	for _, f := range t.Failures {
		c.Why = f.String()
		if f.Claim == "" {
			c.Failed += f.Runs
		}
	}
}

// word returns the verdict of the cell.
func (c *Cell) word() string {
	if c.Runs == 0 {
		return "not run"
	}
	return tally.Word(c.status())
}
