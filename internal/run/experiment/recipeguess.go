package experiment

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/diagnose/violation"
	"github.com/assay-chaos/assay/nemesis"
)

// guess is a recipe with some of the base's faults.
type guess struct {
	*recipe
	likelihood float64 // relative to other guesses, before its first run
	tries      int
}

func (g guess) chance() float64 { return g.likelihood / math.Pow(3, float64(g.Runs)) }

// guesses returns the recipes to try next: the faults nearest to the counterexample, alone and in pairs,
// and then growing groups of them.
func (p *recipeShrinker) guesses() (all []guess) {
	base, run := p.base.spec, p.base.Example.Run
	if a := run.Account; a != nil && a.Leadership != nil {
		base = withFixedLengths(base, a.Leadership.Failover)
	}
	result := p.base.Example.Result(p.claim)
	suspects := slices.DeleteFunc(violation.Suspects(run.History, run.Account, &result),
		func(i int) bool { return i >= len(base.Schedule) }) // an action after an outage is no episode
	tries := recipeTries
	if len(base.Schedule) <= fewFaults {
		tries = 1
	}
	offer := func(likelihood float64, s Spec) {
		s = p.frugal(narrowed(s))
		key, err := nemesis.Encode(s.Schedule)
		smaller := len(s.Schedule) < len(base.Schedule) || s.Duration() < base.Duration()*2/3
		if err != nil || !smaller || p.resolve(s) == nil {
			return
		}
		if p.tried[string(key)] == nil {
			p.tried[string(key)] = &recipe{spec: s}
		}
		all = append(all, guess{p.tried[string(key)], likelihood, tries})
	}
	add := func(likelihood float64, episodes ...int) {
		s, ok := excerpt(base, episodes)
		if !ok {
			return
		}
		if aimed, ok := aimedAtLeader(s); ok && len(episodes) <= fewFaults {
			offer(likelihood, aimed)
			likelihood *= 0.4
		}
		offer(likelihood, s)
	}
	if len(suspects) == 0 {
		add(1)
	}
	for rank, i := range suspects {
		add(1/float64(1+rank), i)
		if rank > 0 {
			add(0.45/float64(rank), suspects[0], i)
		}
	}
	for n := 2 * fewFaults; n < 2*len(suspects); n *= 2 {
		add(0.2, suspects[:min(n, len(suspects))]...)
	}
	for i := 0; i < len(suspects) && len(suspects) > fewFaults+1; i++ {
		add(0.1, slices.Delete(slices.Clone(suspects), i, i+1)...)
	}
	return all
}

// withFixedLengths gives the episodes that scale with the failover time the lengths that they had. A
// recipe may lack the fault that measured that time.
func withFixedLengths(s Spec, failover time.Duration) Spec {
	s.Schedule = slices.Clone(s.Schedule)
	for i := range s.Schedule {
		e := &s.Schedule[i]
		extra := max(0, time.Duration(e.FailoverFactor*float64(failover))-e.For)
		for j := i + 1; j < len(s.Schedule); j++ {
			if later := &s.Schedule[j]; later.At >= e.At+e.For {
				later.At += extra
			}
		}
		e.For, e.FailoverFactor, s.During = e.For+extra, 0, s.During+extra
	}
	return s
}

// recipePhase bounds the planned phases before and after the faults of a recipe. Recovery is
// extended until the system serves.
const recipePhase = 4 * time.Second

// excerpt returns a short run that begins with some episodes of s. They keep their lengths, targets and overlaps.
// It is not ok if one of them needs a membership change that is removed.
func excerpt(s Spec, episodes []int) (_ Spec, ok bool) {
	kept := []harness.Episode{}
	var shift, keptEnd, end time.Duration
	membersDiffer := false
	for i, e := range s.Schedule {
		previousEnd, reconfigures := min(end, e.At), nemesis.SpecOf(e.Fault).Reconfigures()
		end = max(end, e.At+e.For)
		switch {
		case !slices.Contains(episodes, i):
			membersDiffer = membersDiffer || reconfigures
			continue
		case membersDiffer && (reconfigures || reachesSpare(e, s.Nodes)):
			return s, false
		case len(kept) == 0:
			shift = e.At
		default:
			shift += max(0, previousEnd-keptEnd)
		}
		keptEnd = max(keptEnd, e.At+e.For)
		e.At -= shift
		kept = append(kept, e)
	}
	s.Schedule, s.During, s.Reread = kept, max(scheduleEnd(kept), min(s.During, time.Second)), ""
	if len(kept) > 0 { // otherwise the violation needed the time before the faults
		s.Before = min(s.Before, recipePhase)
	}
	if !s.fixedPhases {
		s.Recovery = min(s.Recovery, max(recipePhase, 2*s.OpTimeout))
	}
	return s, true
}

// aimedAtLeader returns s with its faults on arbitrary nodes aimed at the leader, and whether there were
// any. Such a fault may have hit the leader by chance, and another node may lead in a new cluster.
func aimedAtLeader(s Spec) (_ Spec, changed bool) {
	s.Schedule = slices.Clone(s.Schedule)
	for i, e := range s.Schedule {
		entry := nemesis.SpecOf(e.Fault)
		if named, err := nemesis.Parse(e.Entry); err == nil && len(named) == 1 {
			entry = named[0]
		}
		_, partitions := e.Fault.(harness.Partitioning)
		entry, ok := entry.With("leader")
		if !ok || e.Aim != nil || !partitions && len(e.Fault.Nodes()) != 1 {
			continue
		}
		alone := s
		alone.Nemesis, alone.Schedule, alone.Freeze, alone.During = entry.String(), nil, false, time.Minute
		run, err := alone.Resolve()
		if err != nil || len(run.schedule) == 0 {
			continue
		}
		aimed := run.schedule[0]
		if aimed.Aim == nil || aimed.Aim.Check(run.deployed.System) != nil {
			continue
		}
		aimed.At, aimed.For, aimed.Waits, aimed.Eager = e.At, e.For, e.Waits, e.Eager
		aimed.Aim.ID = fmt.Sprint("nodes ", e.Fault.Nodes()) // faults on one node stay together
		s.Schedule[i], changed = aimed, true
	}
	return s, changed
}

// frugal returns s without the waits that its claim does not need.
func (p *recipeShrinker) frugal(s Spec) Spec {
	stopping := s
	stopping.StopOnViolation = true
	run := p.resolve(stopping)
	if run == nil {
		return s
	}
	judge := run.judgeOptions()
	if _, err := judge.Watch(s.Claims); err == nil || judge.Review(s.Claims) != nil {
		s = stopping
	}
	if p.claim == checkers.Linearizable || checkers.IsLevel(p.claim) { // the final state is no evidence
		s.Settle = min(run.spec.Settle, leastAutoSettle)
	}
	return s
}
