// Package tally turns counts of runs into an exit status. Every command and Go test uses it, so
// they all tolerate undecided runs alike.
//
// A run is undecided if it broke nothing, and either tested too little or left a claim unknown.
// That happens by chance, for example when a schedule leaves no node alive to observe a fault. Such
// a run is no evidence for a claim, and is always reported. A series of runs holds only if at most
// one in four is undecided: more means that the test itself needs attention.
package tally

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// The exit statuses of every command that checks claims.
const (
	Held        = 0
	Broken      = 1
	Unknown     = 2
	Failed      = 3   // a run could not be carried out
	Interrupted = 130 // before a claim was broken; shells use 128 + SIGINT
)

// Policy states the tolerance for undecided runs, for messages.
const Policy = "at most 1 in 4 may be"

// Tally counts a series of runs of one test.
type Tally struct {
	Runs      int `json:"runs"` // all of them, including the following
	Broken    int `json:"broken,omitempty"`
	Failed    int `json:"failed,omitempty"`
	Undecided int `json:"undecided,omitempty"`
}

// Plus returns the sum of two tallies.
func (t Tally) Plus(u Tally) Tally {
	return Tally{t.Runs + u.Runs, t.Broken + u.Broken, t.Failed + u.Failed, t.Undecided + u.Undecided}
}

// Tolerated reports whether few enough of the runs were undecided.
func Tolerated(undecided, runs int) bool { return 4*undecided <= runs }

// Status returns the exit status of the series. A series without runs is Unknown.
func (t Tally) Status() int {
	switch {
	case t.Broken > 0:
		return Broken
	case t.Failed > 0:
		return Failed
	case t.Runs == 0 || !Tolerated(t.Undecided, t.Runs):
		return Unknown
	}
	return Held
}

// String reports the undecided runs, as in "2 of 20 runs undecided".
func (t Tally) String() string {
	return fmt.Sprintf("%s of %s undecided", textfmt.Count(t.Undecided), textfmt.Plural(t.Runs, "run"))
}

// Worst combines the statuses of the parts of a campaign. A violation is never masked by another
// problem. A campaign without parts is Unknown.
func Worst(statuses ...int) int {
	for _, status := range []int{Broken, Interrupted, Failed, Unknown, Held} {
		if slices.Contains(statuses, status) {
			return status
		}
	}
	return Unknown
}

// Word returns the verdict that a status stands for.
func Word(status int) string {
	return map[int]string{Held: "held", Broken: "broken", Unknown: "unknown",
		Failed: "failed", Interrupted: "interrupted"}[status]
}
