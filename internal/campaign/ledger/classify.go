package ledger

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/nemesis"
)

// Ending is what a run left behind.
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
}

// Classify returns the failures and the evidence of a run, however it ended. A violation always counts:
// the checkers have already withdrawn those that an early end explains. Only a run that ended without
// an error and tested enough is evidence for a claim.
func Classify(e Ending) Run {
	r := Run{Stopped: e.Err != nil && (e.Cancelled || errors.Is(e.Err, context.Canceled))}
	tested := checkers.ResultOf(e.Results, checkers.Tested)
	if tested.Verdict != checkers.Held {
		r.Untested, r.Cause = tested.Reason, cmp.Or(tested.Causes...)
	}
	for i := range e.Results {
		result := &e.Results[i]
		a := Answer{result.Claim, result.Verdict, result.Reason, result.Code, result.Remedy()}
		if !e.counts(result) {
			if e.Err == nil {
				r.Uncounted = append(r.Uncounted, a)
			}
			continue
		}
		switch {
		case a.Verdict == checkers.Broken:
			r.Findings = append(r.Findings, Finding{Kind: failure.Of(result), Reason: result.Reason})
		case a.Verdict == checkers.Held && (e.Err != nil || tested.Verdict != checkers.Held):
			a.Verdict, a.Reason = checkers.Unknown, "the run was incomplete"
		case result.Unexplained && e.Err == nil:
			r.Unexplained = string(a.Claim) + ": " + a.Reason
		case result.Code == checkers.Untested && e.Err == nil:
			r.unviolated = append(r.unviolated, a.Claim)
		}
		r.Answers = append(r.Answers, a)
	}
	slices.SortFunc(r.Findings, func(a, b Finding) int { return a.Compare(b.Kind) })
	if e.Err != nil && !r.Stopped && len(r.Findings) == 0 {
		reason, _, _ := strings.Cut(e.Err.Error(), "\n")
		r.Findings = []Finding{{Kind: failure.OfError(e.Err), Reason: reason}}
	}
	if e.Recorded != nil && e.Recorded.History != nil {
		r.measure(e.Recorded.History, e.Results)
	}
	if e.Recorded != nil {
		r.Activity = failure.ActivityOf(e.Recorded.History, e.Recorded.Account, tested)
	}
	if e.Recorded != nil && e.Recorded.Account != nil {
		r.ClientWarning = e.Recorded.Account.ClientWarning
		r.MissedStep = e.Recorded.Account.MissedStep
		r.SitesUnreached = sitesUnreached(e.Recorded.Account.Planned)
		for _, c := range e.Recorded.Account.Crashes {
			if c.Fenced != "" {
				r.Fences = append(r.Fences, string(c.Fenced))
			}
		}
	}

	r.Verified, r.Unverified = e.faults(tested.Unverified)
	r.basis = tested.Reason
	if len(tested.Masked) > 0 {
		unmasked, _ := e.faults(slices.Concat(tested.Unverified, tested.Masked))
		r.Masked = xslices.Without(r.Verified, unmasked...)
	}
	return r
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

// FaultName returns the name of a list's entry in obligations: its kind, and its variant if promises can
// depend on that. A pattern of sites is part of the name, because it may match nothing.
func FaultName(f nemesis.Spec) string {
	if strings.Contains(f.Options, "site=") {
		return entryName(f)
	}
	return f.Told().String()
}

// entryName returns an entry without its times and its limit, as in harness.PlannedFault.Entry.
func entryName(f nemesis.Spec) string {
	return nemesis.Spec{Kind: f.Kind, Variant: f.Variant, Options: f.Options}.String()
}

// faults divides the faults of a run by whether they took effect. A variant is evidence for its kind too.
// rejected is checkers.Result.Unverified.
func (e *Ending) faults(rejected []string) (verified, unverified []string) {
	if e.Recorded == nil || e.Recorded.Account == nil {
		return nil, nil
	}
	planned := e.Recorded.Account.Planned
	if len(planned) == 0 && len(e.Requested) == 0 {
		return []string{NoFault}, nil
	}
	for _, p := range planned {
		variant := FaultName(nemesis.Spec{Kind: p.Kind, Variant: p.Variant})
		isRejected := func(name string) bool { return name == p.Kind || name == variant || name == p.Entry }
		if !p.AfterOutage && tookEffect(&p, e.Recorded.History) && !slices.ContainsFunc(rejected, isRejected) {
			verified = union(verified, p.Kind, variant)
		}
	}
	for _, f := range e.Requested {
		name := FaultName(f)
		if slices.Contains(verified, f.Told().String()) && !slices.Contains(rejected, entryName(f)) {
			verified = union(verified, name)
		} else if name != harness.ActionKind || !actionsSkipped(planned) {
			unverified = union(unverified, name, f.Kind)
		}
	}
	return verified, xslices.Without(unverified, verified...)
}

// actionsSkipped reports whether a run has tried no action, because no node was ever in the state of a drawn one.
func actionsSkipped(planned []harness.PlannedFault) bool {
	actions := xslices.Filter(planned, func(p harness.PlannedFault) bool { return p.Kind == harness.ActionKind })
	return actions != nil && !slices.ContainsFunc(actions, func(p harness.PlannedFault) bool { return p.ID != nil || !p.Idle })
}

func tookEffect(p *harness.PlannedFault, h *history.History) bool {
	return p.ID != nil && slices.ContainsFunc(h.Faults, func(f history.Fault) bool {
		return f.ID == *p.ID && f.Effect.OK && f.InForce.OK
	})
}

func sitesUnreached(planned []harness.PlannedFault) bool {
	atSites := xslices.Filter(planned, func(p harness.PlannedFault) bool { return p.Traits.Any(harness.AtSite) })
	return atSites != nil && !slices.ContainsFunc(atSites, func(p harness.PlannedFault) bool { return !p.Unreached })
}
