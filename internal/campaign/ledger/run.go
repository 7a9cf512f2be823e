package ledger

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/failure"
)

// Run is a classified run: all that a verdict may depend on. What [Classify] has filled in is never changed.
type Run struct {
	Series Series
	Cell   Cell
	// Ignored means that the run is neither evidence nor a failure. Only its cell shows its results.
	Ignored bool
	Facts
	// Number orders the runs of a campaign, independently of when they finish. Name breaks ties.
	Number int
	Name   string
	// Findings are what went wrong, the most serious first. See also [Run.Failures].
	Findings []Finding
	// Excuse is the planner's explanation of the run. It applies only as far as [Run.Excused] says.
	Excuse Excuse
	// Hung means that a node has stopped answering for good, or that the run has an [Ending.Defect].
	Hung bool
	// Answers are the verdicts on the claims that count, without checkers.Tested.
	Answers []Answer
	// Verified are the faults that took effect, and Unverified the others that were requested.
	Verified, Unverified []string
	// requested are the kinds in its fault list, and idle are those that had nothing to act on.
	requested, idle []string
	// basis is what checkers.Tested says about the run, which includes why a fault was not verified.
	basis string
	// Masked are those of Verified that other faults left no chance to break a claim.
	Masked []string
	// SitesUnreached means that the run had faults at sites, and that the nodes passed none of those sites in time.
	SitesUnreached bool
	// MissedStep is harness.Account.MissedStep.
	MissedStep string
	// Untested is why the run tested too little, or "".
	Untested string
	// OffTarget means that Untested is only about the run's scenario. The run is evidence for its claims and faults.
	OffTarget bool
	// Unexplained describes an anomaly that may be innocent, or is ""; see checkers.Result.
	Unexplained string
	// Fences has the harness.Crash.Fenced of each node that stopped itself.
	Fences []string
	// ClientWarning is harness.Account.ClientWarning.
	ClientWarning string
	// Stopped means that a deadline or an interrupt ended the run. Only its findings count then.
	Stopped bool
	// Activity is for [Run.AsRepetition].
	Activity failure.Activity

	unviolated []checkers.Claim // those that are unknown only because the run tested too little
}

// Finding is a violation or, if its claim is empty, the error that ended a run.
type Finding struct {
	failure.Kind
	Reason string `json:"reason"`
	// Sentence is the violation in the words of reports. Earlier releases stored none.
	Sentence string `json:"sentence,omitempty"`
}

// Answer is the verdict of a run on a claim.
type Answer struct {
	Claim   checkers.Claim
	Verdict checkers.Verdict
	Reason  string
	Code    checkers.Code
	Remedy  string
}

// Verdict returns the verdict on a claim, which is unknown if the claim or the run did not count.
func (r *Run) Verdict(c checkers.Claim) checkers.Verdict {
	if r.Excused() {
		return checkers.Unknown
	}
	return xslices.Find(r.Answers, func(a Answer) bool { return a.Claim == c }).Verdict
}

// Status returns the exit status that the run has on its own.
func (r *Run) Status() int {
	switch {
	case r.Excused():
		return tally.Unknown
	case slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Claim != "" }):
		return tally.Broken
	case len(r.Findings) > 0:
		return tally.Failed
	case r.Stopped:
		return tally.Interrupted
	case r.Reason() != "":
		return tally.Unknown
	}
	return tally.Held
}

// Reason returns why the run did not hold, or "".
func (r *Run) Reason() string {
	switch {
	case r.Excused():
		return r.Excuse.Reason
	case len(r.Findings) > 0:
		return r.Findings[0].Reason
	case r.Stopped:
		return "the run was stopped before it had a verdict"
	case r.Untested != "" && r.Series.Extra: // it is printed after "Not tested"
		return r.Untested
	case r.Untested != "":
		return string(checkers.Tested) + ": " + r.Untested
	case len(r.Answers) == 0:
		return "no claim was checked"
	}
	for _, a := range r.Answers {
		if a.Verdict != checkers.Held {
			return string(a.Claim) + ": " + a.Reason
		}
	}
	return ""
}

// example refers a reader to the run.
func (r *Run) example(reason string) Example {
	return Example{Number: r.Number, Run: r.Name, Reason: reason, Where: cmp.Or(r.Path, r.Command)}
}

// remedy returns the remedy for the [Run.Reason] of an undecided run, or "".
func (r *Run) remedy() string {
	return cmp.Or(r.Cause.Remedy(), xslices.Find(r.Answers, func(a Answer) bool { return a.Remedy != "" }).Remedy)
}

func (r *Run) tally() tally.Tally {
	t := tally.Tally{Runs: 1}
	switch r.Status() {
	case tally.Broken:
		t.Broken = 1
	case tally.Failed:
		t.Failed = 1
	case tally.Unknown:
		t.Undecided = 1
	}
	return t
}

func (r *Run) evidence(a Answer, fault string) Evidence {
	switch a.Verdict {
	case checkers.Held:
		if slices.Contains(r.Masked, fault) {
			return Evidence{Masked: 1, FirstUndecided: Example{
				Number: r.Number, Run: r.Name, Reason: "other faults masked it", Remedy: maskedRemedy,
			}}
		}
		return Evidence{Held: 1}
	case checkers.Broken:
		return Evidence{Broken: 1}
	}
	return Evidence{Undecided: 1, FirstUndecided: Example{
		Number: r.Number, Run: r.Name, Reason: cmp.Or(r.Untested, a.Reason), Remedy: cmp.Or(r.Cause.Remedy(), a.Remedy),
	}}
}
