package planner

import (
	"context"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strconv"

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
	p := new(Series{Ledger: new(ledger.Ledger)}).Add(*r)
	if run, ok := p.among(slices.Concat(p.ordinaryForms(seed), p.queue), name); ok {
		return run, true
	}

	// The rounds are planned after the blocking probes, and are completed after each of the others.
	round := int((seed - r.Spec.Seed) / seedsPerRound)
	var optional []Run
	for _, probe := range p.queue {
		if p.blocksRounds(&probe) {
			p.learnFrom(ctx, probe)
		} else {
			optional = append(optional, probe)
		}
	}
	for ; ; optional = optional[1:] {
		run, ok := p.among(p.Aim(p.ledger, round, p.shared.can), name)
		if ok || len(optional) == 0 {
			return run, ok
		}
		p.learnFrom(ctx, optional[0])
	}
}

func (p *Plan) learnFrom(ctx context.Context, probe Run) {
	r := p.Execute(ctx, probe)
	probe.Learn(&r)
	r.Discard()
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
	}
	return runs
}

// among looks for a name among some runs and the forms in which the plan may retry them.
func (p *Plan) among(runs []Run, name string) (_ Run, found bool) {
	for ; len(runs) > 0; runs = runs[1:] {
		for attempt := range uint64(MostAttempts + 1) { // see retryAimedPromise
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
