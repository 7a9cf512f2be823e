package planner

import (
	"maps"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/nemesis"
)

// The seeds of aimed runs are far from those of ordinary runs, and differ between requests with neighbouring seeds.
const seedsPerRound, seedsPerEntry, seedsPerWalk = 100_003, 1000, 41

// Aim returns the aimed runs of one round, counted from 0. The same request gives the same runs. The first round also
// enters the scenarios that concern the request's claims and faults, and that its load rules out.
func (r *Request) Aim(l *ledger.Ledger, round int, can Abilities) (runs []Run) {
	a := r.aimer(round, can)
	for i, e := range catalogue.Aimed(r.Spec.World) {
		if can.onlySites && e.Sites == "" {
			continue
		}

		fitted := a.fit(e, a.seed(i), "")
		if round == 0 && fitted == nil {
			a.enterUnfit(l, e)
			a.enterOverLimit(l, e)
		}
		if e.Sites == "" {
			runs = append(runs, fitted...)
			for walk := 1; walk < e.Walks; walk++ {
				runs = append(runs, a.fit(e, a.seed(i)+uint64(walk*seedsPerWalk), "")...)
			}
			continue
		}
		for _, step := range can.Steps[e.During] {
			if e.Sites.Match(step.Name) {
				runs = append(runs, a.fit(e, nemesis.SeedWithLead(a.seed(i), step.Node, r.Spec.Nodes), step.Name)...)
			}
		}
	}
	return runs
}

// Expect enters the series of some aimed runs, which are omissions until they get a run.
func (r *Request) Expect(l *ledger.Ledger, runs []Run) {
	for _, run := range runs {
		l.Plan(run.series, ledger.Plan{Obstacle: r.Limit})
	}
}

// An aimer fits the entries of the catalogue to a request.
type aimer struct {
	*Request
	can    Abilities
	round  int
	listed []nemesis.Spec   // the faults of the request
	wanted []checkers.Claim // those that it names, or else all promises
	// lenient fits an entry even without the load that it needs.
	lenient bool
}

func (r *Request) aimer(round int, can Abilities) aimer {
	aimedOnly := r.aimedOnly()
	if r.AimAtPromises {
		r = new(*r)
		r.Spec = r.promises(r.Spec)
	}
	a := aimer{Request: r, can: can, round: round, wanted: r.Spec.Claims}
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

func (a *aimer) seed(entry int) uint64 {
	return a.Spec.Seed + uint64(a.round)*seedsPerRound + uint64((entry+1)*seedsPerEntry)
}

// enterUnfit enters a scenario that would have runs if it could choose its load.
func (a aimer) enterUnfit(l *ledger.Ledger, e *catalogue.Entry) {
	var flags []string
	for _, flag := range slices.Sorted(maps.Keys(e.Load)) {
		if a.pins(flag) {
			flags = append(flags, flag)
		}
	}
	if e.Load["duration"] == nil && a.pins("duration") {
		flags = append(flags, "duration")
	}
	if flags == nil {
		flags = e.Needs
	}
	if flags == nil {
		return
	}
	a.Request, a.lenient = new(*a.Request), true
	a.Pinned = nil
	for _, run := range a.fit(e, 0, "") {
		l.Plan(run.series, ledger.Plan{Obstacle: "the " + textfmt.List(flags) + " of this test cannot be changed"})
	}
}

// enterOverLimit enters a scenario that would have runs without the request's limit on faulty nodes.
func (a aimer) enterOverLimit(l *ledger.Ledger, e *catalogue.Entry) {
	if nemesis.LimitOf(a.listed) == (nemesis.Limit{}) {
		return
	}
	a.listed = slices.Clone(a.listed)
	for i := range a.listed {
		a.listed[i].Limit = nemesis.Limit{}
	}
	a.Request = new(*a.Request)
	a.AnyFault = false
	for _, run := range a.fit(e, 0, "") {
		l.Plan(run.series, ledger.Plan{Obstacle: "the fault list limits how many nodes may be faulty"})
	}
}

// fit returns the run of an entry with all possible faults, and runs with fewer for the promises that those suspend.
func (a *aimer) fit(e *catalogue.Entry, seed uint64, step string) (runs []Run) {
	exposed := slices.DeleteFunc(slices.Clone(a.wanted), func(c checkers.Claim) bool {
		return !e.Exposes(c) || !e.Checks(c)
	})
	if len(exposed) == 0 || e.Shape.Check(a.Spec.Nodes) != nil {
		return nil
	}
	loaded, ok := a.load(e, seed)
	if !ok {
		return nil
	}
	loaded.step, loaded.series = step, ledger.Part(a.scope(), ledger.Runs, e.Name)
	loaded.mayStall = needsEveryNode(loaded.Spec)
	loaded.series.OneSided = loaded.Spec.MaxOps > 0 // such a load ends before the recovery
	if step != "" {
		loaded.series.Name += " at " + step
	}
	var attacked []checkers.Claim
	for _, promise := range append([]checkers.Claim{anyClaim}, exposed...) {
		if slices.Contains(attacked, promise) {
			continue
		}
		mix, ok := a.chooseFaults(&loaded, promise)
		if !ok {
			continue
		}
		run := loaded
		run.Spec, run.essential = mix.spec, mix.essential
		run.Spec.Claims = a.claims(e, &mix)
		if !slices.ContainsFunc(run.Spec.Claims, e.Exposes) {
			continue
		}
		if e.HasSteps() {
			run.Flags += " --duration " + run.Spec.Duration().String()
		}
		if run.Spec.Nemesis != a.Spec.Nemesis && run.Spec.Nemesis != "" {
			run.Flags += " --nemesis " + run.Spec.Nemesis
		}
		run.Flags = strings.TrimSpace(run.Flags)
		if a.Skips == nil || !a.Skips(run) {
			runs = append(runs, run)
		}
		attacked = append(attacked, mix.promised...)
	}
	return runs
}

// claims returns the claims that a run checks: its promises, and any others that the request names.
func (a *aimer) claims(e *catalogue.Entry, m *mix) []checkers.Claim {
	return slices.DeleteFunc(slices.Clone(a.wanted), func(c checkers.Claim) bool {
		named := a.Spec.Claims != nil && !a.Spec.Promised
		open := !slices.Contains(m.disputed, c) && !slices.Contains(a.can.refuted, c)
		counts := (named && open) || slices.Contains(m.promised, c)
		return !counts || !e.Checks(c)
	})
}
