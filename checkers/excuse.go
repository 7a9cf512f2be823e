package checkers

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/system"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// excuse withdraws a violation of a claim about the system if a fault may still have been active, or if the
// test environment failed. Violations in the clients' results stand in either case.
func excuse(in Input, r Result) Result {
	if r.Verdict != Broken || in.History == nil {
		return r
	}
	why := ""
	switch d, _ := Define(r.Claim); {
	case d.Models != nil:
	case r.Claim == ServesBySide:
		// The lost agent may be the one that enforced the partition.
		why = lostWorld(in, false)
	case r.Claim == NoCrash, d.watched != nil:
		why = lostWorld(in, true)
	default:
		if why = lostWorld(in, false); why == "" {
			why = notHealed(in, r)
		}
	}
	if why != "" {
		r.Verdict, r.Code, r.Detail = Unknown, code.Environment, ""
		r.Reason = fmt.Sprintf("%s; the system may not be the cause: %s", why, r.Reason)
	}
	return r
}

// lostWorld describes the first failure of the test environment, or the first fatal one if fatal is set.
func lostWorld(in Input, fatal bool) string {
	if in.Account == nil {
		return ""
	}
	for _, l := range in.Account.Losses {
		if l.Fatal || !fatal {
			return fmt.Sprintf("part of the test environment failed at %s: %s", view.Clock(l.At), l.What)
		}
	}
	return ""
}

// notHealed describes the first fault that may have caused a violation, because its healing was not verified or
// came too late.
func notHealed(in Input, r Result) string {
	h := in.History
	for i := range h.Faults {
		f := &h.Faults[i]
		reported := f.Recovery != history.Proof{} || f.Effect != history.Proof{}
		// Other tools do not verify their faults, so a missing proof means nothing there.
		verifiable := in.Account != nil || f.Effect.OK || (reported && len(h.Phases) > 0)
		if verifiable && !f.Recovery.OK {
			return fmt.Sprintf("the healing of fault %d (%s %s) was not verified: %s",
				f.ID, f.Kind, f.Detail, view.Evidence(f.Recovery))
		}
		if in.Account == nil && activeDuring(in, f, r, reported) {
			return fmt.Sprintf("fault %d (%s) had not been healed", f.ID, f.Kind)
		}
	}
	return ""
}

// activeDuring reports whether a fault of an imported history was active during a violation that it can explain.
func activeDuring(in Input, f *history.Fault, r Result, reported bool) bool {
	overlaps := func(op int) bool {
		o := &in.History.Ops[op]
		return f.Start <= o.Return && o.Call <= f.End
	}
	active := slices.ContainsFunc(r.Ops, overlaps) || (len(r.Ops) == 0 && f.End == history.Never)

	switch {
	case r.Claim == Recovers: // Its checker has excluded the times of all faults.
		return false
	case r.Claim != Converges && r.Claim != ConvergesWhenRead: // Other claims also apply during faults.
		return active && reported && !f.Recovery.OK
	case f.Kind == "clock": // A wrong clock does not keep replicas from exchanging their data.
		return false
	case system.UsesFinalReads(in):
		return active
	}
	return f.End == history.Never // The replicas were read after the history had ended.
}
