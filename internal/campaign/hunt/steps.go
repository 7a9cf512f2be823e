package hunt

import (
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// stepFaults returns the faults of a scenario with steps, given the choice from each of its rows. It also fits the
// length of the run to them, unless the user has chosen that.
func (w *swarm) stepFaults(s *experiment.Spec, f *fittedScenario, chosen []nemesis.Spec) []nemesis.Spec {
	steps := f.StepsWith(chosen)
	if w.lengthens {
		s.SetDuration(max(catalogue.DurationFor(steps, f.Repeat), s.LeastDuration()))
		s.Recovery = max(s.Recovery, w.base.Recovery) // so that every client is served again
	}
	list := catalogue.CompileWithin(steps, f.Repeat, s.During)
	// A patient crash at a rare site would wait far beyond the moment that it is aimed at.
	atSite := func(fault nemesis.Spec) bool { return fault.Traits().Any(harness.AtSite) }
	list[0].When.Patient = !slices.ContainsFunc(list, atSite)
	return list
}

// followsSteps reports whether a run can have the steps of a scenario. Targets, times and limits that the user has
// given take precedence, and so do frozen faults. The run then has only the same kinds of fault.
func (w *swarm) followsSteps(s *scenario) bool {
	restricted := func(f nemesis.Spec) bool { return !plain(f) }
	if w.faults.named && slices.ContainsFunc(slices.Concat(w.faults.groups...), restricted) {
		return false
	}
	lacksParts := s.named && w.calm.Nodes == 1
	return s.Steps != nil && !w.freezes && !w.base.Freeze && !lacksParts
}

// reached reports whether a run of a scenario with steps met all conditions, and its main fault took effect.
func (o *observation) reached(f *fittedScenario) bool {
	tookEffect := func(fault nemesis.Spec) bool { return slices.Contains(o.injected, ledger.FaultName(fault)) }
	return o.run.MissedStep == "" && slices.ContainsFunc(f.mainFaults(), tookEffect)
}
