package ledger

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/nemesis"
)

// readFaults records what became of the faults of a run that has a manifest.
func (r *Run) readFaults(e *Ending, tested *checkers.Result) {
	planned := e.Recorded.Account.Planned
	r.SitesUnreached = sitesUnreached(planned)
	r.basis = tested.Reason

	r.Verified, r.Unverified = e.faults(tested.Unverified)
	if e.Drawn && tested.Verdict == checkers.Held {
		r.Unverified = nil
	}
	if len(tested.Masked) > 0 {
		unmasked, _ := e.faults(slices.Concat(tested.Unverified, tested.Masked))
		r.Masked = xslices.Without(r.Verified, unmasked...)
	}

	for _, ofKind := range xslices.GroupBy(planned, func(p harness.PlannedFault) string { return p.Kind }) {
		if !slices.ContainsFunc(ofKind, func(p harness.PlannedFault) bool { return !p.Idle }) {
			r.idle = append(r.idle, ofKind[0].Kind)
		}
	}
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
