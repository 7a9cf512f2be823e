package weak

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// CountedWith judges whether every read of a counter lies between the sum of the
// additions that certainly came before it and the sum of those that possibly did:
// of an addition that was acknowledged before the read was called it is certain,
// of one that was called before the read had ended, and did not fail, it is
// possible. It asks nothing of two reads together, so it is what an eventually
// consistent counter that loses nothing would break for being late, and a
// linearizable one never. The counter begins at Options.Initial, or at 0. Steps may be of any size, also below 0.
//
// Source: the counter checker of Jepsen (jepsen.checker/counter). O(n log n).
func CountedWith(opts verdict.Options) verdict.Checker {
	return func(in verdict.Input, _ verdict.Budget) verdict.Result { return counted(in, opts) }
}

func counted(in verdict.Input, opts verdict.Options) verdict.Result {
	h := in.History
	res, fit := view.Answer(verdict.Counted, h)
	if !fit {
		return res
	}
	if len(h.Texts) > 0 {
		res.Code, res.Reason = code.Unsuitable, view.NotNumbers("counter", h)
		return res
	}
	least, most := history.Value(0), history.Value(0) // how far off reads were
	for _, k := range view.ByKey(h.Ops) {
		sums, why := linear.SumsOf(h, k)
		if why != "" {
			res.Verdict, res.Code, res.Reason = verdict.Unknown, code.Unsuitable, why
			return res
		}
		for i := range k.Len() {
			o := k.At(i)
			n, saw := models.CountOf(o, opts)
			if o.F != history.Read || !saw {
				continue
			}
			res.Checked++
			low, high := sums.Bounds(o)
			low, high = low+opts.CountsFrom(), high+opts.CountsFrom()
			if low <= n && n <= high {
				continue
			}
			if res.Violations == 0 {
				res.Key, res.Ops = k.Key, []int{k.Index(i)}
				res.Reason = fmt.Sprintf("%s, but the value must be between %s and %s", view.Describe(h, k.Index(i)), low, high)
			}
			res.Violations++
			least, most = max(least, low-n), max(most, n-high)
		}
	}
	switch {
	case res.Checked == 0:
		res.Code, res.Reason = code.NoEvidence, "no counter was read"
	case res.Violations > 0:
		res.Verdict, res.Code = verdict.Broken, code.WrongCount
		res.Reason = fmt.Sprintf("%s of %s broken, first on %s: %s; at most %s too low and %s too high",
			textfmt.Count(res.Violations), textfmt.Plural(res.Checked, "read"), view.KeyText(h, res.Key), res.Reason, least, most)
	default:
		res.Verdict = verdict.Held
		res.Reason = textfmt.Plural(res.Checked, "read") + ", all between the acknowledged and the attempted additions"
	}
	return res
}
