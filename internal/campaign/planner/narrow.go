package planner

import (
	"slices"

	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// This file finds the fault lists under which ordinary runs can meet obligations.

// Narrow returns a spec that can meet an obligation. It keeps as many of the spec's faults as the claim is
// promised under. It returns false if the spec does not have the fault, or does not check the claim under it.
func Narrow(s experiment.Spec, o ledger.Obligation) (experiment.Spec, bool) {
	checks := func(s experiment.Spec) bool { return slices.Contains(countedClaims(&s), o.Claim) }
	faults, _ := s.FaultList()
	if len(faults) == 0 {
		return s, o.Fault == ledger.NoFault && checks(s)
	}
	needed := slices.IndexFunc(faults, func(f nemesis.Spec) bool {
		return ledger.FaultName(f) == o.Fault && checks(withFaults(s, []nemesis.Spec{f}))
	})
	if needed < 0 || checks(s) {
		return s, needed >= 0
	}
	var kept []nemesis.Spec
	for i, f := range faults {
		candidate := append(slices.Clone(kept), f)
		if i < needed {
			candidate = append(candidate, faults[needed])
		}
		if checks(withFaults(s, candidate)) {
			kept = append(kept, f)
		}
	}
	return withFaults(s, kept), true
}

// Unserved returns the obligations that a run of the spec cannot meet.
func Unserved(s experiment.Spec, all []ledger.Obligation) []ledger.Obligation {
	claims := countedClaims(&s)
	faults, _ := s.FaultList()
	return slices.DeleteFunc(slices.Clone(all), func(o ledger.Obligation) bool {
		injected := slices.ContainsFunc(faults, func(f nemesis.Spec) bool { return ledger.FaultName(f) == o.Fault })
		calm := len(faults) == 0 && o.Fault == ledger.NoFault
		return (injected || calm) && slices.Contains(claims, o.Claim)
	})
}

// Cover returns a few results of [Narrow] that together can meet the spec's obligations among the given ones.
func Cover(s experiment.Spec, unmet []ledger.Obligation) (specs []experiment.Spec) {
	for len(unmet) > 0 {
		narrow, ok := Narrow(s, unmet[0])
		unmet = unmet[1:]
		if ok {
			specs = append(specs, narrow)
			unmet = Unserved(narrow, unmet)
		}
	}
	return specs
}

// withFaults returns a spec with some entries of its fault list. They keep their timing, unless it refers to
// an entry that is gone.
func withFaults(s experiment.Spec, faults []nemesis.Spec) experiment.Spec {
	s.Nemesis, s.Schedule = nemesis.List(faults), nil
	return s
}
