package hunt

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// The flags that a hunt of servers sets for each run, unless the user has given them.
const briefFlag, stopOnFlag = "brief", "stop-on"

// economize makes a run of servers end as soon as it has nothing more to show. The plan records that, so the
// run replays whichever claims are judged. In real time, it only shortens the wait for the replicas.
//
// A hunt that keeps going looks for further bugs, which a frequent symptom would hide by ending most runs before
// their faults. Its runs therefore end only at a crash, after which little is tested.
func (h *hunter) economize(s experiment.Spec) experiment.Spec {
	if !h.world.Simulated && h.Base.Settle == experiment.AutoSettle && !slices.ContainsFunc(s.Answered(), needsFinalState) {
		s.Settle = briefSettle
	}
	if !h.world.Compiled {
		return s
	}

	w := h.plan.SpaceOf(new(Record(s)))
	s.Brief = h.Base.Brief || !slices.Contains(h.Pinned, briefFlag)
	run, err := s.Resolve()
	if s.StopOn = h.Base.StopOn; err != nil || slices.Contains(h.Pinned, stopOnFlag) {
		return s // observe reports the error
	}
	s.StopOn = nil
	informational := s.Informational()
	for _, c := range slices.Concat(run.Claims(), s.Watched(), []checkers.Claim{checkers.NoCrash, checkers.Assertions}) {
		wanted := c == checkers.NoCrash || !h.KeepGoing
		if wanted && experiment.Stops(c) && w.Counts(run, c) && !slices.Contains(informational, c) &&
			!slices.Contains(s.StopOn, c) {
			s.StopOn = append(s.StopOn, c)
		}
	}
	s.StopOn = checkers.SortClaims(s.StopOn)
	return s
}
