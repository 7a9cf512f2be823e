package planner

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/nemesis"
)

// The seeds of aimed runs are far from those of ordinary runs, and differ between requests with neighbouring seeds.
const seedsPerRound, seedsPerEntry = 100_003, 1000

// Aim returns the aimed runs of one round, counted from 0. The same request gives the same runs.
func (r *Request) Aim(round int, can Abilities) (runs []Run) {
	a := aimer{Request: r, can: can, round: round}
	a.listed, _ = r.Spec.FaultList() // an invalid list fails the first run
	a.wanted = r.Spec.Claims
	if a.wanted == nil {
		calm := withFaults(r.Spec, nil)
		calm.Promised = true
		a.wanted = calm.Claimed()
	}
	for i, e := range catalogue.Aimed(r.Spec.World) {
		if e.Shape.Check(r.Spec.Nodes) == nil && !(r.Brief && e.Optional) {
			seed := r.Spec.Seed + uint64(round)*seedsPerRound + uint64((i+1)*seedsPerEntry)
			runs = append(runs, a.expand(e, seed)...)
		}
	}
	return runs
}

// An aimer fits the entries of the catalogue to a request.
type aimer struct {
	*Request
	can    Abilities
	round  int
	listed []nemesis.Spec   // the faults of the request
	wanted []checkers.Claim // those that it names, or else all promises
}

// expand returns the runs of an entry. One with a pattern of steps has runs for each step that matches.
func (a *aimer) expand(e *catalogue.Entry, seed uint64) (runs []Run) {
	general := a.fit(e, seed, "")
	if e.Steps == "" || len(general) == 0 {
		return general
	}
	find := a.can.CompactionSteps
	if e.InRecovery {
		find = a.can.RecoverySteps
	}
	for _, step := range find(withFaults(general[0].Spec, nil)) {
		if e.Steps.Match(step) {
			runs = append(runs, a.fit(e, seed, step)...)
		}
	}
	return runs
}

// fit returns the run of an entry with all possible faults, and runs with fewer for the promises that those suspend.
func (a *aimer) fit(e *catalogue.Entry, seed uint64, step string) (runs []Run) {
	exposed := slices.DeleteFunc(slices.Clone(a.wanted), func(c checkers.Claim) bool {
		return !e.Exposes(c) || !e.Checks(c)
	})
	if len(exposed) == 0 {
		return nil
	}
	loaded, ok := a.load(e, seed)
	if !ok {
		return nil
	}
	loaded.step = step
	var attacked []checkers.Claim
	for _, promise := range append([]checkers.Claim{anyClaim}, exposed...) {
		if slices.Contains(attacked, promise) {
			continue
		}
		mix, ok := a.chooseFaults(&loaded, promise)
		if !ok {
			continue
		}
		run := loaded.Run
		run.Spec = mix.spec
		run.Spec.Claims = a.claims(e, &mix)
		if !slices.ContainsFunc(run.Spec.Claims, e.Exposes) {
			continue
		}
		if len(e.Rows) > 0 {
			run.Flags += " --nemesis " + run.Spec.Nemesis
		}
		run.Flags = strings.TrimSpace(run.Flags)
		runs = append(runs, run)
		attacked = append(attacked, mix.promised...)
	}
	return runs
}

// claims returns the claims that a run checks: its promises, and any others that the request names.
func (a *aimer) claims(e *catalogue.Entry, m *mix) []checkers.Claim {
	return slices.DeleteFunc(slices.Clone(a.wanted), func(c checkers.Claim) bool {
		named := a.Spec.Claims != nil && !a.Spec.Promised && !slices.Contains(m.disputed, c)
		counts := named || slices.Contains(m.promised, c)
		return !counts || !e.Checks(c)
	})
}
