package gotest

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/accepted"
	"github.com/assay-chaos/assay/internal/campaign/ingredient"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// A run may have the ingredients of an accepted failure, and fail because of another bug that does not need them. As in
// a nightly run, a control run therefore repeats it without each of them.

// mostControls returns how many runs of an accepted failure get control runs.
func mostControls(world string) int {
	if experiment.Simulated(world) {
		return 3
	}
	return 1
}

// runControls makes the control runs of a series, until one shows a failure that is not accepted.
func (k *test) runControls(all *series) {
	k.Helper()
	for _, f := range all.accepted.all {
		if campaign.SelfEvident(f.Findings[0].Kind) {
			continue
		}
		for _, need := range f.Needs {
			for i := range f.examples {
				if all.failing == nil {
					k.runControl(all, f, &f.examples[i], need)
				}
			}
		}
	}
}

func (k *test) runControl(all *series, f *acceptedFailure, example *failedRun, need string) {
	k.Helper()
	claim := f.Findings[0].Claim
	s, ok := ingredient.Without(example.Spec, need)
	s.Claims = []checkers.Claim{claim}
	s.UntilExcepted = nil
	if ok && !campaign.Promised(&s) { // The weaker faults may be ones that the promise excepts.
		return
	}

	control := planner.Result{Spec: s}
	if ok {
		k.progress.set("repeating an accepted failure without %s", need)
		o := experiment.Options{Replay: example.Outcome.Record().Replay}
		if !experiment.Simulated(s.World) {
			o.Dir = k.directory(&s)
		}
		out, err := k.execute(k.Context(), s, o)
		k.failIfLate()
		control = (&planner.Run{Spec: s}).Classify(k.Context(), out, err)
	}

	r := k.judge(control)
	if r.Open = slices.DeleteFunc(r.Open, f.Differs); len(r.Open) > 0 {
		r.Obstacles = append(r.Obstacles, accepted.AlsoWithout(need))
		r.Accepted = nil
		k.noteFailure(all, &r)
		return
	}

	// In real time, nothing but this run distinguishes the failure from another bug.
	if !experiment.Simulated(s.World) && control.Verdict(claim) == checkers.Unknown {
		k.Fatalf("assay: no control run has confirmed that the accepted failure of %s:%d needs %s: "+
			"run the test again, or correct needs", accepted.File, f.Entry.Line, need)
	}
}
