package hunt

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/nemesis"
)

// duties are the obligations of a hunt.
type duties map[ledger.Obligation]duty

// A duty is an obligation with the runs that can meet it.
type duty struct {
	need   ledger.Need
	swarms []*swarm       // whose runs count for the claim
	faults []nemesis.Spec // the variants under which it counts in the first swarm
}

// newDuties returns each claim that counts under each fault that the user has named, or under each kind of fault
// that the hunt draws.
func (h *hunter) newDuties() duties {
	all := duties{}
	for i, w := range h.swarms {
		if slices.Index(h.swarms, w) < i {
			continue
		}
		for _, f := range h.faultsToCover(w) {
			for o, need := range w.obligations(f, w == h.swarm) {
				d := all[o]
				d.need = max(d.need, need)
				if !slices.Contains(d.swarms, w) {
					d.swarms = append(d.swarms, w)
				}
				if d.swarms[0] == w && f.Kind != "" {
					d.faults = append(d.faults, f)
				}
				all[o] = d
			}
		}
	}
	for o, d := range all {
		d.need = min(d.need, h.highestNeed(o, d))
		all[o] = d
	}
	return all
}

// highestNeed limits the need of a claim that only some workloads check. The hunt chose those, and a short one
// cannot run each under each fault.
func (h *hunter) highestNeed(o ledger.Obligation, d duty) ledger.Need {
	_, onlyCrashPoints := h.namesCrashPoints()
	inAllWorkloads := !slices.ContainsFunc(h.swarms, func(w *swarm) bool { return !slices.Contains(d.swarms, w) })
	switch {
	case slices.Contains(h.Base.Claims, o.Claim):
		return ledger.Required
	case onlyCrashPoints && !h.crashPointsCheck(o.Claim, d):
		return ledger.Incidental
	case onlyCrashPoints, inAllWorkloads:
		return ledger.Required
	case d.swarms[0] == h.swarm, d.need == ledger.Required:
		return ledger.Default
	}
	return ledger.Incidental
}

// faultsToCover returns the faults of a swarm's obligations. The zero Spec stands for no fault.
func (h *hunter) faultsToCover(w *swarm) (faults []nemesis.Spec) {
	_, onlyCrashPoints := h.namesCrashPoints()
	pool := slices.Concat(w.faults.groups...)
	switch {
	case len(pool) == 0:
		return []nemesis.Spec{{}}
	case w.faults.requested != nil || h.Scenarios == "":
		return pool
	case onlyCrashPoints:
		return slices.DeleteFunc(pool, func(f nemesis.Spec) bool { return f.Kind != "kill" && f.Kind != "power" })
	}
	for _, name := range h.report.opening() {
		if w.unfit[name] == nil {
			faults = append(faults, w.scenarioNamed(name).mainFaults()...)
		}
	}
	return faults
}

// obligations returns the claims that count in a run with one fault. main is true for the default workload.
func (w *swarm) obligations(f nemesis.Spec, main bool) map[ledger.Obligation]ledger.Need {
	s, name, need := w.calm, cmp.Or(f.Kind, ledger.NoFault), ledger.Default
	if w.faults.requested != nil {
		name, need = ledger.FaultName(f), ledger.Required
	}
	if f.Kind != "" {
		f.When = nemesis.Timing{Boot: f.When.Boot} // it may refer to another entry
		s.Nemesis, s.Schedule = w.faultList([]nemesis.Spec{f}), nil
	}
	s.Freeze = s.Freeze || w.freezes
	run, err := w.fit(&s)
	counts := func(c checkers.Claim) bool { return err == nil && w.counts(run, c) }
	testable := err == nil && slices.ContainsFunc(run.Claims(), counts)
	s.Promised = s.Promised && s.Claims == nil // counts selects among the named claims
	var checked ledger.Ledger
	planner.Require(&checked, campaign.ScopeOf(&s), s, need)
	needs := map[ledger.Obligation]ledger.Need{}
	for o, e := range checked.Evidence {
		// A named fault under which nothing is promised keeps the hunt from holding.
		inVain := !testable && need == ledger.Required && main
		if (testable && counts(o.Claim)) || inVain {
			o.Fault = name
			needs[o] = e.Need
		}
	}
	return needs
}

// demands returns a ledger with the obligations of the hunt, and the faults that its defaults leave out.
func (h *hunter) demands() (l ledger.Ledger) {
	for o, d := range h.duties {
		if h.Partial {
			d.need = ledger.Incidental
		}
		l.Require(o, d.need)
	}
	if !h.Partial {
		planner.ExpectPromises(&l, h.swarm.calm)
	}
	if why := h.swarm.faults.notDurable; why != nil && h.Scenarios == "" {
		h.expectFaults(&l, why.Error(), "power", "disk")
	}
	if all := h.swarm.base; nemesis.IsAll(all.Nemesis) && h.report.inRealTime() {
		all.Nemesis = all.Felt(all.Nemesis)
		planner.ExpectFaults(&l, all, h.swarm.base.Nemesis)
	}
	rare := pool{groups: [][]nemesis.Spec{h.swarm.faults.rare}}
	left := slices.DeleteFunc(rare.names(), func(f string) bool { return slices.Contains(h.report.Pool, f) })
	if h.Scenarios == "" {
		h.expectFaults(&l, "random runs have such faults only if they are named", left...)
	}
	return l
}

func (h *hunter) expectFaults(l *ledger.Ledger, obstacle string, faults ...string) {
	for _, f := range faults {
		l.Plan(ledger.Part(campaign.ScopeOf(&h.Base), ledger.Fault, f), ledger.Plan{Obstacle: obstacle})
	}
}
