package weak

import (
	"fmt"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/eventual"
	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// CountedWith checks that every read of a counter is the sum of its initial value, all additions that
// were acknowledged before the read began, and some of the others that did not fail and were called
// before it returned. Each read is checked by itself. Additions may have any size and sign. If they have
// too many distinct sums, the verdict is unknown.
//
// Source: jepsen.checker/counter, which checks only the least and the greatest sum.
func CountedWith(opts verdict.Options) verdict.Checker {
	return func(in verdict.Input, b verdict.Budget) verdict.Result {
		var deadline time.Time
		if b.Time > 0 {
			deadline = time.Now().Add(b.Time)
		}
		return counted(in, opts, deadline)
	}
}

func counted(in verdict.Input, opts verdict.Options, deadline time.Time) verdict.Result {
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
	undecided := ""
	for _, k := range view.ByKey(h.Ops) {
		sums, why := linear.SumsOf(h, k)
		if why != "" {
			res.Verdict, res.Code, res.Reason = verdict.Unknown, code.Unsuitable, why
			return res
		}
		window, fits := eventual.NewWindow(k, opts.CountsFrom(), deadline)
		if !fits {
			undecided = sumOverflows
			continue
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
			answer := window.Has(o, n, low, high)
			if answer == eventual.Undecided {
				undecided = tooManySums
			}
			if answer != eventual.Impossible {
				continue
			}
			if res.Violations == 0 {
				res.Key, res.Ops = k.Key, []int{k.Index(i)}
				rule := "the value must be " + describeSums(n, low, high)
				res.Reason = view.Describe(h, k.Index(i)) + ", but " + rule
				if low < n && n < high {
					res.Rule = rule // reports explain only the bounds by themselves
				}
			}
			res.Violations++
			if n != history.Garbage {
				least, most = max(least, low-n), max(most, n-high)
			}
		}
	}
	switch {
	case res.Violations > 0:
		res.Verdict, res.Code = verdict.Broken, code.WrongCount
		res.Reason = fmt.Sprintf("%s of %s broken, first on %s: %s",
			textfmt.Count(res.Violations), textfmt.Plural(res.Checked, "read"), view.KeyText(h, res.Key), res.Reason)
		if least > 0 || most > 0 {
			res.Reason += fmt.Sprintf("; at most %s too low and %s too high", least, most)
		}
	case undecided != "":
		res.Code, res.Reason = code.Undecided, undecided
	case res.Checked == 0:
		res.Code, res.Reason = code.NoEvidence, "no counter was read"
	default:
		res.Verdict = verdict.Held
		res.Reason = textfmt.Plural(res.Checked, "read") + ", all between the acknowledged and the attempted additions"
	}
	return res
}

// The reasons why a counter is undecided.
const (
	sumOverflows = "the sum of the additions overflows"
	tooManySums  = "the additions have too many distinct sums; use smaller additions"
)

// describeSums states the condition that n, a wrong value of a counter, fails.
func describeSums(n, low, high history.Value) string {
	if n < low || n > high {
		return view.Range(low, high)
	}
	return fmt.Sprintf("the sum of all acknowledged additions and some pending ones, and no such sum is %s", n)
}
