package hunt

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// freezeFaults gives a run a schedule of survivable, frozen faults, which random draws rarely produce. The run's
// fault list omits the limit, because a targeted run derived from it may exceed the limit.
func (w *swarm) freezeFaults(s *experiment.Spec, claims ...checkers.Claim) error {
	list, err := s.FaultList()
	if len(list) == 0 {
		return cmp.Or(err, errors.New("there is no fault to freeze"))
	}
	defer func(list string) { s.Nemesis = list }(s.Nemesis)
	if nemesis.LimitOf(list).Word == "" {
		for i := range list {
			list[i].Limit = nemesis.Limit{Word: "survivable"}
		}
		s.Nemesis = nemesis.List(list)
	}
	s.Freeze = true
	if w.lengthens { // faults are frozen for half of the phase; the timeout covers calls in flight
		s.During = max(s.During, 2*freezeTime(s, claims...)+s.OpTimeout)
	}
	_, err = w.fit(s)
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

// checksProgress reports whether a run with frozen faults would check the claim progresses.
func (w *swarm) checksProgress() bool {
	if w.base.Claims != nil {
		return slices.Contains(w.base.Claims, checkers.Progresses)
	}
	return w.deployed.Expect(checkers.Progresses).Holds || w.impliesProgress()
}

// impliesProgress reports whether the setting declares that it serves with a faulty node, and says
// nothing of progresses. Scenarios with frozen faults then check that claim.
func (w *swarm) impliesProgress() bool {
	survives := w.deployed.Survives
	return w.base.Claims == nil && !w.base.Promised && survives != nil && *survives > 0 &&
		w.deployed.Expect(checkers.Progresses).Unsaid
}
