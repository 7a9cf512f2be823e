package planner

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// share is one fault list of the ordinary runs. The lists share the runs in proportion to the obligations that they
// serve, and each gets at least one.
type share struct {
	Run
	obligations, runs int
}

// addShares enters the first ordinary run with the request's faults, and with fewer for the promises that those suspend.
func (p *Plan) addShares() {
	var own ledger.Ledger
	if !p.Series.Extra {
		Require(&own, p.scope(), p.promises(p.Spec), ledger.Default)
	}
	unmet := p.addShare(p.ordinaryRun(p.Spec), own.Unmet())

	for _, other := range p.shared.plans {
		unmet = Unserved(other.promises(other.Spec), unmet)
	}
	for _, s := range Cover(p.promises(p.Spec), unmet) {
		s.Claims = p.Spec.Claims
		s.Promised = p.Spec.Promised
		if run := p.ordinaryRun(s); p.SeriesName == nil || run.series != p.shares[0].series {
			unmet = p.addShare(run, unmet)
		}
	}
}

// addShare adds a fault list, and returns the obligations that it does not serve.
func (p *Plan) addShare(first Run, unmet []ledger.Obligation) []ledger.Obligation {
	left := Unserved(p.promises(first.Spec), unmet)
	p.shares = append(p.shares, &share{Run: first, obligations: len(unmet) - len(left)})
	p.ledger.Plan(first.series, ledger.Plan{Planned: 1, Needed: first.Priority == Needed})
	return left
}

func (p *Plan) ordinaryRun(s experiment.Spec) Run {
	if !p.pins("deletes") {
		s = WithDeletesFor(s, countedClaims(new(p.promises(s))))
	}

	// A store may refuse an action while a peer is down. The aimed runs perform each one without other faults.
	s.OptionalActions = p.DefaultFaults != "" && strings.Contains(s.Nemesis, harness.ActionKind)

	run := Run{Spec: s, Priority: Needed, series: p.Series}
	run.series.Scope = p.scope()
	if p.Optional {
		run.Priority = Planned
	}
	if p.SeriesName != nil {
		run.series.Name = p.SeriesName(&s)
	}
	return run
}

// AddRuns plans further ordinary runs.
func (p *Plan) AddRuns(n int) {
	if n > 0 {
		p.Runs += n
		p.ledger.Plan(p.shares[0].series, ledger.Plan{Planned: n, Obstacle: p.Limit})
	}
}

// unopened reports whether some fault list has not had its first run started.
func (p *Plan) unopened() bool { return p.ordinary < len(p.shares) }

// nextOrdinary returns a run of the fault list that is furthest behind its share.
func (p *Plan) nextOrdinary(admits func(*Run) bool) (Run, bool) {
	if p.shares == nil {
		return Run{}, false
	}

	behind := slices.MinFunc(p.shares, func(a, b *share) int { return a.runs*b.obligations - b.runs*a.obligations })
	if p.unopened() {
		behind = p.shares[p.ordinary]
	}

	run := behind.Run
	if behind.runs > 0 {
		run.Priority = Planned
	}
	if behind.runs > 0 && p.ordinary >= p.Runs {
		run.Priority = Further
	}
	if (run.Priority == Further && !p.Endless) || !admits(&run) {
		return run, false
	}

	behind.runs++
	return p.seeded(run), true
}

// seeded gives an ordinary run the next seed.
func (p *Plan) seeded(run Run) Run {
	run.Spec.Seed = p.Spec.Seed + uint64(p.ordinary)
	p.ordinary++
	return run
}

// withFaultsOf returns an ordinary run of the share with the faults of another spec.
func (x *share) withFaultsOf(s experiment.Spec) Run {
	run := Run{Spec: x.Spec, Flags: "--nemesis " + cmp.Or(s.Nemesis, catalogue.NoFault), series: x.series}
	run.Spec.Nemesis = s.Nemesis
	run.Spec.Schedule = s.Schedule
	return run
}

// withOnly returns an ordinary run of the share with one kind of fault.
func (x *share) withOnly(kind string) Run {
	return x.withFaultsOf(withFaults(x.Spec, []nemesis.Spec{{Kind: kind}}))
}
