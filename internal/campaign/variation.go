package campaign

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results/rundir"
)

const (
	// Significance is the probability below which a lower rate of a failure is not attributed to chance.
	Significance = 0.01
	// FewestRecurrences is how many recurrences are significant against none in as many runs.
	FewestRecurrences = 7
)

// Variation returns the nth variation of a failing run, from 1: the same faults and load with another seed.
func Variation(s experiment.Spec, n int) experiment.Spec {
	s.Seed, s.Forks = s.Seed+uint64(n), nil
	return s
}

// fewestOps is how many operations a shrunk run gets before and after its faults.
const fewestOps = 20

// Widened undoes the cuts that fit a shrunk simulated run to its own seed. With another seed the violation
// of the claim needs more load and may come later, and a pass needs operations before and after the faults.
func Widened(s experiment.Spec, claim checkers.Claim) experiment.Spec {
	wide, world := s, experiment.WorldNamed(s.World)
	var least time.Duration
	if s.Rate > 0 {
		wide.Rate = max(s.Rate, cmp.Or(s.SettingDefaults().Rate, world.Campaign.Rate))
		least = time.Duration(fewestOps / wide.Rate * float64(time.Second))
	}
	wide.MaxOps, wide.Before, wide.Recovery = 0, max(s.Before, least), max(s.Recovery, least, 2*s.OpTimeout)
	wide.Clients = max(s.Clients, world.Campaign.Clients)
	if claim == checkers.NoLostWrites { // the longer load would overwrite the lost write
		wide.WriteOnce = 0.5
	}
	if !world.Simulated || wide.Validate() != nil {
		return s
	}
	return wide
}

// variationLimits returns how many variations a failure of unknown rate gets at least, and any failure at
// most. Simulated runs that are longer than a campaign's get fewer.
func variationLimits(s *experiment.Spec) (least, most int) {
	world := experiment.WorldNamed(s.World)
	switch {
	case world.StateMachines:
		least, most = 100, 500
	case world.Simulated:
		least, most = 10, 40
	default:
		return 2, 12
	}
	length := max(1, s.Duration().Seconds()/world.Campaign.Duration.Seconds())
	return least, max(least, int(float64(most)/length))
}

// A variable is a spec whose seed is varied.
type variable struct {
	spec     experiment.Spec
	exposure string // If it is not "", each variation targets an exposure of this name.
}

// nth returns a variation, from 1.
func (v variable) nth(ctx context.Context, n int) experiment.Spec {
	varied := Variation(v.spec, n)
	if v.exposure == "" {
		return varied
	}
	return withTargetedFaults(ctx, varied, v.exposure)
}

// describe makes a rate name what was varied, given the record of any variation.
func (v variable) describe(rate *rundir.Recurrence, varied rundir.Test) {
	varied.Seed = v.spec.Seed
	if v.exposure != "" {
		varied.Plan.Nemesis = v.spec.Nemesis // A variation without an exposure lists fewer faults than the others need.
		varied.Reread = v.spec.Reread
		varied.Schedule, _ = nemesis.Encode(v.spec.Schedule) // The variation has recorded these faults.
	}
	rate.Plan, rate.Schedule, rate.Exposure = &varied.Plan, varied.Schedule, v.exposure
}

// vary runs up to n variations of each spec, with the specs in turn, and delivers them in that order. execute gets
// the index of the spec and the variation.
func vary(
	ctx context.Context, specs []variable, n, jobs int,
	execute func(ctx context.Context, of int, varied experiment.Spec) Delivery,
) {
	specs = slices.Clone(specs)
	for i := range specs {
		specs[i].spec, jobs = experiment.Concurrent(specs[i].spec, jobs)
	}
	created := 0
	Pool{Jobs: jobs, Window: 2*jobs - 1}.Run(ctx, func() Job {
		if created == n*len(specs) {
			return nil
		}
		of := created % len(specs)
		number := created/len(specs) + 1
		created++
		return func(ctx context.Context) Delivery { return execute(ctx, of, specs[of].nth(ctx, number)) }
	})
}

// measure runs the variations of several simulated specs in turn, until one has had a failure often enough,
// or ctx ends. It returns the rate of the spec that failed most often, the first of equals, or nil.
func measure(
	ctx context.Context, kind failure.Kind, o experiment.Options, jobs int, specs ...variable,
) *rundir.Recurrence {
	rates := make([]rundir.Recurrence, len(specs))
	best := &rates[0]
	_, most := variationLimits(&specs[0].spec)
	vary(ctx, specs, most, jobs, func(ctx context.Context, of int, varied experiment.Spec) Delivery {
		varied.Claims, varied.Sampled, varied.InSeries = []checkers.Claim{kind.Claim}, false, true
		out, err := experiment.Execute(ctx, varied, o)
		if err != nil {
			return nil
		}
		return func() bool {
			rate := &rates[of]
			if rate.Runs == 0 {
				specs[of].describe(rate, out.Record())
			}
			rate.Runs++
			if kind.In(out.Results) {
				rate.Failed++
				if !rate.Activity.Small { // the least demanding standard that sufficed for the failure
					rate.Activity = Classify(ctx, &varied, out, nil, nil).Activity
				}
			}
			if rate.Failed > best.Failed {
				best = rate
			}
			return best.Failed < FewestRecurrences
		}
	})
	if best.Runs == 0 {
		return nil
	}
	return best
}
