package gotest

import (
	"errors"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/diagnose/explain"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// explains reports whether -assay.explain replaces the test. It explains the run if this call made it.
func (k *test) explains(workload string) bool {
	k.Helper()
	dir := k.flags.explain
	if dir == "" {
		return false
	}
	if k.flags.inspect.dir != "" {
		k.Fatal("assay: -assay.explain conflicts with -assay.inspect: use one at a time")
	}
	run, err := results.Load(dir)
	k.require(err)
	if !experiment.Simulated(run.Test.World) {
		k.Fatalf("assay: %s is not a simulated run, so it cannot be explained", dir)
	}
	if k.made(run, "explain", workload) {
		k.explain(run)
	}
	return true
}

func (k *test) explain(run *results.Run) {
	k.Helper()
	f := k.flags
	o := explain.Options{Time: f.during, Runs: f.runs, Jobs: f.jobs, Execution: k.with(experiment.Options{})}
	if f.during < 0 || f.runs < 0 {
		k.Fatal("assay: -assay.for and -assay.runs must be positive")
	}
	if o.Time == 0 && o.Runs == 0 {
		o.Time = explain.DefaultTime
	}
	broken := results.Broken(run)
	if f.claims != "" {
		broken = slices.DeleteFunc(broken, func(r *checkers.Result) bool { return string(r.Claim) != f.claims })
	}
	if len(broken) == 0 || run.History == nil {
		k.Fatalf("assay: %s has nothing to explain: it must break a claim, and -assay.claims may name one of those", run.Path)
	}
	o.Claim = broken[0].Claim
	e, err := explain.Run(k.Context(), run, k.storedSpec(run), o)
	if errors.Is(err, explain.ErrChanged) {
		k.Fatalf("assay: %s: %v, probably because the server or the test was edited: run the test again with -assay.out", run.Path, err)
	}
	k.require(err)
	k.Logf("\n%s", results.ExplanationStory(e))
	if err := explain.Save(run, e); err != nil {
		k.Errorf("assay: %s", advice(err))
	}
}
