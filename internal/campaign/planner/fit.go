package planner

import (
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/nemesis"
)

// A fitter fits the scenarios of the catalogue to a request.
type fitter struct {
	*Request
	space  *Space
	know   knowledge
	can    Abilities        // the basics
	turn   int              // the earlier runs of the scenario
	listed []nemesis.Spec   // the faults of the request
	wanted []checkers.Claim // those that it names, or else all promises
	// unlisted are the power faults that only aimed runs have; see [Space.unlistedPower].
	unlisted []nemesis.Spec
	// lenient fits a scenario even without the load that it needs.
	lenient bool
	flags   string // in which Spec differs from that of the user's request
	// asConfigured draws nothing that the scenario leaves open.
	asConfigured bool

	// Only drawn runs have the following.
	rng     *rand.Rand
	general bool           // the scenario is not aimed
	due     []nemesis.Spec // replaces the faults of a random run
}

func (w *Space) fitter(turn int, know knowledge) fitter {
	r := &w.Request
	aimedOnly := r.aimedOnly()
	if r.AimAtPromises {
		r = new(*r)
		r.Spec = r.promises(r.Spec)
	}

	a := fitter{Request: r, space: w, know: know, can: know(Basics), turn: turn, wanted: r.Spec.Claims}
	a.unlisted = w.unlistedPower()
	a.listed, _ = r.Spec.FaultList() // an invalid list fails the first run
	if a.wanted == nil {
		calm := withFaults(r.Spec, nil)
		calm.Promised = true
		a.wanted = calm.Claimed()
	}
	if len(aimedOnly) > 0 {
		a.wanted = checkers.SortClaims(slices.Concat(a.wanted, aimedOnly))
	}
	return a
}

// fit returns the run of a scenario with all possible faults, and runs with fewer for the promises that those suspend.
// step is the site that they are aimed at, the value of --with if the entry has Options, or "".
// The error says why there is no run.
func (a *fitter) fit(e *catalogue.Entry, seed uint64, step string) (runs []Run, err error) {
	if e.Bare {
		if a, err = a.withLeastRedundancy(); err != nil {
			return nil, err
		}
	}
	if err := a.checkSubject(e); err != nil {
		return nil, err
	}
	loaded, err := a.load(e, seed, step)
	if err != nil {
		return nil, err
	}
	loaded.step = step
	loaded.space = a.space
	loaded.series = a.seriesOf(e, step)
	loaded.series.OneSided = loaded.series.Extra && e.Aimed() && loaded.Spec.MaxOps > 0 // Such a load ends before the recovery.

	var attacked []checkers.Claim
	for _, promise := range append([]checkers.Claim{anyClaim}, a.exposed(e)...) {
		if slices.Contains(attacked, promise) {
			continue
		}

		run, promised, why := a.attack(&loaded, promise)
		if why != nil {
			err = why
			continue
		}
		runs = append(runs, run)
		attacked = append(attacked, promised...)
	}
	if runs == nil {
		return nil, err
	}
	return runs, nil
}

// checkSubject returns why no run of a scenario suits the subject.
func (a *fitter) checkSubject(e *catalogue.Entry) error {
	switch {
	case e.Aimed() && len(a.exposed(e)) == 0:
		return errors.New("it is aimed at other claims")
	case e.Survivable && !survivesAFault(a.space.deployed):
		return errors.New("the setting does not declare that it survives a faulty node")
	case e.Frozen && !a.space.mayFreeze(e):
		return errors.New("progresses is neither promised nor requested")
	case e.Options && (a.Spec.With != "" || optionsOf(a.Spec, false).values == nil):
		return errors.New("it has no option to set")
	case e.Named:
		return nil
	}
	return e.Shape.Check(a.space.design)
}

// exposed returns the claims of the request that a scenario is aimed at.
func (a *fitter) exposed(e *catalogue.Entry) []checkers.Claim {
	return slices.DeleteFunc(slices.Clone(a.wanted), func(c checkers.Claim) bool { return !e.Exposes(c) || !e.Checks(c) })
}

// seriesOf returns where the runs of a scenario are counted.
func (r *Request) seriesOf(e *catalogue.Entry, step string) ledger.Series {
	// So many faults as a built-in composition has may leave a correct system too little time to serve.
	if verdictDepends := e.Chosen() || (!e.Aimed() && !e.Composed); verdictDepends {
		return r.Series
	}

	series := ledger.Series{Scope: r.scope(), Name: e.Name, Extra: true, Situation: e.Situation, Step: step}
	if step != "" {
		series.Name += " at " + step
	}
	return series
}

// attack completes a run with faults that keep a promise. It also returns all claims that are promised under them.
func (a *fitter) attack(loaded *Run, promise checkers.Claim) (run Run, promised []checkers.Claim, err error) {
	m, err := a.chooseFaults(loaded, promise)
	if err != nil {
		return run, nil, err
	}
	run = *loaded
	run.Spec = m.spec
	run.essential = m.essential

	e := run.Entry
	if !e.Aimed() {
		run.namedFaults = a.space.pool.named
		return run, nil, a.freeze(e, &run.Spec)
	}

	// A run with large values waits for nothing under a fault. What it can miss is a large write.
	run.mayStall = needsEveryNode(loaded.Spec) && run.Spec.LargeValues == 0
	run.Spec.Claims = a.claims(e, &m)
	if !slices.ContainsFunc(run.Spec.Claims, e.Exposes) {
		return run, nil, errors.New("its faults suspend the claims that it is aimed at")
	}

	if e.HasSteps() {
		run.Flags += " --duration " + run.Spec.Duration().String()
	}
	if run.Spec.Nemesis != a.Spec.Nemesis && run.Spec.Nemesis != "" {
		run.Flags += " --nemesis " + run.Spec.Nemesis
	}
	run.Flags = strings.TrimSpace(run.Flags)
	return run, m.promised, nil
}

// claims returns the claims that an aimed run checks: its promises, and any others that the request asks about.
func (a *fitter) claims(e *catalogue.Entry, m *mix) []checkers.Claim {
	named := a.Spec.Claims != nil && !a.Spec.Promised
	return slices.DeleteFunc(slices.Clone(a.wanted), func(c checkers.Claim) bool {
		asked := named || a.space.Doubts(c)
		open := !slices.Contains(m.disputed, c) && !slices.Contains(a.can.refuted, c)
		counts := (asked && open) || slices.Contains(m.promised, c)
		return !counts || !e.Checks(c)
	})
}

// enterUnfit enters an aimed scenario that only the user's choices rule out.
func (a fitter) enterUnfit(l *ledger.Ledger, e *catalogue.Entry) {
	enter := func(freer fitter, obstacle string) {
		runs, _ := freer.fit(e, 0, "") // Without runs, the scenario does not concern this request.
		for _, run := range runs {
			l.Plan(run.series, ledger.Plan{Obstacle: obstacle})
		}
	}

	if flags := a.fixedFlags(e); flags != nil {
		anyLoad := a
		anyLoad.Request = new(*a.Request)
		anyLoad.Pinned = nil
		anyLoad.lenient = true
		enter(anyLoad, "the "+textfmt.List(flags)+" of this test cannot be changed")
	}

	if nemesis.LimitOf(a.listed) != (nemesis.Limit{}) {
		a.Request = new(*a.Request)
		a.AnyFault = false
		a.listed = limited(a.listed, nemesis.Limit{})
		enter(a, "the fault list limits how many nodes may be faulty")
	}
}

// fixedFlags returns the flags of a scenario that the user has chosen, or else those that it needs.
func (a *fitter) fixedFlags(e *catalogue.Entry) []string {
	flags := slices.Sorted(maps.Keys(e.Load))
	if e.Load["duration"] == nil {
		flags = append(flags, "duration")
	}

	flags = slices.DeleteFunc(flags, func(flag string) bool { return !a.pins(flag) })
	if len(flags) == 0 && len(e.Needs) == 0 {
		return nil
	}
	if len(flags) == 0 {
		return e.Needs
	}
	return flags
}
