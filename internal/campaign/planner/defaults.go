package planner

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
)

// DefaultFaults returns the list from which a spec's faults are selected, or "" if the user named each of them.
// given means that the spec has the user's list. Otherwise it is the setting's, the spec's or the fallback.
func DefaultFaults(s *experiment.Spec, given bool, fallback string) string {
	set, err := s.Subject.Setting(s.Setting)
	switch {
	case !given && err == nil:
		return cmp.Or(set.Nemesis, s.Nemesis, fallback)
	case nemesis.IsAll(s.Nemesis):
		return s.Nemesis
	}
	return ""
}

// ExpectFaults enters the kinds of fault that a default list, such as "all", has lost in being fitted to a
// setting and a world. The spec has the faults that remain.
func ExpectFaults(l *ledger.Ledger, s experiment.Spec, defaults string) {
	used, _ := s.FaultList() // an invalid list fails the first run
	s.Nemesis = defaults
	wanted, _ := s.FaultList()
	for _, f := range wanted {
		if slices.ContainsFunc(used, func(u nemesis.Spec) bool { return u.Kind == f.Kind }) {
			continue
		}
		obstacle := "such faults cannot be applied"
		alone := withFaults(s, []nemesis.Spec{f})
		switch why := experiment.CheckDefault(s, f); {
		case why != nil:
			obstacle = why.Error()
		case !alone.Unfit():
			obstacle = "such faults are not among the defaults"
		case f.Traits().Any(harness.Operates | harness.Upgrades): // these exist only if the subject defines them
			continue
		}
		l.Plan(ledger.Part(campaign.ScopeOf(&s), ledger.Fault, f.Kind), ledger.Plan{Obstacle: obstacle})
	}
}

// ExpectUnchosen enters those of some kinds of fault that apply to a spec's setting, and that its list lacks.
func ExpectUnchosen(l *ledger.Ledger, s experiment.Spec, kinds ...string) {
	for _, kind := range kinds {
		used, _ := s.FaultList() // an invalid list fails the first run
		chosen := slices.ContainsFunc(used, func(f nemesis.Spec) bool { return f.Kind == kind })
		if alone := withFaults(s, []nemesis.Spec{{Kind: kind}}); !chosen && !alone.Unfit() {
			l.Plan(ledger.Part(campaign.ScopeOf(&s), ledger.Fault, kind),
				ledger.Plan{Obstacle: "the test's list of faults omits them"})
		}
	}
}

// ExpectPromises enters the promises of a spec's setting, unless the user chose the claims. Those that get no
// obligation, because each of the campaign's faults suspends them or the workload cannot check them, are omissions.
func ExpectPromises(l *ledger.Ledger, s experiment.Spec) {
	calm := withFaults(s, nil)
	calm.Promised = true
	expectClaims(l, s, countedClaims(&calm))
}

// ExpectDefaults enters what the runs of one spec may leave out: some default faults, and the claims that the setting
// lists or that it promises under one of the spec's faults.
func ExpectDefaults(l *ledger.Ledger, s experiment.Spec, defaultFaults string) {
	ExpectFaults(l, s, defaultFaults)
	if s.Nemesis == "" && s.Schedule == nil { // The list "none" is a deliberate choice.
		l.Plan(ledger.Part(ledger.Scope{}, ledger.Feature, "faults"),
			ledger.Plan{Obstacle: "none was named (add --nemesis, such as partition,kill)"})
	}
	calm := withFaults(s, nil)
	deployed, _ := calm.Deployed() // an invalid spec fails the first run
	claims := slices.Clone(deployed.Claimed)
	if len(claims) == 0 { // a Deploy function need not list them
		claims = countedClaims(&calm)
	}
	var alone ledger.Ledger
	Require(&alone, campaign.ScopeOf(&s), s, ledger.Default)
	for _, o := range alone.Unmet() {
		claims = append(claims, o.Claim)
	}
	counted := countedClaims(&s)
	expectClaims(l, s, xslices.Without(claims, counted...))
	expectDeletes(l, s)
}

// expectDeletes enters the promises that only a load with deletes can test.
func expectDeletes(l *ledger.Ledger, s experiment.Spec) {
	setting, err := s.Subject.Setting(s.Setting)
	if err != nil || s.Claims != nil || s.Deletes > 0 {
		return
	}

	for _, promise := range setting.Promises {
		if s.CanJudge(promise.Claim) && WithDeletesFor(s, []checkers.Claim{promise.Claim}).Deletes > 0 {
			l.Plan(ledger.Part(campaign.ScopeOf(&s), ledger.Claim, string(promise.Claim)),
				ledger.Plan{Obstacle: "the load removes nothing (add --deletes 0.2)"})
		}
	}
}

// expectClaims enters some claims, and the promises that the workload cannot check.
func expectClaims(l *ledger.Ledger, s experiment.Spec, claims []checkers.Claim) {
	if s.Claims != nil {
		return
	}
	for _, c := range claims {
		if s.CanJudge(c) {
			l.Plan(ledger.Part(campaign.ScopeOf(&s), ledger.Claim, string(c)),
				ledger.Plan{Obstacle: "the setting does not promise that under these faults"})
		}
	}
	ExpectUncheckable(l, campaign.ScopeOf(&s), s)
}

// ExpectUncheckable enters the promises that a setting lists, and that a spec's workload cannot check.
func ExpectUncheckable(l *ledger.Ledger, scope ledger.Scope, s experiment.Spec) {
	setting, err := s.Subject.Setting(s.Setting)
	if err != nil { // It fails the first run.
		return
	}

	load, _ := s.Subject.Workload(s.Workload, setting)
	for _, promise := range setting.Promises {
		if !s.CanJudge(promise.Claim) {
			l.Plan(ledger.Part(scope, ledger.Claim, string(promise.Claim)),
				ledger.Plan{Obstacle: "the workload " + load.Name + " cannot check that"})
		}
	}

	if s.CanJudge(checkers.ReplacesSeen) && excusesClockBugs(setting.Promises) {
		l.Plan(ledger.Part(scope, ledger.Feature, "the order of writes under clock faults"), ledger.Plan{
			Obstacle: "the promises except clock (a store with hybrid or vector clocks can promise replaces-seen)",
		})
	}
}

// excusesClockBugs reports whether an eventually consistent store promises nothing about its writes under clock faults.
// Only its author knows whether it orders them by the wall clock, so assay cannot assume replaces-seen.
func excusesClockBugs(promises []subject.Promise) bool {
	promised := func(c checkers.Claim) bool {
		return slices.ContainsFunc(promises, func(p subject.Promise) bool { return p.Claim == c })
	}
	excepted := slices.ContainsFunc(promises, func(p subject.Promise) bool {
		return p.Claim == checkers.NoLostWrites && strings.Contains(p.Except, "clock")
	})
	return excepted && promised(checkers.Converges) && !promised(checkers.ReplacesSeen) && !promised(checkers.Linearizable)
}

// DelegateClaims enters that the promises which a spec's workload cannot check are left to other workloads of the same
// campaign, as far as those can check them.
func DelegateClaims(l *ledger.Ledger, s experiment.Spec, workloads []string) {
	setting, _ := s.Subject.Setting(s.Setting) // The spec is valid.
	for _, name := range workloads {
		other := s
		other.Workload = name
		for _, promise := range setting.Promises {
			if !s.CanJudge(promise.Claim) && other.CanJudge(promise.Claim) {
				l.Plan(ledger.Part(campaign.ScopeOf(&s), ledger.Claim, string(promise.Claim)), ledger.Plan{Delegated: true})
			}
		}
	}
}

// expectFaults enters the faults that an exploration leaves out.
func (q *Sequence) expectFaults() {
	w := q.Main()
	if !w.AnyFault && w.DefaultFaults != "" && !w.repeatable() {
		ExpectFaults(&q.Ledger, w.Spec, w.DefaultFaults)
	}
	if !w.Continues {
		ExpectPromises(&q.Ledger, w.Calm)
	}
	if q.namesScenarios() {
		return
	}

	omit := func(fault, obstacle string) {
		q.Ledger.Plan(ledger.Part(w.scope(), ledger.Fault, fault), ledger.Plan{Obstacle: obstacle})
	}
	if why := w.pool.notDurable; why != nil {
		omit("power", why.Error())
		omit("disk", why.Error())
	}
	for _, fault := range namesOf(w.pool.rare) {
		if !slices.Contains(w.RandomFaults(), fault) {
			omit(fault, "random runs have such faults only if they are named")
		}
	}
}
