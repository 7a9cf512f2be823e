package campaign

import (
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/workloads"
)

// Targeted faults hit an exposure to the nanosecond. With another seed, the same faults at the same time hit nothing,
// so each variation of such a failure targets an exposure of its own.

// Exposures returns the exposures of a run, with times that are relative to the start of its fault phase.
func Exposures(out *trial.Outcome) []harness.Exposure {
	all := slices.Clone(out.Exposures)
	for i := range all {
		all[i].At -= out.Run.Start + int64(out.Record().Before)
	}
	return all
}

// StrikeAt returns the faults that target an exposure. They last long enough for a read to time out and be repeated.
func StrikeAt(s *experiment.Spec, x harness.Exposure, may func(nemesis.Spec) bool) nemesis.Strike {
	return nemesis.Strike{Exposure: x, For: 2 * s.OpTimeout, May: may}
}

// Rereading returns s with clients that read only the exposed key during the faults, or s if its workload cannot.
func Rereading(s experiment.Spec, strike nemesis.Strike) experiment.Spec {
	key := s.KeyNumber(strike.Key) // In a longer run, a write-once key has another number.
	from := s.Before + strike.Begin()

	rereading := s
	rereading.Reread = workloads.Reread{Key: key, From: from, To: from + strike.For}.String()
	if key < 0 || rereading.Validate() != nil {
		return s
	}
	return rereading
}

// reportsExposures reports whether a run would note its exposures. Otherwise their absence is no evidence of a fix.
func reportsExposures(s *experiment.Spec) bool {
	d, _ := s.Deployed() // An invalid spec has no system.
	_, ok := d.System.(sim.Replicator)
	return ok
}

// withoutTargetedFaults returns a run without its targeted faults, and the name of the exposure that they hit. It
// returns false if the run has none.
func withoutTargetedFaults(ctx context.Context, s experiment.Spec, o experiment.Options) (variable, bool) {
	if !experiment.WorldNamed(s.World).StateMachines { // Only they have exposures.
		return variable{}, false
	}

	o.Reach = true
	out, err := experiment.Execute(ctx, s, o)
	if err != nil {
		return variable{}, false
	}

	for _, x := range Exposures(out) {
		begin := nemesis.Strike{Exposure: x}.Begin()
		hitsIt := func(e harness.Episode) bool { return e.At == begin }
		if slices.ContainsFunc(s.Schedule, hitsIt) {
			s.Schedule = slices.DeleteFunc(slices.Clone(s.Schedule), hitsIt)
			s.Reread = ""
			return variable{spec: s, exposure: x.Name}, true
		}
	}
	return variable{}, false
}

// withTargetedFaults returns s with faults at its first exposure of the given name. It uses only faults that s lists.
// It adds none if there is no such exposure, or if s fails as it is, so that the caller sees that failure.
func withTargetedFaults(ctx context.Context, s experiment.Spec, exposure string) experiment.Spec {
	run, err := s.Resolve()
	if err != nil {
		return s
	}
	out, err := experiment.Execute(ctx, s, experiment.Options{Reach: true})
	if err != nil || len(out.Broken()) > 0 {
		return s
	}

	isListed := func(f nemesis.Spec) bool { return slices.Contains(run.Faults(), f) }
	for _, x := range Exposures(out) {
		strike := StrikeAt(&s, x, isListed)
		if x.Name != exposure || time.Duration(x.At)+strike.For >= s.During {
			continue
		}

		targeted := Rereading(s, strike)
		targeted.Schedule, _ = strike.Into(s.Schedule)
		if targeted.Schedule != nil && (Promised(&targeted) || !Promised(&s)) {
			return targeted
		}
	}
	return experiment.Narrowed(s) // A run that lacks a listed fault would be undecided.
}
