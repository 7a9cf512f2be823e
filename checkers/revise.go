package checkers

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
)

// This file revises results by facts that the caller knows and an [Input] does not have. A broken
// verdict always stays.

// MarkInterrupted makes every result of an interrupted run unknown, unless it is broken. It also
// replaces the reasons of unknown results, since they may be an effect of the interruption.
func MarkInterrupted(results []Result) {
	for i := range results {
		if r := &results[i]; r.Verdict != Broken && r.CrossCheck.Disagreed == 0 {
			r.Verdict, r.Code, r.Reason = Unknown, code.Interrupted, "interrupted before any violation was found"
		}
	}
}

// MarkTruncated makes held results unknown if only a part of the history could be read. cut is the
// error that ended the reading, or nil.
func MarkTruncated(results []Result, cut error) {
	if cut != nil {
		withhold(results, code.Truncated, fmt.Sprintf("no violation in the readable part of the history: %v", cut))
	}
}

// MarkSurvivable makes held results unknown. It is for a run whose faults were meant to exceed what
// its setting survives, and did not.
func MarkSurvivable(results []Result) {
	withhold(results, code.Survivable, "the faults were meant to exceed what the setting survives, but did not")
}

// withhold makes held results unknown.
func withhold(results []Result, c Code, reason string) {
	for i := range results {
		if r := &results[i]; r.Verdict == Held {
			r.Verdict, r.Code, r.Reason = Unknown, c, reason
		}
	}
}

// DropIncidental removes the results of [Definition.Incidental] claims for which the run had no
// evidence, and also returns those claims. Use it for claims that were not requested by name. Like
// [slices.DeleteFunc], it modifies its argument.
func DropIncidental(results []Result) (kept []Result, dropped []Claim) {
	kept = slices.DeleteFunc(results, func(r Result) bool {
		d, _ := Define(r.Claim)
		idle := r.Verdict == Unknown && r.Checked == 0 && d.Incidental
		if idle {
			dropped = append(dropped, r.Claim)
		}
		return idle
	})
	return kept, dropped
}

// ResultOf returns the result of a claim, which is unknown if the claim was not checked.
func ResultOf(results []Result, c Claim) Result {
	for _, r := range results {
		if r.Claim == c {
			return r
		}
	}
	return Result{Claim: c, Key: -1, Code: code.NotJudged, Reason: "the claim was not checked"}
}
