package planner

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// A frozen fault stays in place for long enough to decide a claim such as progresses. Random draws rarely produce one.

// decideFreezing freezes the faults of all runs if every requested claim needs that.
func (w *Space) decideFreezing() error {
	all := w.Spec
	w.freezes = freezeTime(&all, all.Claims...) > 0 && (all.Freeze || w.Free("freeze"))
	if !w.freezes {
		return nil
	}

	claims := checkers.ListClaims(all.Claims)
	if w.NamedFaults() != nil { // Otherwise a fault that cannot freeze would silently go untested.
		if err := w.freezeFaults(&all, all.Claims...); err != nil {
			return fmt.Errorf("%s needs faults that the setting tolerates and that can be frozen: %w", claims, err)
		}
	}
	if survives := w.deployed.Survives; survives != nil && *survives == 0 {
		return fmt.Errorf("%s needs faults that the setting tolerates, and it tolerates none", claims)
	}
	return nil
}

// mayFreeze reports whether a run of a scenario with frozen faults would check the claim progresses.
func (w *Space) mayFreeze(e *catalogue.Entry) bool {
	switch {
	case w.freezes, w.world().StateMachines && !e.Chosen():
		return w.freezes
	case w.Spec.Claims != nil:
		return slices.Contains(w.Spec.Claims, checkers.Progresses)
	}
	return w.deployed.Expect(checkers.Progresses).Holds || w.impliesProgress()
}

// impliesProgress reports whether the setting declares that it serves with a faulty node, and says nothing of
// progresses. Scenarios with frozen faults then check that claim.
func (w *Space) impliesProgress() bool {
	unsaid := w.deployed.Expect(checkers.Progresses).Unsaid
	byDefault := w.Spec.Claims == nil && !w.Spec.Promised && w.Spec.AimsAt(checkers.Progresses)
	return byDefault && survivesAFault(w.deployed) && unsaid
}

// freeze freezes the faults of a run, if its scenario or the requested claims need that.
func (a *fitter) freeze(e *catalogue.Entry, s *experiment.Spec) error {
	w := a.space
	if w.freezes {
		return w.freezeFaults(s, s.Claims...)
	}
	if !e.Frozen {
		return nil
	}

	if w.impliesProgress() {
		if !Promises(s)(checkers.Recovers) {
			return errors.New("recovers is not promised under its faults")
		}
		s.Claims = append(s.Claimed(), checkers.Progresses)
	}
	a.boundStalls(s)
	if err := w.freezeFaults(s, checkers.Progresses); err != nil {
		return err
	}
	if !slices.Contains(s.Claimed(), checkers.Progresses) {
		return errors.New("progresses is not promised under its faults")
	}
	return nil
}

// freezeFaults gives a run a schedule of survivable, frozen faults. The run's fault list omits the limit, because a
// targeted run derived from it may exceed the limit.
func (w *Space) freezeFaults(s *experiment.Spec, claims ...checkers.Claim) error {
	faults, err := s.FaultList()
	if len(faults) == 0 {
		return cmp.Or(err, errors.New("there is no fault to freeze"))
	}

	s.Freeze = true
	if !w.pins("duration") { // Faults are frozen for half of the phase. The timeout covers calls in flight.
		s.During = max(s.During, 2*freezeTime(s, claims...)+s.OpTimeout)
	}
	w.grow(s)

	frozen := withFaults(*s, limited(faults, cmp.Or(nemesis.LimitOf(faults), survivable)))
	run, err := frozen.Resolve()
	if err == nil {
		s.Schedule = run.Schedule()
	}
	return err
}

// freezeTime returns how long faults must stay frozen to decide the claims. It returns zero if one claim needs no
// frozen faults, because that claim must also be tested under faults that are not survivable.
func freezeTime(s *experiment.Spec, claims ...checkers.Claim) (longest time.Duration) {
	for _, c := range claims {
		d, _ := checkers.Define(c)
		if d.Stillness == nil {
			return 0
		}
		recovery := checkers.ProgressOptions{Recovery: s.WithWaits().RecoverWithin}
		longest = max(longest, d.Stillness(s.OpTimeout), recovery.Stillness(s.OpTimeout))
	}
	return longest
}

// A stall is a violation once it has lasted this many measured failovers, and at least leastStall.
const (
	stallFailovers = 10
	leastStall     = 5 * time.Second
)

// boundStalls derives the bound of progresses from the failover time, unless the user or the setting has given one.
// The run gets the options under which that time was measured. It does not check recovers, which shares the bound
// but includes the start of a node.
func (a *fitter) boundStalls(s *experiment.Spec) {
	if a.pins("duration") || s.RecoverWithin != 0 || a.space.deployed.RecoverWithin != 0 || !a.world().Compiled {
		return
	}
	failover, full := a.know(elections).failover, s.WithWaits()
	bound := max(leastStall, stallFailovers*failover).Round(time.Second)
	if failover == 0 || bound >= full.RecoverWithin {
		return
	}

	s.Claims = slices.DeleteFunc(slices.Clone(s.Claimed()), func(c checkers.Claim) bool { return c == checkers.Recovers })
	s.RecoverWithin = bound
	s.Settle = full.Settle
	s.With = a.Spec.With
	if !a.pins("rate") { // A stall is proved by the calls that fail within the bound.
		s.Rate *= float64(full.RecoverWithin / bound)
	}
}
