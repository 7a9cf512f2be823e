package experiment

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// Suspensions returns the safety promises that applied to a run of the spec until one of its faults began. If the
// spec names its claims, only those are considered.
func Suspensions(s *Spec, in checkers.Input) []trial.Suspension {
	d, err := s.deploy()
	if err != nil {
		return nil
	}
	return d.suspensions(in)
}

func (d *deployment) suspensions(in checkers.Input) (all []trial.Suspension) {
	if len(d.faults) == 0 || in.Account == nil {
		return nil
	}
	// A Deploy function may choose its system by the faults that it receives, so these apply from the start.
	var initial []nemesis.Spec
	if d.setting.Deploy != nil {
		if !d.given.scripted() {
			return nil
		}
		initial = d.prepared()
	}
	for _, c := range d.suspendedClaims(initial) {
		theory := results.Theory{Claim: c, By: d.promiser(), Promised: true,
			Reason: "the setting promises it until a fault that it excepts begins"}
		all = append(all, trial.Suspension{Theory: theory, From: d.suspendedFrom(c, initial, in),
			IgnoreRest: slices.Contains(d.given.UntilExcepted, c)})
	}
	return all
}

// deployedUnder returns the subject as it would be deployed with other faults.
func (d *deployment) deployedUnder(faults []nemesis.Spec) (subject.Deployed, error) {
	choice := d.choice()
	choice.Nemesis = nemesis.List(faults)
	return d.given.Subject.Deployed(choice)
}

// suspendedClaims returns the claims that a prefix of a history can break, and that are promised under the initial
// faults but not under all of the run's.
func (d *deployment) suspendedClaims(initial []nemesis.Spec) (claims []checkers.Claim) {
	deployed, err := d.deployedUnder(initial)
	if err != nil {
		return nil
	}
	candidates := d.given.Claims
	if candidates == nil {
		calm := *d
		calm.deployed = deployed
		candidates = calm.selectClaims()
	}
	for _, c := range candidates {
		definition, _ := checkers.Define(c)
		safety := definition.Models != nil && !definition.Ending
		if safety && deployed.Expect(c).Holds && !d.deployed.Expect(c).Holds {
			claims = append(claims, c)
		}
	}
	return claims
}

// suspendedFrom returns the first time at which a claim was not promised under the faults so far, or history.Never.
// A fault counts as every entry of the fault list that can have produced it, so the time is never too late.
func (d *deployment) suspendedFrom(c checkers.Claim, initial []nemesis.Spec, in checkers.Input) int64 {
	entries := d.drawableFaults()
	begun := slices.Clone(initial)
	for _, o := range d.onsets(in) {
		if !slices.ContainsFunc(entries, o.matches) {
			return o.at
		}
		for _, entry := range entries {
			if !o.matches(entry) || slices.Contains(begun, entry) {
				continue
			}
			begun = append(begun, entry)
			deployed, err := d.deployedUnder(begun)
			if err != nil || !deployed.Expect(c).Holds {
				return o.at
			}
		}
	}
	return history.Never
}

// onset is the earliest time at which a fault may have affected the system.
type onset struct {
	at            int64
	kind, variant string
}

// matches reports whether an entry of a fault list can have produced the fault.
func (o onset) matches(entry nemesis.Spec) bool {
	variant := entry.Told().Variant
	return entry.Kind == o.kind && (variant == "" || o.variant == "" || variant == o.variant)
}

// onsets returns the onsets of a run's faults in time order.
func (d *deployment) onsets(in checkers.Input) (all []onset) {
	var faultPhase int64
	for _, p := range in.History.Phases {
		if p.Name == history.PhaseFaults {
			faultPhase = p.Start
		}
	}
	variants := map[int]string{}
	for _, p := range in.Account.Planned {
		if p.ID != nil {
			variants[*p.ID] = p.Variant
		}
	}
	for _, f := range in.History.Faults {
		all = append(all, onset{f.Start, f.Kind, variants[f.ID]})
	}
	// A triggered fault is recorded only after it has fired, so it counts from when it can have been armed.
	schedule, _ := d.drawSchedule() // the run has drawn it
	for _, e := range schedule {
		if _, triggered := e.Fault.(harness.Triggered); triggered {
			all = append(all, onset{at: faultPhase + int64(e.At), kind: e.Fault.Kind()})
		}
	}
	slices.SortStableFunc(all, func(a, b onset) int { return cmp.Compare(a.at, b.at) })
	return all
}
