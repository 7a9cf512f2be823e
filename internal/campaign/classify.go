package campaign

import (
	"context"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/coverage"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// ScopeOf returns the scope of a run in a campaign that does not compare quorums.
func ScopeOf(s *experiment.Spec) ledger.Scope {
	return ledger.Scope{World: s.World, Setting: s.Setting}
}

// Classify classifies what experiment.Execute returned for a spec; see [ledger.Ending] for counts. The
// caller numbers the run.
func Classify(
	ctx context.Context, s *experiment.Spec, out *trial.Outcome, err error, counts func(checkers.Claim) bool,
) ledger.Run {
	e := EndingOf(ctx, s, out, err)
	e.Counts = counts
	return ClassifyEnding(s, out, e)
}

// EndingOf describes what experiment.Execute returned for a spec. The caller may add what the run was meant to show.
func EndingOf(ctx context.Context, s *experiment.Spec, out *trial.Outcome, err error) ledger.Ending {
	e := ledger.Ending{Err: err, Cancelled: ctx.Err() != nil, MayStop: func() bool { return exceptsRecovery(*s) }}
	e.Requested, _ = s.FaultList() // an invalid list is the cause of err
	if out != nil {
		e.Recorded = out.Run
		e.Results = out.Results
	}
	return e
}

// exceptsRecovery reports whether a setting promises recovers, but not under the faults or the delays of a run.
func exceptsRecovery(s experiment.Spec) bool {
	underFaults, _ := s.Expect(checkers.Recovers) // The run has been executed, so its spec is valid.
	s.Nemesis = ""
	s.Schedule = nil
	calm, _ := s.Expect(checkers.Recovers)
	return s.TailDelay > 0 || (calm.Holds && !underFaults.Holds)
}

// ClassifyEnding is the second half of [Classify].
func ClassifyEnding(s *experiment.Spec, out *trial.Outcome, e ledger.Ending) ledger.Run {
	r := ledger.Classify(e)
	r.Series.Scope, r.Name = ScopeOf(s), s.Name()
	r.Seed = s.Seed
	for i, f := range r.Findings {
		if f.Claim != "" {
			r.Findings[i].Sentence = results.Describe(trial.Report(out), f.Claim).Sentence
		}
	}
	return r
}

// LoggedPatterns returns the expected log patterns that a run matched. The outcome may be nil.
func LoggedPatterns(out *trial.Outcome) (patterns []string) {
	for _, x := range coverage.ExpectedIn(out) {
		if x.Assertion == "" && x.Runs > 0 {
			patterns = append(patterns, x.Pattern)
		}
	}
	return patterns
}
