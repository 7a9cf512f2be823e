package planner

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// require enters the obligations of a request. They depend on the subject and on the user's choices, but on no scenario.
func (q *Sequence) require() {
	w := q.Main()
	if w.Series.Extra {
		return
	}

	q.Require(q.needs())
	if w.AnyFault && w.Rounds > 0 {
		w.requireRelated(&q.Ledger)
	}
	for _, kind := range q.essentialFaults() {
		q.Ledger.RequireFault(w.scope(), kind)
	}
}

// Needs are obligations, with how much the verdict depends on each.
type Needs map[ledger.Obligation]ledger.Need

// Require enters obligations.
func (q *Sequence) Require(needs Needs) {
	for o, need := range needs {
		if q.Main().Continues {
			need = ledger.Incidental
		}
		q.Ledger.Require(o, need)
	}
}

// needs returns the claims of each workload under each fault of the request.
func (q *Sequence) needs() Needs {
	all := Needs{}
	for _, w := range slices.Backward(q.Spaces) {
		for o, need := range w.Needs(q.faultsToCover()) {
			// The plan has chosen the workloads, and a short hunt cannot run each under each fault.
			d, _ := checkers.Define(o.Claim)
			if w != q.Main() {
				need = ledger.Incidental
			} else if len(q.Spaces) > 1 && d.Models != nil && !slices.Contains(w.Spec.Claims, o.Claim) {
				need = min(need, ledger.Default)
			}
			all[o] = need
		}
	}
	return all
}

// faultsToCover returns the faults of the request or, if the user has named only scenarios, the main faults of those.
func (q *Sequence) faultsToCover() (faults []nemesis.Spec) {
	w := q.Main()
	if !w.explores {
		faults, _ = w.Spec.FaultList() // An invalid list fails the first run.
		return faults
	}
	if w.NamedFaults() != nil || !q.namesScenarios() {
		return w.Faults()
	}

	for _, x := range q.Scenarios {
		own, _ := x.sample.Spec.FaultList() // The run is valid.
		if !x.Composed {
			own = own[:min(1, len(own))]
		}
		for _, f := range own {
			faults = append(faults, f.Told()) // A part or a condition is valid only among steps.
		}
	}
	return faults
}

func (q *Sequence) namesScenarios() bool {
	return !slices.ContainsFunc(q.Scenarios, func(x *Scenario) bool { return !x.Named })
}

// Needs returns the claims that count in a run with one of some faults, or in one without faults if there are none.
func (w *Space) Needs(faults []nemesis.Spec) Needs {
	need := ledger.Required
	if w.DefaultFaults != "" || w.Optional {
		need = ledger.Default
	}
	if len(faults) == 0 {
		faults = []nemesis.Spec{{}}
	}

	needs := Needs{}
	for _, f := range faults {
		s, counts := w.alone(f, need)

		var checked ledger.Ledger
		Require(&checked, w.scope(), s, need)
		for o, e := range checked.Evidence {
			if w.explores && need == ledger.Default { // It draws so many variants that any one stands for its kind.
				o.Fault = cmp.Or(f.Kind, ledger.NoFault)
			}
			if counts(o.Claim) {
				needs[o] = max(needs[o], e.Need)
			}
		}
	}
	return needs
}

// alone returns a run with only one fault, which may be the zero value, and selects its claims that are obligations.
func (w *Space) alone(f nemesis.Spec, need ledger.Need) (experiment.Spec, func(checkers.Claim) bool) {
	s := w.promises(w.Calm)
	if w.explores {
		f.When = nemesis.Timing{Boot: f.When.Boot} // It may refer to another entry.
	}
	if f.Kind != "" {
		s = withFaults(s, []nemesis.Spec{f})
	}
	if !w.explores {
		return s, func(checkers.Claim) bool { return true }
	}

	s.Freeze = s.Freeze || w.freezes
	w.grow(&s)
	run, err := s.Resolve()
	counts := func(c checkers.Claim) bool { return err == nil && w.Counts(run, c) }

	// A named fault under which nothing is promised keeps the hunt from holding.
	if testable := err == nil && slices.ContainsFunc(run.Claims(), counts); !testable {
		counts = func(checkers.Claim) bool { return need == ledger.Required }
	}
	s.Promised = s.Promised && s.Claims == nil // counts selects among the named claims.
	return s, counts
}

// requireRelated enters the promises under the kinds of fault that only aimed runs have; see [related].
func (w *Space) requireRelated(l *ledger.Ledger) {
	a := w.fitter(0, Abilities{}.known)
	for kind := range related {
		if slices.ContainsFunc(a.listed, func(f nemesis.Spec) bool { return f.Kind == kind }) {
			continue
		}

		whole := nemesis.Spec{Kind: kind}
		for _, f := range append(whole.Variants(), whole) {
			origins, permitted := a.originsOf(f)
			s := withFaults(w.promises(w.Spec), append(origins, f))
			if !w.pins("nodes") {
				s.Adjust(experiment.AddNodes)
			}
			if !permitted || s.Unfit() {
				continue
			}

			for _, c := range countedClaims(&s) {
				l.RequireAimed(ledger.Obligation{Scope: w.scope(), Claim: c, Fault: kind}, needFor(c, &s, ledger.Default))
			}
		}
	}
}

// HeadlineFaults are the kinds of fault without which a pass in real time would say too little.
var HeadlineFaults = []string{"partition", "kill", "clock"}

// essentialFaults returns the headline faults that apply to the subject, unless the user has chosen what to test. A
// simulator has the time for all faults anyway.
func (q *Sequence) essentialFaults() []string {
	w := q.Main()
	hasFirstRound := w.Rounds > 0 || (w.explores && !q.namesScenarios())
	if w.repeatable() || !w.AnyFault || !hasFirstRound || w.Unaimed || w.Optional || w.Continues {
		return nil
	}

	return xslices.Filter(HeadlineFaults, func(kind string) bool {
		return slices.ContainsFunc(q.Ledger.Unmet(), func(o ledger.Obligation) bool {
			return o.Fault == kind || strings.HasPrefix(o.Fault, kind+":")
		})
	})
}

// Require enters the obligations of a spec: under each entry of its fault list, the claims that would count
// in a run with that fault alone.
func Require(l *ledger.Ledger, scope ledger.Scope, s experiment.Spec, need ledger.Need) {
	enter := func(alone experiment.Spec, fault string) {
		for _, c := range countedClaims(&alone) {
			o := ledger.Obligation{Scope: scope, Claim: c, Fault: fault}
			l.Require(o, needFor(c, &s, need))
		}
	}
	faults, _ := s.FaultList() // an invalid list fails the first run
	if len(faults) == 0 {
		enter(s, ledger.NoFault)
	}
	for _, f := range faults {
		enter(withFaults(s, []nemesis.Spec{f}), ledger.FaultName(f))
	}
}

// needFor lowers the need for a claim that only some runs can decide, unless the user has named it.
func needFor(c checkers.Claim, s *experiment.Spec, need ledger.Need) ledger.Need {
	if s.Incidental(c) {
		return ledger.Incidental
	}
	return need
}

// Promises returns a function that selects the claims which are promised in a run. An invalid spec promises nothing.
func Promises(s *experiment.Spec) func(checkers.Claim) bool {
	d, err := s.Deployed()
	return func(c checkers.Claim) bool { return err == nil && d.Expect(c).Holds }
}

// countedClaims returns the claims that decide the verdict of a run. If the spec has both Claims and Promised,
// these are the promises among its claims.
func countedClaims(s *experiment.Spec) []checkers.Claim {
	informational, promised := s.Informational(), Promises(s)
	return slices.DeleteFunc(s.Answered(), func(c checkers.Claim) bool {
		if s.Promised && s.Claims != nil {
			return c == checkers.Tested || !promised(c)
		}
		return c == checkers.Tested || slices.Contains(informational, c)
	})
}
