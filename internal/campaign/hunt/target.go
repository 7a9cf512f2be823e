package hunt

import (
	"errors"

	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/workloads"
)

var errNoTarget = errors.New("no fault can target that moment")

// target returns the parent with faults at the exposure. It keeps the seed, so that the exposure recurs.
func (h *hunter) target(l lead) (experiment.Spec, error) {
	w := h.plan.Main()
	s := w.Spec
	if l.parent == nil {
		return s, errNoTarget
	}

	s.Plan = l.parent.test.Plan
	earlier, err := nemesis.Decode(l.parent.test.Schedule)
	if err != nil {
		return s, err
	}
	strike := nemesis.Strike{Exposure: l.exposure.Exposure, For: 2 * s.OpTimeout, May: w.MayTarget}
	if !w.Free("duration") {
		strike.For = min(strike.For, s.During-strike.Begin())
	}
	schedule, added := strike.Into(earlier)
	if schedule == nil || strike.For < s.OpTimeout {
		return s, errNoTarget
	}

	// Promises depend on the list, so kill is added beside kill:one.
	list := xslices.AppendNew(l.parent.listed, added...)
	s.Nemesis, s.Schedule = nemesis.List(list), schedule
	at := strike.Begin()
	s.During = max(s.During, at+strike.For)
	if w.Spec.Reread != "" || l.exposure.key < 0 {
		return w.Resolve(s)
	}

	rereading := s
	key := s.KeyNumber(l.exposure.Key) // In a longer run, a write-once key has another number.
	rereading.Reread = workloads.Reread{Key: key, From: s.Before + at, To: s.Before + at + strike.For}.String()
	if rereading.Validate() == nil { // Only some workloads can read a given key.
		s = rereading
	}
	return w.Resolve(s)
}
