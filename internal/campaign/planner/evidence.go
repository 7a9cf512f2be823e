package planner

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// This file has the obligations of a sequence, and the runs for those that lack evidence.

// Needs are obligations, with how much the verdict depends on each.
type Needs map[ledger.Obligation]ledger.Need

// Needs returns each claim that counts under each fault that the user has named, or else under each kind of fault that
// the sequence draws.
func (q *Sequence) Needs() Needs {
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

// faultsToCover returns the faults of the pool or, if the user has named only scenarios, the main faults of those.
func (q *Sequence) faultsToCover() (faults []nemesis.Spec) {
	if q.Main().NamedFaults() != nil || !q.namesScenarios() {
		return q.Main().Faults()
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
	if len(faults) == 0 {
		faults = []nemesis.Spec{{}}
	}

	needs := Needs{}
	for _, f := range faults {
		name, need := cmp.Or(f.Kind, ledger.NoFault), ledger.Default
		if w.NamedFaults() != nil {
			name, need = ledger.FaultName(f), ledger.Required
		}

		s := w.alone(f)
		run, err := s.Resolve()
		counts := func(c checkers.Claim) bool { return err == nil && w.Counts(run, c) }
		testable := err == nil && slices.ContainsFunc(run.Claims(), counts)

		var checked ledger.Ledger
		s.Promised = s.Promised && s.Claims == nil // counts selects among the named claims.
		Require(&checked, w.scope(), s, need)
		for o, e := range checked.Evidence {
			// A named fault under which nothing is promised keeps the hunt from holding.
			if (testable && counts(o.Claim)) || (!testable && need == ledger.Required) {
				o.Fault = name
				needs[o] = max(needs[o], e.Need)
			}
		}
	}
	return needs
}

// alone returns a run with only one fault. The zero Spec is none.
func (w *Space) alone(f nemesis.Spec) experiment.Spec {
	s := w.Calm
	if f.Kind != "" {
		f.When = nemesis.Timing{Boot: f.When.Boot} // It may refer to another entry.
		s = withFaults(s, []nemesis.Spec{f})
	}
	s.Freeze = s.Freeze || w.freezes
	w.grow(&s)
	return s
}

// ExpectFaults enters the faults that the sequence leaves out.
func (q *Sequence) ExpectFaults(l *ledger.Ledger) {
	w := q.Main()
	if !w.AnyFault && w.DefaultFaults != "" && w.inRealTime() {
		ExpectFaults(l, w.Spec, w.DefaultFaults)
	}
	if q.namesScenarios() {
		return
	}

	omit := func(fault, obstacle string) {
		l.Plan(ledger.Part(w.scope(), ledger.Fault, fault), ledger.Plan{Obstacle: obstacle})
	}
	if why := w.pool.notDurable; why != nil {
		omit("power", why.Error())
		omit("disk", why.Error())
	}
	for _, fault := range namesOf(w.pool.rare) {
		if !slices.Contains(w.RandomFaults(), fault) {
			omit(fault, "random runs have such faults only if they are named")
		}
	}
}

// Retries plans the runs for what some consecutive runs of a sequence have left without evidence.
type Retries struct {
	q        *Sequence
	evidence ledger.Ledger
	attempts Attempts[string]
	underWay map[string]bool
}

// Retries returns those of runs that have not begun.
func (q *Sequence) Retries(needs Needs) *Retries {
	r := &Retries{q: q, attempts: Attempts[string]{}, underWay: map[string]bool{}}
	for o, need := range needs {
		r.evidence.Require(o, need)
	}
	return r
}

// Add notes the result of a slot.
func (r *Retries) Add(slot Slot, run ledger.Run) {
	r.evidence.Add(run)
	delete(r.underWay, slot.purpose)
}

// Next returns a slot to take the place of the n-th. It serves one of some scenarios whose runs have not counted, or an
// obligation that blocks the verdict. With all, it also serves the other obligations.
func (r *Retries) Next(n int, uncounted []string, all bool) (_ Slot, ok bool) {
	if n < len(r.q.opening) {
		return Slot{}, false
	}

	var candidates []Slot
	for _, x := range r.q.Scenarios {
		if slices.Contains(uncounted, x.Name) {
			candidates = append(candidates, Slot{scenario: x, purpose: "scenario " + x.Name})
		}
	}
	if !r.q.namesScenarios() {
		candidates = append(candidates, r.slotsFor(r.evidence.Blocking())...)
	}
	if all {
		candidates = append(candidates, r.slotsFor(r.evidence.Unmet())...)
	}

	slices.SortStableFunc(candidates, func(a, b Slot) int { return r.attempts[a.purpose] - r.attempts[b.purpose] })
	for _, slot := range candidates {
		if !r.underWay[slot.purpose] && r.attempts.Take(slot.purpose) {
			r.underWay[slot.purpose] = true
			slot.turn = r.attempts[slot.purpose]
			return slot, true
		}
	}
	return Slot{}, false
}

// slotsFor returns a random run for each obligation. It has only that fault, because others may have been the obstacle.
func (r *Retries) slotsFor(unmet []ledger.Obligation) (slots []Slot) {
	for _, o := range unmet {
		due := slices.DeleteFunc(r.q.Main().Faults(), func(f nemesis.Spec) bool {
			return f.Kind != o.Fault && ledger.FaultName(f) != o.Fault
		})
		if len(due) > 0 {
			slots = append(slots, Slot{scenario: r.q.random, purpose: o.Fault, due: due, claims: []checkers.Claim{o.Claim}})
		}
	}
	return slots
}
