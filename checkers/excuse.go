package checkers

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// excuse takes back an accusation that the system may not deserve: that it does not
// serve, agree or live, where a fault was perhaps still in force, or the world around
// it was lost. What clients were answered stands whatever happened to the world.
func excuse(in Input, r Result) Result {
	if r.Verdict != Broken || in.History == nil {
		return r
	}
	why := ""
	switch d, _ := Define(r.Claim); {
	case d.Models != nil:
	case r.Claim == ServesBySide:
		// Any agent may be the one that kept the sides apart.
		why = lostWorld(in, false)
	case r.Claim == NoCrash, d.watched != nil:
		why = lostWorld(in, true)
	default:
		if why = lostWorld(in, false); why == "" {
			why = notHealed(in)
		}
	}
	if why != "" {
		r.Verdict, r.Code, r.Detail = Unknown, code.Environment, ""
		r.Reason = fmt.Sprintf("%s; the system may not be the cause: %s", why, r.Reason)
	}
	return r
}

// lostWorld tells the first part of the world that was lost, or the first without
// which there is none.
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

// notHealed tells the first fault that was not seen to be healed. Other tools prove
// nothing of their faults, so nothing follows from that.
func notHealed(in Input) string {
	for i := range in.History.Faults {
		f := &in.History.Faults[i]
		if none := (history.Proof{}); !f.Recovery.OK && (in.Account != nil || f.Recovery != none || f.Effect != none) {
			return fmt.Sprintf("the healing of fault %d (%s %s) was not verified: %s", f.ID, f.Kind, f.Detail, view.Evidence(f.Recovery))
		}
	}
	return ""
}
