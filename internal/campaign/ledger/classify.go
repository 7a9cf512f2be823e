package ledger

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/nemesis"
)

// Ending is what a run left behind, and what it was meant to show.
type Ending struct {
	Requested []nemesis.Spec // its fault list
	// Recorded and Results are nil if the run ended before it recorded anything.
	Recorded *harness.Result
	Results  []checkers.Result
	Err      error
	// Cancelled means that the run's context had ended, which may explain any error.
	Cancelled bool

	// Counts selects the claims that the campaign is about. Nil selects all but the informational ones.
	Counts func(checkers.Claim) bool
	// Optional, if not nil, selects the claims that the run need not decide.
	Optional func(checkers.Claim) bool
	// Missed, if not nil, returns why the run has not reached the situation that it was aimed at, or "". It may use the
	// run's faults, steps and sites.
	Missed func(*Run) string
	// Explores means that any faults are evidence, so the claims can hold although the run has missed its situation.
	Explores bool
	// Drawn means that the faults were drawn at random, so one without an effect may just not apply to the store.
	Drawn bool
	// Defect describes a hang or a panic that breaks no claim, or is "". The campaign then cannot hold.
	Defect string
	// MayStop, if not nil, reports whether the user has accepted that the store does not serve again after the faults.
	MayStop func() bool
}

// Classify returns the failures and the evidence of a run, however it ended. A violation always counts:
// the checkers have already withdrawn those that an early end explains. Only a run that ended without
// an error and tested enough is evidence for a claim.
func Classify(e Ending) Run {
	r := Run{
		Stopped: e.Err != nil && (e.Cancelled || errors.Is(e.Err, context.Canceled)),
		Hung:    errors.Is(e.Err, harness.ErrStandstill) || e.Defect != "",
	}
	for _, f := range e.Requested {
		r.requested = union(r.requested, f.Kind)
	}

	tested := checkers.ResultOf(e.Results, checkers.Tested)
	if tested.Verdict != checkers.Held {
		r.Untested = tested.Reason
		r.Cause = cmp.Or(tested.Causes...)
	}
	if e.Recorded != nil {
		r.readRecord(&e, &tested)
	}

	complete := e.Err == nil && tested.Verdict == checkers.Held
	if e.Missed != nil {
		if why := e.Missed(&r); why != "" {
			r.Untested = why
			r.OffTarget = complete && e.Explores
			complete = r.OffTarget
		}
	}
	for i := range e.Results {
		r.readResult(&e, &e.Results[i], complete)
	}

	slices.SortFunc(r.Findings, func(a, b Finding) int { return a.Compare(b.Kind) })
	if e.Err != nil && !r.Stopped && len(r.Findings) == 0 {
		reason, _, _ := strings.Cut(e.Err.Error(), "\n")
		r.Findings = []Finding{{Kind: failure.OfError(e.Err), Reason: reason}}
	}

	r.Unexplained = cmp.Or(r.Unexplained, r.outage(&e), e.Defect)
	return r
}

// outage describes a store that has stopped serving, so that a promise could not be checked. It returns "" if there is
// none, or if recovers was checked, because that claim has then judged it.
func (r *Run) outage(e *Ending) string {
	judges := func(x checkers.Result) bool { return x.Claim == checkers.Recovers && e.counts(&x) }
	isUnchecked := func(a Answer) bool {
		d, _ := checkers.Define(a.Claim)
		return d.Always == "" && a.Verdict == checkers.Unknown
	}
	if e.Err != nil || slices.ContainsFunc(e.Results, judges) || !slices.ContainsFunc(r.Answers, isUnchecked) {
		return ""
	}

	description := stoppedServing(e.Recorded)
	if description != "" && e.MayStop != nil && e.MayStop() {
		return ""
	}
	return description
}

// readRecord takes the facts and the faults from what a run has recorded.
func (r *Run) readRecord(e *Ending, tested *checkers.Result) {
	h, account := e.Recorded.History, e.Recorded.Account
	r.Activity = failure.ActivityOf(h, account, *tested)
	if h != nil {
		r.measure(h, e.Results)
	}
	if account == nil {
		return
	}

	r.Hung = r.Hung || hasSilentNode(e.Recorded)
	r.ClientWarning = account.ClientWarning
	r.MissedStep = account.MissedStep
	for _, c := range account.Crashes {
		if c.Fenced != "" {
			r.Fences = append(r.Fences, string(c.Fenced))
		}
	}
	r.readFaults(e, tested)
}

// readResult adds the verdict on one claim. Only a complete run can hold it.
func (r *Run) readResult(e *Ending, result *checkers.Result, complete bool) {
	a := Answer{result.Claim, result.Verdict, result.Reason, result.Code, result.Remedy()}
	if !e.counts(result) {
		if e.Err == nil {
			r.Uncounted = append(r.Uncounted, a)
		}
		return
	}

	switch {
	case a.Verdict == checkers.Broken:
		r.Findings = append(r.Findings, Finding{Kind: failure.Of(result), Reason: result.Reason})
	case a.Verdict == checkers.Held && !complete:
		a.Verdict = checkers.Unknown
		a.Reason = "the run was incomplete"
	case result.Unexplained && e.Err == nil:
		r.Unexplained = string(a.Claim) + ": " + a.Reason
	case result.Code == checkers.Untested && e.Err == nil:
		r.unviolated = append(r.unviolated, a.Claim)
	}

	if a.Verdict != checkers.Unknown || e.Optional == nil || !e.Optional(a.Claim) {
		r.Answers = append(r.Answers, a)
	}
}

func (e *Ending) counts(r *checkers.Result) bool {
	switch {
	case r.Claim == checkers.Tested:
		return false
	case r.UntilExcepted && r.Verdict == checkers.Broken: // it was promised at that time
		return true
	case e.Counts != nil:
		return e.Counts(r.Claim)
	}
	return !r.Informational
}
