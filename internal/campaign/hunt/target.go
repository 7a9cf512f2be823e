package hunt

import (
	"errors"
	"slices"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/workloads"
)

// target returns the parent with faults at the exposure. It keeps the seed, so that the exposure recurs.
func (w *swarm) target(l lead) (experiment.Spec, error) {
	s := w.base
	s.Plan = l.parent.test.Plan
	earlier, err := nemesis.Decode(l.parent.test.Schedule)
	if err != nil {
		return s, err
	}
	strike := nemesis.Strike{Exposure: l.exposure.Exposure, For: 2 * s.OpTimeout, May: w.faults.aims}
	if !w.lengthens {
		strike.For = min(strike.For, s.During-strike.Begin())
	}
	schedule, added := strike.Into(earlier)
	if schedule == nil || strike.For < s.OpTimeout {
		return s, errors.New("no fault can target that moment")
	}
	list := slices.Clone(l.parent.listed)
	for _, f := range added {
		if !slices.Contains(list, f) { // promises depend on the list, so kill is added beside kill:one
			list = append(list, f)
		}
	}
	s.Nemesis, s.Schedule = nemesis.List(list), schedule
	at := strike.Begin()
	s.During = max(s.During, at+strike.For)
	if w.rereads && l.exposure.key >= 0 {
		key := s.KeyNumber(l.exposure.Key) // in a longer run a write-once key has another number
		s.Reread = workloads.Reread{Key: key, From: s.Before + at, To: s.Before + at + strike.For}.String()
	}
	return s, nil
}
