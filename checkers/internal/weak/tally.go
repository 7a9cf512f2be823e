package weak

import (
	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// tally is what a checker found on one key, or in one session.
type tally struct {
	checked, violations int
	key                 int32
	code                code.Code
	proof               []int
	why                 string
}

// add counts a violation; the first one is kept in full.
func (t *tally) add(key int32, tell func() (code.Code, []int, string)) {
	t.violations++
	if t.violations == 1 {
		t.key = key
		t.code, t.proof, t.why = tell()
	}
}

// together sums tallies into a result. what is what was counted ("read"), held
// the reason if all is well, and none the reason if nothing could be judged.
func together(h *history.History, claim verdict.Claim, all []tally, what, held, none string) verdict.Result {
	res := verdict.Result{Claim: claim, Key: -1}
	first := -1
	for i := range all {
		res.Checked += all[i].checked
		res.Violations += all[i].violations
		if first < 0 && all[i].violations > 0 {
			first = i
		}
	}
	if res.Checked > 0 {
		res.Rate = verdict.RateOf(res.Violations, res.Checked, what)
	}
	switch {
	case res.Violations > 0:
		t := &all[first]
		res.Verdict, res.Key, res.Ops = verdict.Broken, t.key, t.proof
		res.Code, res.Reason = t.code, res.Rate.String()
		if t.key >= 0 {
			res.Reason += ", first on " + view.KeyText(h, t.key)
		}
		res.Reason += ": " + t.why
	case res.Checked == 0:
		res.Code, res.Reason = code.NoEvidence, none
	default:
		res.Verdict = verdict.Held
		res.Reason = textfmt.Plural(res.Checked, what) + ", " + held
	}
	return res
}
