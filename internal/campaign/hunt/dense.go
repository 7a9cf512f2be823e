package hunt

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// This file makes the run of a scenario dense, and fits its times to the system. Starting and checking a cluster
// costs about as much as one episode, and many bugs need the state that earlier episodes have left.

// mostSlowdown bounds the factor by which a scenario is stretched, because idle servers cost CPU time too.
const mostSlowdown = 16

// extent returns how much a scenario is stretched and how often it is repeated. Times that the user gave stay.
func (w *swarm) extent(s *experiment.Spec, f *fittedScenario) (slowdown, repetitions int) {
	if !w.lengthens || w.faults.timed() {
		return 1, 1
	}
	return w.slowdown(s, f.Failover), f.Repeat
}

// slowdown returns the whole factor by which the measured failover exceeds the one that a scenario assumes.
func (w *swarm) slowdown(s *experiment.Spec, assumed time.Duration) int {
	if assumed == 0 || s.Nodes == 1 {
		return 1
	}
	return int(min(max(1, (w.survey.failover()+assumed-1)/assumed), mostSlowdown))
}

// stretch multiplies the length of a run and the times of its faults. With thinLoad, it divides the rate by the same
// factor, except in bursts, so that the number of operations stays.
func stretch(s *experiment.Spec, list []nemesis.Spec, factor int, thinLoad bool) {
	if factor <= 1 {
		return
	}
	s.SetDuration(s.Duration() * time.Duration(factor))
	stretchFaults(list, factor)
	if thinLoad {
		s.Rate, s.Burst = s.Rate/float64(factor), min(s.Burst*factor, experiment.MaxBurst)
	}
}

func stretchFaults(list []nemesis.Spec, factor int) {
	for i := range list {
		if when := &list[i].When; when.To != catalogue.WholePhase {
			when.From *= time.Duration(factor)
			when.To *= time.Duration(factor)
			when.Every *= time.Duration(factor)
		}
	}
}

// nameActions replaces each periodic action without a name by named ones, each on its own timeline. Most runs
// have all actions. The others have one, because actions run one at a time and a race needs many repetitions.
func (p *pool) nameActions(rng *rand.Rand, list []nemesis.Spec) (named []nemesis.Spec) {
	var names []string
	for _, f := range slices.Concat(p.groups...) {
		if f.Kind == harness.ActionKind && f.Variant != "" {
			names = append(names, f.Variant)
		}
	}
	for _, e := range list {
		if e.Kind != harness.ActionKind || e.Variant != "" || e.When.Every == 0 || e.Has("same") || names == nil {
			named = append(named, e)
			continue
		}
		chosen := rng.Perm(len(names))
		if rng.IntN(6) == 0 {
			chosen = chosen[:1]
		}
		for _, i := range chosen {
			e.Variant = names[i]
			named = append(named, e)
		}
	}
	return named
}

// A stall is a violation once it has lasted this many measured failovers, and at least leastStall.
const (
	stallFailovers = 10
	leastStall     = 5 * time.Second
)

// boundStalls derives the bound of progresses from the failover time, unless the user or the setting has given one.
// The run gets the options under which that time was measured. It does not check recovers, which shares the bound
// but includes the start of a node.
func (w *swarm) boundStalls(s *experiment.Spec) {
	if !w.lengthens || s.RecoverWithin != 0 || w.deployed.RecoverWithin != 0 {
		return
	}
	failover, full := w.survey.failover(), s.WithWaits()
	bound := max(leastStall, stallFailovers*failover).Round(time.Second)
	if failover == 0 || bound >= full.RecoverWithin {
		return
	}
	s.Claims = slices.DeleteFunc(slices.Clone(s.Claimed()), func(c checkers.Claim) bool { return c == checkers.Recovers })
	s.RecoverWithin, s.Settle, s.With = bound, full.Settle, w.base.With
	if !w.fixedRate { // a stall is proved by the calls that fail within the bound
		s.Rate *= float64(full.RecoverWithin / bound)
	}
}
