package trial

import (
	"errors"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/results"
)

// Suspension is a safety promise that applies to only the first part of a run, because it excepts a later fault.
type Suspension struct {
	// Theory names the claim, and says why it is promised in that part.
	results.Theory
	// From is the time in the history from which the promise no longer applies.
	From int64
	// IgnoreRest means that a violation after that time does not count, although the run lists the claim.
	IgnoreRest bool
}

// CheckSuspended checks each promise on the history before its suspension, and adds the minimized violations to the
// results of the whole run. A promise that holds there adds no result, because that is no evidence under the run's
// faults.
func CheckSuspended(
	in checkers.Input, all []checkers.Result, suspensions []Suspension, b checkers.Budget, o checkers.JudgeOptions,
) []checkers.Result {
	o.Informational = nil
	for _, s := range suspensions {
		i := slices.IndexFunc(all, func(r checkers.Result) bool { return r.Claim == s.Claim })
		listed := i >= 0
		if listed && (all[i].Verdict == checkers.Held || all[i].CrossCheck.Disagreed > 0) {
			continue
		}
		r := s.check(in, b, o)
		failed := r.Verdict == checkers.Broken || r.CrossCheck.Disagreed > 0
		switch {
		case listed && failed:
			all[i] = r
		case listed && s.IgnoreRest && all[i].Verdict == checkers.Broken:
			all[i] = unknownIfUntested(r, all)
		case failed && !holds(in, s.Claim, b, o): // a user's checker may need operations that the prefix lacks
			all = append(all, r)
		}
	}
	return all
}

// check returns the result of the claim on the history before the suspension.
func (s *Suspension) check(in checkers.Input, b checkers.Budget, o checkers.JudgeOptions) checkers.Result {
	early := checkers.Input{History: prefix(in.History, s.From), Account: in.Account, Settled: -1}
	found := checkers.Check(early, []checkers.Claim{s.Claim}, b, o)
	o.Minimize(early, found, checkers.MinimizeOptions{})
	r := found[0]
	r.UntilExcepted = true
	r.Reason += " (before any fault that the promise excepts)"
	return r
}

func holds(in checkers.Input, c checkers.Claim, b checkers.Budget, o checkers.JudgeOptions) bool {
	return checkers.Check(in, []checkers.Claim{c}, b, o)[0].Verdict == checkers.Held
}

func unknownIfUntested(r checkers.Result, all []checkers.Result) checkers.Result {
	tested := checkers.ResultOf(all, checkers.Tested)
	if r.Verdict == checkers.Held && tested.Verdict != checkers.Held {
		r.Verdict, r.Code = checkers.Unknown, checkers.Untested
		r.Reason = "the run did not test enough: " + tested.Reason
	}
	return r
}

// prefix returns the history as it was at a time. Operations keep their indices, and those that were pending have
// unknown outcomes. A response at that very time counts, because a script's next step follows it without delay.
func prefix(h *history.History, end int64) *history.History {
	p := *h
	p.Cut = errors.New("a fault suspended the promise")
	if i := slices.IndexFunc(h.Ops, func(op history.Op) bool { return op.Call > end }); i >= 0 {
		p.Ops = h.Ops[:i]
	}
	p.Ops = slices.Clone(p.Ops)
	for i := range p.Ops {
		if op := &p.Ops[i]; op.Return > end || op.Call == end {
			op.Return, op.Outcome = history.Never, history.Info
			op.Out, op.Err = history.Nil, 0
		}
	}
	p.Faults = slices.DeleteFunc(slices.Clone(h.Faults), func(f history.Fault) bool { return f.Start >= end })
	p.Phases = slices.DeleteFunc(slices.Clone(h.Phases), func(x history.Phase) bool { return x.Start >= end })
	return &p
}

// judgeSuspended adds the violations of suspended promises to the outcome. It also records those promises, so that
// the stored run checks them in the same way.
func (t *trial) judgeSuspended(out *Outcome, in checkers.Input, b checkers.Budget) {
	if t.opts.Suspensions == nil {
		return
	}
	suspensions := t.opts.Suspensions(in)
	out.Results = CheckSuspended(in, out.Results, suspensions, b, t.opts.Judge)
	for _, s := range suspensions {
		if !out.Result(s.Claim).UntilExcepted {
			continue
		}
		t.record.Claims = xslices.AppendNew(t.record.Claims, s.Claim)
		t.record.UntilExcepted = xslices.AppendNew(t.record.UntilExcepted, s.Claim)
		replaced := func(x results.Theory) bool { return x.Claim == s.Claim }
		t.record.Theory = append(slices.DeleteFunc(slices.Clone(t.record.Theory), replaced), s.Theory)
	}
}
