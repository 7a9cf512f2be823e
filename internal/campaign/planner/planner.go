package planner

import (
	"context"
	"slices"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// retry identifies the obligations that share their attempts, because the same run serves them.
type retry struct{ fault, list string }

// Planner chooses the runs of a request. It is not safe for concurrent use.
type Planner struct {
	Request
	Ledger *ledger.Ledger

	shares   []*share
	ordinary int // runs so far
	retries  Attempts[retry]

	abilities *Abilities // nil until the subject was probed
	rounds    int        // that were planned
	aimed     []Run      // the rest of the latest round
}

// share is one fault list of the ordinary runs. The lists share the runs in proportion to the obligations that they
// serve, and each gets at least one.
type share struct {
	spec              experiment.Spec
	obligations, runs int
}

// New enters the obligations of a request into a ledger, which other planners may share.
func New(l *ledger.Ledger, r Request) *Planner {
	p := &Planner{Request: r, Ledger: l, retries: Attempts[retry]{}}
	need := ledger.Required
	if r.DefaultFaults != "" {
		need = ledger.Default
	}
	var own ledger.Ledger
	Require(&own, r.scope(), r.Spec, need)
	l.Merge(&own)
	unmet := own.Unmet()
	for _, s := range slices.Insert(Cover(r.Spec, Unserved(r.Spec, unmet)), 0, r.Spec) {
		left := Unserved(s, unmet)
		p.shares = append(p.shares, &share{spec: s, obligations: len(unmet) - len(left)})
		unmet = left
	}
	p.Runs = max(r.Runs, len(p.shares))
	return p
}

// Ordinary returns the ordinary run with the next seed.
func (p *Planner) Ordinary() Run {
	behind := slices.MinFunc(p.shares, func(a, b *share) int { return a.runs*b.obligations - b.runs*a.obligations })
	behind.runs++
	return p.seeded(behind.spec)
}

func (p *Planner) seeded(s experiment.Spec) Run {
	s.Seed += uint64(p.ordinary)
	p.ordinary++
	return Run{Spec: s}
}

// Retry returns an ordinary run for the first of some obligations that is the request's and has attempts left.
func (p *Planner) Retry(unmet []ledger.Obligation) (Run, bool) {
	for _, o := range unmet {
		if o.Scope != p.scope() {
			continue
		}
		s, ok := Narrow(p.Spec, o)
		if ok && p.retries.Take(retry{o.Fault, s.Nemesis}) {
			return p.seeded(s), true
		}
	}
	return Run{}, false
}

// Aimed returns the next aimed run, if the budget has one. The first call probes the subject.
func (p *Planner) Aimed(ctx context.Context) (Run, bool) {
	if len(p.aimed) == 0 && p.rounds < p.Rounds {
		if p.abilities == nil {
			p.abilities = new(p.Probe(ctx, p.Ledger))
		}
		p.aimed = p.Aim(p.rounds, *p.abilities)
		p.rounds++
	}
	if len(p.aimed) == 0 {
		return Run{}, false
	}
	run := p.aimed[0]
	p.aimed = p.aimed[1:]
	p.expect(&run)
	return run, true
}

// expect enters the claims of an aimed run under the kinds of fault that it adds. Reports then show their evidence,
// or name the lack of it.
func (p *Planner) expect(run *Run) {
	faults, _ := run.Spec.FaultList() // the run is valid
	for _, f := range faults {
		if _, added := related[f.Kind]; !added || !p.AnyFault {
			continue
		}
		for _, c := range countedClaims(&run.Spec) {
			p.Ledger.Require(ledger.Obligation{Scope: p.scope(), Claim: c, Fault: f.Kind}, ledger.Incidental)
		}
	}
}

// InFirstRound reports whether some entry of the catalogue has not had its first run.
func (p *Planner) InFirstRound() bool { return p.rounds == 0 || (p.rounds == 1 && len(p.aimed) > 0) }

// OmitAimed enters one sentence for the planners that have not finished their first round. They must share a ledger
// and a world.
func OmitAimed(reason string, planners ...*Planner) {
	var settings []string
	amount := "the"
	for _, p := range planners {
		if !p.InFirstRound() {
			continue
		}
		settings = append(settings, p.scope().Setting)
		if p.rounds > 0 {
			amount = "some"
		}
		if len(planners) == 1 && len(p.aimed) > 1 {
			amount = textfmt.Count(len(p.aimed))
		}
	}
	if settings != nil {
		p := planners[0]
		p.Ledger.Omit("%s aimed runs of %s in %s, %s", amount, textfmt.List(settings), p.Spec.World, reason)
	}
}
