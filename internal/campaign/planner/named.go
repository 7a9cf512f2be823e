package planner

import (
	"context"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

// Name identifies a run among those of its request, as in "stale-replica-3001-9f2c". It has the scenario, the seed,
// and a checksum that separates the forms of a scenario. A fix of the store leaves it unchanged.
func (r *Run) Name() string {
	scenario := "random"
	if r.Entry != nil {
		scenario = r.Entry.Name
	}
	form := fmt.Sprintln(r.series.Name, r.Spec.Nemesis, r.Spec.With, r.Spec.Clients)
	return fmt.Sprintf("%s-%d-%.2x", scenario, r.Spec.Seed, sha256.Sum256([]byte(form)))
}

var runName = regexp.MustCompile(`^.+-(\d+)-[0-9a-f]{4}$`)

// SeedIn returns the seed in a [Run.Name], and whether the text is such a name.
func SeedIn(name string) (seed uint64, ok bool) {
	match := runName.FindStringSubmatch(name)
	if match == nil {
		return 0, false
	}
	seed, err := strconv.ParseUint(match[1], 10, 64)
	return seed, err == nil
}

// Named returns the run that a series of the request would give a name. It executes only the probes on which that
// run may depend.
func (r *Request) Named(ctx context.Context, name string) (_ Run, found bool) {
	seed, _ := SeedIn(name)
	unplanned := *r
	unplanned.Rounds = 0 // Only the slots of one scenario need to be fitted.

	p := new(Series{Ledger: new(ledger.Ledger)}).Add(unplanned)
	p.planProbes(Basics)
	p.planProbes(Details)
	if run, ok := p.among(slices.Concat(p.ordinaryForms(seed), p.probes[Basics], p.probes[Details]), name); ok {
		return run, true
	}

	// A run that depends on the details has another name, or does not exist, until those are known.
	for _, topic := range []Topic{Basics, Details} {
		for _, probe := range p.probes[topic] {
			result := p.Execute(ctx, probe)
			probe.Learn(&result)
			result.Discard()
		}
		if run, ok := p.among(p.runsNamedLike(name, seed), name); ok {
			return run, true
		}
	}
	return Run{}, false
}

// runsNamedLike returns the runs that have the scenario of a name, and the round of its seed.
func (p *Plan) runsNamedLike(name string, seed uint64) (runs []Run) {
	q, round := p.sequence, int((seed-p.Spec.Seed)/seedsPerRound)
	for position, end := q.positionOf(round), q.positionOf(round+1); position < end; position++ {
		if strings.HasPrefix(name, q.at(position).scenario.Name+"-") {
			runs = append(runs, q.RunsAt(position, p.shared.can)...)
		}
	}
	return runs
}

// ordinaryForms returns an ordinary run with each fault list that the plan or its retries may use.
func (p *Plan) ordinaryForms(seed uint64) (runs []Run) {
	for _, x := range p.shares {
		x.Spec.Seed = seed
		runs = append(runs, x.Run)
		for _, o := range p.ledger.UnmetIn(p.scope()) {
			if s, ok := Narrow(p.promises(x.Spec), o); ok {
				runs = append(runs, x.withFaultsOf(s), x.withFaultsOf(onlyFault(s, o.Fault)))
			}
		}
		for _, kind := range HeadlineFaults {
			runs = append(runs, x.withOnly(kind))
		}
	}
	return runs
}

// among looks for a name among some runs and the forms in which the plan may retry them.
func (p *Plan) among(runs []Run, name string) (_ Run, found bool) {
	for ; len(runs) > 0; runs = runs[1:] {
		for attempt := range uint64(MostAttempts + 1) { // see aimedRunsFor
			run := runs[0]
			run.Spec.Seed += attempt
			if run.Name() == name {
				return run, true
			}
		}

		if fewer, ok := p.withFewerClients(runs[0]); ok {
			runs = append(runs, fewer)
		}
		if e := runs[0].Entry; e == nil || !e.HasSteps() {
			continue
		}
		if patient, ok := withPatience(runs[0]); ok {
			runs = append(runs, patient)
		}
	}
	return Run{}, false
}
