package nightly

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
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

// project sets the counts of a cell, and its undecided runs, from the ledger.
func (st *Stage) project(c *Cell, sum ledger.Sum) {
	*c = Cell{
		Name: c.Name, Scope: c.Scope, Availability: c.Availability, Took: sum.Elapsed,
		Runs: sum.Runs, Ops: sum.Ops, Failed: sum.Failed, Undecided: sum.Undecided,
		Promises: sum.Runs - sum.Failed, // checkers.Tested
	}
	for _, v := range sum.Claims {
		c.Promises += v.Total()
		c.Broken += v.Broken.Count
		c.Unknown += min(v.Unknown().Count, sum.Undecided)
	}
	if first := cmp.Or(sum.Statuses[tally.Broken], sum.Statuses[tally.Failed], sum.Statuses[tally.Unknown]); first.Count > 0 {
		c.Why, c.Command = fmt.Sprintf("seed %d: %s", first.Seed, first.Reason), first.Command
	}
	st.Undecided = slices.DeleteFunc(st.Undecided, func(u Undecided) bool { return u.Cell == c.Name })
	byFirstRun := func(a, b string) int { return cmp.Or(sum.Causes[a].Number-sum.Causes[b].Number, cmp.Compare(a, b)) }
	for _, cause := range slices.SortedFunc(maps.Keys(sum.Causes), byFirstRun) {
		runs := sum.Causes[cause]
		st.Undecided = append(st.Undecided, Undecided{c.Name, cause, runs.Count, runs.Reason, runs.Command, runs.Path})
	}
}

// word returns the verdict of the cell.
func (c *Cell) word() string {
	if c.Runs == 0 {
		return "not run"
	}
	return tally.Word(c.status())
}
