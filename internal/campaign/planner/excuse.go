package planner

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/base/workpool"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
)

// This file proposes excuses. The ledger decides whether one explains a run; see [ledger.Run.Excused].

// excuseFor returns why a run may have asked for too much, or the zero value.
func (r *Run) excuseFor(result *Result) ledger.Excuse {
	if r.space == nil || result.Stopped {
		return ledger.Excuse{}
	}

	err := result.Err
	machineLacksFault := errors.Is(err, errors.ErrUnsupported) || errors.Is(err, node.ErrNoFaultyDisks)
	_, failedStart := errors.AsType[*harness.StartError](err)
	switch {
	case machineLacksFault && r.Entry != nil && !r.namedFaults:
		return ledger.Excuse{Kind: ledger.MissingFault, Reason: result.Reason()}
	case failedStart && r.Entry != nil && r.Entry.Bare:
		return ledger.Excuse{Kind: ledger.SmallCluster, Reason: "the store did not start with these quorums"}
	case failedStart && r.Spec.Nodes == 1 && r.space.Calm.Nodes > 1:
		return ledger.Excuse{Kind: ledger.SmallCluster, Reason: "the system does not start with one node"}
	case r.lacking != nil:
		return r.lacking(result)
	}
	return ledger.Excuse{}
}

// refusesOnly reports whether a store has kept serving in a probe, apart from the operations that the probe tries.
func refusesOnly(r *Result, tried func(history.Op) bool) bool {
	run := r.Outcome.Run

	type service struct {
		node int16
		f    history.F
	}
	others := slices.DeleteFunc(ledger.LastCalls(run), tried)
	for _, calls := range xslices.GroupBy(others, func(op history.Op) service { return service{op.Node, op.F} }) {
		if len(calls) >= ledger.FewestCalls && !slices.ContainsFunc(calls, isServed) {
			return false
		}
	}

	// Single keys can fail too, and the violation then has their operations.
	recovery := r.Outcome.Result(checkers.Recovers)
	isOther := func(i int) bool { return !tried(run.History.Ops[i]) }
	return recovery.Verdict != checkers.Broken || !slices.ContainsFunc(recovery.Ops, isOther)
}

// hangsOn reports whether at least half of some operations have timed out.
func hangsOn(run *harness.Result, tried func(history.Op) bool) bool {
	calls := xslices.Filter(run.History.Ops, tried)
	answered := xslices.Count(calls, func(op history.Op) bool { return ledger.Answered(run, op) })
	return len(calls) > 0 && 2*answered <= len(calls)
}

func isServed(op history.Op) bool { return op.Served() }

// overloadExcuse returns an excuse if measured overload may have kept a run in real time from a verdict. The checkers
// make a bound that was missed under overload unknown, so only a repetition that meets it lets the campaign hold.
func overloadExcuse(ctx context.Context, run *Run, r *Result) (none ledger.Excuse) {
	const repeated = ", so the run was repeated alone"
	if r.Outcome == nil || r.Unexplained != "" {
		return none
	}
	if claim := missedBound(r); claim != "" {
		return ledger.Excuse{Kind: ledger.Overload, Reason: "overload may explain a missed bound of " + string(claim) + repeated}
	}

	failed := r.Status() == tally.Failed && !errors.Is(r.Err, harness.ErrExited)
	undecided := r.Status() == tally.Unknown && !run.series.OneSided
	if (failed || undecided) && workpool.Overlapped(ctx) && overloaded(r.Outcome.Run, failed || run.Entry == nil) {
		return ledger.Excuse{Kind: ledger.Overload, Reason: "other runs had overloaded the machine" + repeated}
	}
	return none
}

// missedBound returns a promise whose bound a run without a finding has missed under overload, or "".
func missedBound(r *Result) checkers.Claim {
	if r.Outcome == nil || len(r.Findings) > 0 || r.Ignored || r.Stopped {
		return ""
	}

	// A single delay explains a failed call, and a busy machine has one in most runs.
	missed := xslices.Find(r.Outcome.Results, func(result checkers.Result) bool {
		return result.Code == checkers.Overloaded && result.Claim != checkers.Available && Promises(&r.Spec)(result.Claim)
	})
	return missed.Claim
}

// overloaded reports whether the nodes may have lost a quarter of a run's time. If strict is set, any loss counts.
func overloaded(run *harness.Result, strict bool) bool {
	lost := xslices.Sum(run.Account.Overloads, harness.Overload.Lost)
	return lost > time.Duration(run.History.End())/4 || (strict && lost > 0)
}

// noteRepetition keeps the campaign from holding if no repetition settles what overload may have caused.
func (s *Series) noteRepetition(run *Run, r *Result) {
	scope := s.Ledger.Label(run.series.Scope)
	if claim := missedBound(r); claim != "" && !r.Excused() {
		s.Ledger.Gap("%s: the run %s missed the bound of %s, which overload may not explain (%s)",
			scope, r.Name, claim, r.Outcome.Result(claim).Reason)
	}
	if run.alone && run.Priority == Needed && r.Stopped {
		s.Ledger.Gap("%s: there was no time to repeat a run that overload had disturbed; stop other work, or allow more time", scope)
	}
}
