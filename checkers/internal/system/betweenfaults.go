package system

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// A run of assay heals every fault before its recovery phase. This file checks recovers on histories of other tools,
// whose faults may have any times, and which may have no phases.

// faultDuring returns the fault that ends last among those that are active in an interval, or nil.
func faultDuring(h *history.History, span interval) (last *history.Fault) {
	for i := range h.Faults {
		f := &h.Faults[i]
		if f.Start < span.to && f.End > span.from && (last == nil || f.End > last.End) {
			last = f
		}
	}
	return last
}

// faultless returns the parts of an interval in which no fault is active, in order.
func faultless(h *history.History, span interval) (parts []interval) {
	byStart := func(f, g history.Fault) int { return cmp.Compare(f.Start, g.Start) }
	from := span.from
	for _, f := range slices.SortedFunc(slices.Values(h.Faults), byStart) {
		if until := min(f.Start, span.to); from < until {
			parts = append(parts, interval{from, until})
		}
		from = max(from, f.End)
	}
	if from < span.to {
		parts = append(parts, interval{from, span.to})
	}
	return parts
}

// judgeBetweenFaults judges a recovery phase that faults interrupt. The bound starts again after each.
func judgeBetweenFaults(blank verdict.Result, in verdict.Input, opts RecoveryOptions, phase interval) verdict.Result {
	for _, part := range faultless(in.History, phase) {
		r := newRecovery(in, opts, part)
		if part.to == phase.to {
			return r.judge(blank)
		}

		// In a part that is shorter than the bound, only calls that the next fault has delayed can reach it.
		if res := r.judge(blank); res.Verdict == verdict.Broken && r.bound <= part.to {
			return res
		}
	}

	f := faultDuring(in.History, phase)
	blank.Code = code.Environment
	blank.Reason = fmt.Sprintf("fault %d (%s) had not been healed when the clients stopped", f.ID, f.Kind)
	return blank
}

// judgeAfterLastFault judges a history that has faults, but no phases.
func judgeAfterLastFault(blank verdict.Result, in verdict.Input, opts RecoveryOptions) verdict.Result {
	h := in.History
	phase := interval{h.Faults[0].Start, h.End()}
	if faultDuring(h, interval{phase.from - 1, phase.to}) == nil {
		return undecided(blank, "the clients stopped before the first fault")
	}
	if parts := faultless(h, phase); len(parts) > 0 {
		phase.from = parts[len(parts)-1].from
	}

	res := judgeBetweenFaults(blank, in, opts, phase)
	if res.Verdict == verdict.Held && failsAtUnknownNode(h, phase) {
		return undecided(res, "operations still failed at the end, and the history does not say at which nodes")
	}
	if res.Verdict != verdict.Broken {
		return res
	}

	if i := slices.IndexFunc(h.Faults, func(f history.Fault) bool { return f.Kind == "corrupt" }); i >= 0 {
		res = undecided(res, fmt.Sprintf("fault %d damaged files, so a node may be right to stop: %s", h.Faults[i].ID, res.Reason))
		res.Code = code.Environment
		return res
	}
	return judgeWithoutRejections(blank, res, in, opts, phase)
}

// judgeWithoutRejections confirms a violation without the operations that a correct store may have rejected.
func judgeWithoutRejections(blank, broken verdict.Result, in verdict.Input, opts RecoveryOptions, phase interval) verdict.Result {
	h := *in.History
	h.Ops = slices.Clone(h.Ops)
	for i := range h.Ops {
		if o := &h.Ops[i]; mayBeRejection(o) {
			o.Outcome = history.OK
		}
	}
	in.History = &h

	if res := judgeBetweenFaults(blank, in, opts, phase); res.Verdict == verdict.Broken {
		return res
	}
	return undecided(broken, broken.Reason+"; a correct store may reject such operations, "+
		"and the history does not say why they failed")
}

// mayBeRejection reports whether an operation may have failed because of the state of its key: a different value,
// a held lock or an empty queue.
func mayBeRejection(o *history.Op) bool {
	return o.Outcome == history.Fail && !o.Served() && (o.F == history.CAS || o.F.MayBlock())
}

// failsAtUnknownNode reports whether an operation that names no node failed in the last quarter of a phase. The
// successes of other nodes would hide one that never recovered.
func failsAtUnknownNode(h *history.History, phase interval) bool {
	late := phase.to - (phase.to-phase.from)/4
	return slices.ContainsFunc(h.Ops, func(o history.Op) bool {
		failedLate := !o.Served() && o.Call >= phase.from && o.Return >= late && o.Return != history.Never
		return o.Node < 0 && failedLate && !mayBeRejection(&o)
	})
}
