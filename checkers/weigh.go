package checkers

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// weigh adds the amount of evidence to a held result: how many recorded operations were checked and, for a
// claim about concurrency, how many overlapped. met counts the overlaps.
func weigh(in Input, r Result, met func() int) Result {
	if view.Malformed(in.History) != "" {
		return r
	}
	d, _ := Define(r.Claim)
	if d.Models != nil && r.Checked == 0 { // the claim is about operations
		r.Verdict, r.Code, r.Reason = Unknown, code.NoEvidence, "no operation was checked: "+r.Reason
		return r
	}
	if all := judgeable(in.History, d.Counts); 2*r.Checked < all {
		r.Verdict, r.Code = Unknown, code.NoEvidence
		r.Reason = fmt.Sprintf("only %s of %s relevant to the claim were checked: %s",
			textfmt.Count(r.Checked), textfmt.Plural(all, "ok operation"), r.Reason)
		return r
	}
	if d.Concurrent {
		r.Reason += fmt.Sprintf("; %s overlapped another client's", textfmt.Count(met()))
	}
	return r
}

// judgeable counts the acknowledged operations of a history that a claim is about.
func judgeable(h *history.History, counts func(*history.Op) bool) int {
	n := 0
	for i := range h.Ops {
		if o := &h.Ops[i]; counts != nil && o.Acknowledged() && counts(o) {
			n++
		}
	}
	return n
}
