package experiment

import (
	"cmp"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/domain/optionlist"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
)

// large is the number of operations above which a run that no step reduces is tried with more seeds.
// A rare violation usually disappears with any change.
const large = 20

// shrinkMachines shrinks a run of state machines. Such runs are cheap, and a change leaves the rest of
// a run comparable, so it repeats all steps until none helps.
func (k *shrinker) shrinkMachines(*trial.Outcome) (complete bool) {
	for k.seeds, k.helped = 1, true; !k.over(); {
		if !k.helped {
			if k.best.Ops <= large || k.seeds >= cmp.Or(k.opts.Seeds, 5) {
				break
			}
			k.seeds *= 5
		}
		k.helped = false
		k.steadyMembers()
		if !k.opts.SameNodes {
			k.fewerNodes()
		}
		k.fewerOps()
		k.fewerFaults()
		k.shorter()
		k.plainer()
	}
	return !k.over()
}

func (k *shrinker) try(s Spec) bool { return k.attempt(s) != nil }

// vary tries a change of the best spec with each seed.
func (k *shrinker) vary(change func(s *Spec)) bool {
	for i := range k.seeds {
		s := k.best.Spec
		s.Schedule, s.Seed = slices.Clone(s.Schedule), s.Seed+i
		if change(&s); k.try(s) {
			return true
		}
	}
	return false
}

// fewerOps ends the run where the violation does, and then looks for one that
// comes earlier with fewer keys and clients.
func (k *shrinker) fewerOps() {
	k.cut()
	for _, n := range []int{1, 2, k.best.Spec.Keys / 2} {
		if n > 0 && n < k.best.Spec.Keys && k.vary(func(s *Spec) { s.Keys = n }) {
			k.cut()
			break
		}
	}
	for _, n := range []int{1, 2, 3, k.best.Spec.Clients / 2, k.best.Spec.Clients - 1} {
		if n > 0 && n < k.best.Spec.Clients && k.vary(func(s *Spec) { s.Clients = n }) {
			k.cut()
			break
		}
	}
	for k.best.Spec.Rate > 0 && (k.slower(8) || k.slower(2)) {
		k.cut()
	}
}

// slower lowers the rate without changing the duration.
func (k *shrinker) slower(by float64) bool {
	return k.vary(func(s *Spec) { s.Rate /= by })
}

// less shortens a duration while the claim stays broken, by large steps first. A change shifts all
// later events, so a violation may be absent at one length and present at a shorter one.
func (k *shrinker) less(of func(s *Spec) *time.Duration) {
	for helped := true; helped; {
		now := *of(&k.best.Spec)
		helped = slices.ContainsFunc([]time.Duration{now / 16, now / 4, now / 2, now / 4 * 3}, func(d time.Duration) bool {
			return d >= time.Millisecond && k.vary(func(s *Spec) { *of(s) = d })
		})
	}
}

// cut searches for the fewest operations that break the claim. The run is identical up to the cut.
func (k *shrinker) cut() {
	if n := k.last + 1; n < k.best.Ops {
		k.vary(func(s *Spec) { s.MaxOps = n })
	}
	for lo := 0; lo+1 < k.best.Ops && !k.over(); { // lo are too few
		mid := (lo + k.best.Ops) / 2
		if !k.vary(func(s *Spec) { s.MaxOps = mid }) {
			lo = mid
		}
	}
}

// fewerFaults removes the episodes that the violation does not need, and shortens the rest.
func (k *shrinker) fewerFaults() {
	if len(k.best.Spec.Schedule) == 0 {
		return
	}
	if k.vary(func(s *Spec) { s.Schedule, s.Nemesis = []harness.Episode{}, "" }) {
		return
	}
	for i := len(k.best.Spec.Schedule) - 1; i >= 0; i-- {
		// Later faults depend on the members that a membership change leaves.
		if all := k.best.Spec.Schedule; len(all) > 1 && (i == len(all)-1 || !nemesis.SpecOf(all[i].Fault).Reconfigures()) {
			k.vary(func(s *Spec) { s.Schedule = slices.Delete(s.Schedule, i, i+1) })
		}
	}
	// The fault list affects the deployment, so narrowing it needs a run too.
	if left := kindsLeft(k.faults, k.best.Spec.Schedule); left != k.best.Spec.Nemesis {
		k.vary(func(s *Spec) { s.Nemesis = left })
	}
	for i := range k.best.Spec.Schedule {
		k.less(func(s *Spec) *time.Duration { return &s.Schedule[i].For })
	}
	// Earlier faults need fewer operations in front of them.
	for {
		first := k.best.Spec.Schedule[0].At
		if first == 0 || !k.earlier(first) && (first/2 < time.Millisecond || !k.earlier(first/2)) {
			return
		}
		k.cut()
	}
}

// earlier moves all faults towards the start of their phase.
func (k *shrinker) earlier(by time.Duration) bool {
	return k.vary(func(s *Spec) {
		for i := range s.Schedule {
			s.Schedule[i].At -= by
		}
	})
}

// fewerNodes tries smaller clusters.
func (k *shrinker) fewerNodes() {
	for _, s := range withFewerNodes(k.best.Spec) {
		if s.Nodes < k.best.Spec.Nodes {
			k.redraw(s)
		}
	}
}

// steadyMembers removes membership changes from the fault list.
func (k *shrinker) steadyMembers() {
	if s := k.best.Spec; slices.ContainsFunc(k.faults, nemesis.Spec.Reconfigures) {
		s.Nemesis = nemesis.List(slices.DeleteFunc(slices.Clone(k.faults), nemesis.Spec.Reconfigures))
		k.redraw(s)
	}
}

// redraw tries a spec whose nodes differ from those of its schedule, with a few new schedules. None
// has more episodes than the best.
func (k *shrinker) redraw(s Spec) {
	for range max(k.seeds, 5) {
		s.Schedule = nil
		drawn, err := s.Faults()
		s.MaxOps = k.best.Ops
		if s.Schedule = drawn[:min(len(drawn), k.best.Faults)]; err == nil && k.try(s) {
			return
		}
		s.Seed++
	}
}

// shorter shortens the phases.
func (k *shrinker) shorter() {
	k.less(func(s *Spec) *time.Duration { return &s.Before })
	k.less(func(s *Spec) *time.Duration { return &s.During })
	if k.claim != checkers.Recovers { // that claim depends on the length of the recovery phase
		k.less(func(s *Spec) *time.Duration { return &s.Recovery })
	}
}

// plainer resets the parameters of the load, removes the zones, and makes all delays constant.
func (k *shrinker) plainer() {
	for i, p := range k.best.Spec.resettable() {
		if !p.value().IsZero() {
			k.vary(func(s *Spec) { s.resettable()[i].value().SetZero() })
		}
	}
	options, _ := optionlist.Parse(k.best.Spec.With) // the run has validated the list
	for _, entry := range options {                  // the failure needs some, but rarely all
		rest := slices.DeleteFunc(slices.Clone(options), func(e optionlist.Entry) bool { return e == entry })
		if len(rest) > 0 && k.vary(func(s *Spec) { s.With = rest.String() }) {
			options = rest
		}
	}
	if k.best.Spec.Zones != "" {
		k.vary(func(s *Spec) { s.Zones = "" })
	}
	if !k.best.Spec.PlainDelays {
		k.vary(func(s *Spec) { s.PlainDelays = true })
	}
}
