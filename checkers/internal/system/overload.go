package system

import (
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// overloads are the intervals in which the machine may have kept the system from meeting a bound.
type overloads []harness.Overload

// overloadsOf returns none for a run in which a process crashed: more time would not have brought it back.
func overloadsOf(in verdict.Input) overloads {
	crashed := func(c harness.Crash) bool { return !c.Excused() }
	if in.Account == nil || in.History == nil || slices.ContainsFunc(in.Account.Crashes, crashed) {
		return nil
	}
	return in.Account.Overloads
}

// overlapping returns the intervals that have a part between two times.
func (all overloads) overlapping(from, to int64) overloads {
	all = all[sort.Search(len(all), func(i int) bool { return all[i].To > from }):]
	return all[:sort.Search(len(all), func(i int) bool { return all[i].From > to })]
}

// within sums the measurements between two times. lost estimates how long a node could not run.
func (all overloads) within(from, to int64) (sum harness.Overload, lost time.Duration) {
	for _, o := range all.overlapping(from, to) {
		share := float64(min(o.To, to)-max(o.From, from)) / float64(max(o.To-o.From, 1))
		delay, pressure := time.Duration(share*float64(o.Delay)), time.Duration(share*float64(o.Pressure))
		sum.Delay, sum.Pressure, sum.Longest = sum.Delay+delay, sum.Pressure+pressure, max(sum.Longest, o.Longest)
		sum.DiskStall += time.Duration(share * float64(o.DiskStall))
		lost += time.Duration(share * float64(o.Lost()))
	}
	return sum, lost
}

// explain returns how overload explains a wait that exceeded its limit, or "" if it does not. A wait
// that ended is explained if it meets the limit without the lost time. One that never ended is
// explained only if the system was left with less than a quarter of the limit.
func (all overloads) explain(from, to, limit int64, ended bool) string {
	if !ended {
		limit /= 4
	}
	sum, lost := all.within(from, to)
	if lost <= 0 || to-from-int64(lost) > limit {
		return ""
	}
	text := fmt.Sprintf("the machine was overloaded (a node may have lost %s of %s: the harness was delayed for %s",
		view.Span(int64(lost)), view.Span(to-from), view.Span(int64(sum.Delay)))
	if sum.Pressure > 0 {
		text += ", at a CPU pressure of " + percent(float64(sum.Pressure)/float64(to-from))
	}
	if sum.DiskStall > 0 {
		text += ", and the disk stalled for " + view.Span(int64(sum.DiskStall))
	}
	return text + ")"
}

// overloaded returns the unknown result that replaces a violation.
func overloaded(h *history.History, r verdict.Result, why string) verdict.Result {
	if !slices.ContainsFunc(h.Ops, func(o history.Op) bool { return o.Served() }) {
		return verdict.Result{Claim: r.Claim, Key: -1, Checked: r.Checked, Code: code.Untested,
			Reason: "no operation succeeded in the whole run, so check the clients' errors first; in addition, " + why}
	}
	return verdict.Result{Claim: r.Claim, Key: -1, Checked: r.Checked, Code: code.Overloaded,
		Reason: why + ", which may be why " + r.Reason}
}

// unlessSettledUnderLoad withdraws a violation of convergence that overload explains. earlier is the
// number of waits for the replicas that preceded the one of this result.
func unlessSettledUnderLoad(in verdict.Input, r verdict.Result, earlier int64) verdict.Result {
	if all := overloadsOf(in); r.Verdict == verdict.Broken && all != nil {
		limit := int64(in.Account.Settle)
		from := in.History.End() + earlier*limit
		if w := in.Account.MissedWait(); w != nil && !w.Loaded && earlier == 0 {
			from, limit = w.From, w.To-w.From
		}
		if _, lost := all.within(from, from+limit); responsive(in, time.Duration(limit)-lost) {
			all = all.delaysOnly()
		}
		if why := all.explain(from, from+limit, limit, false); why != "" {
			return overloaded(in.History, r, why)
		}
	}
	return r
}

// responsive reports whether the nodes kept up with their requests around the wait for the replicas: they served the
// second half of the recovery phase and every final read. left is the part of the wait that even a busy task would
// have had. It must be enough for one request.
func responsive(in verdict.Input, left time.Duration) bool {
	h, timeout := in.History, in.Account.OpTimeout
	if timeout == 0 || left < timeout || in.FinalReads == nil || view.Unread(in.FinalReads) > 0 {
		return false
	}
	if slices.ContainsFunc(slices.Concat(in.FinalReads...), func(r harness.Replica) bool { return r.Unanswered }) {
		return false
	}
	i := slices.IndexFunc(h.Phases, func(p history.Phase) bool { return p.Name == history.PhaseRecovery })
	if i < 0 {
		return true
	}
	middle := (h.Phases[i].Start + h.End()) / 2
	return !slices.ContainsFunc(h.Ops, func(o history.Op) bool { return o.Call >= middle && !o.Served() })
}

// delaysOnly returns the overloads of a node that mostly sleeps, which loses only as much time as the harness's probes.
func (all overloads) delaysOnly() overloads {
	delays := slices.Clone(all)
	for i := range delays {
		delays[i].Contention = 0
	}
	return delays
}

// unlessCallsWereDelayed wraps a checker of availability. It withdraws a violation that disappears
// without the failed calls that overload explains. A call needs several processes to run in turn, so it
// takes a [holdUp] of the timeout divided by [patience]. During a fault that explains only timeouts.
func unlessCallsWereDelayed(check verdict.Checker) verdict.Checker {
	return func(in verdict.Input, b verdict.Budget) verdict.Result {
		r, all := check(in, b), overloadsOf(in)
		if r.Verdict != verdict.Broken || r.Code != code.Unavailable || all == nil || in.Account.OpTimeout == 0 {
			return r
		}
		whole, timeout := in.History, in.Account.OpTimeout
		calm := calmWithin(verdict.Input{History: whole}, -1, view.Beginning, history.Never) // overload also slows restarts
		var longest holdUp
		rest := withoutCalls(in, func(o history.Op) bool {
			end := min(o.Return, o.Call+int64(timeout))
			if o.Served() || (end-o.Call < int64(timeout/2) && !calm(o.Call, end)) {
				return false
			}

			held := all.holdUpWithin(o.Call, end)
			if patience*held.length < timeout {
				return false
			}
			if held.length > longest.length {
				longest = held
			}
			return true
		})
		if check(rest, b).Verdict == verdict.Broken {
			return r
		}
		const why = "the machine was overloaded (%s for up to %s, and calls time out after %s)"
		return overloaded(whole, r, fmt.Sprintf(why, longest.cause, view.Span(int64(longest.length)), view.Span(int64(timeout))))
	}
}

// A holdUp is how long the machine may have blocked one call.
type holdUp struct {
	length time.Duration
	cause  string
}

// holdUpWithin returns the longest delay of the harness between two times, or the disk's stalls if they are longer.
// Those count in full, because one stall can span two intervals, and a write waits for several syncs in a row.
func (all overloads) holdUpWithin(from, to int64) holdUp {
	var delay, stall time.Duration
	for _, o := range all.overlapping(from, to) {
		delay = max(delay, o.Longest)
		stall += o.DiskStall
	}

	if stall > delay {
		return holdUp{stall, "the disk stalled"}
	}
	return holdUp{delay, "the harness was delayed"}
}

// withoutCalls returns a copy of an input that lacks the selected operations.
func withoutCalls(in verdict.Input, selected func(history.Op) bool) verdict.Input {
	rest := *in.History
	rest.Ops = slices.DeleteFunc(slices.Clone(rest.Ops), selected)
	in.History = &rest
	return in.Shared()
}
