package hunt

import (
	"errors"

	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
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
	strike := campaign.StrikeAt(&s, *l.exposure, w.MayTarget)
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
	s.During = max(s.During, strike.Begin()+strike.For)
	if w.Spec.Reread == "" {
		s = campaign.Rereading(s, strike)
	}
	return w.Resolve(s)
}
