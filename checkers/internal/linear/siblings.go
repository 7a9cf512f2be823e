package linear

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// LinearizableWith judges whether every operation takes effect at one instant
// between its call and its return. The history is split by key and each key is
// decided by zones (see decideZones, decideChains) where they apply, and by
// a search within the budget where they do not.
func LinearizableWith(opts verdict.Options) verdict.Checker {
	return OfRegisters(func(h *history.History, b verdict.Budget) verdict.Result {
		return CheckModel(h, opts.Model, opts, b)
	})
}

// Decider decides whether a history without siblings is linearizable.
type Decider func(*history.History, verdict.Budget) verdict.Result

// OfRegisters returns a checker that converts any siblings to registers, and then calls decide.
func OfRegisters(decide Decider) verdict.Checker {
	return func(in verdict.Input, b verdict.Budget) verdict.Result {
		if view.SeveralValues(in.History) {
			return siblingsLinearizable(in, decide, b)
		}
		return decide(in.History, b)
	}
}

// siblingsLinearizable judges Linearizable. A register has one value at a time, so
// a read that sees two of them is enough to break it; where none does, it is a
// register.
func siblingsLinearizable(in verdict.Input, decide Decider, b verdict.Budget) verdict.Result {
	h := in.History
	if res, fit := view.Answer(verdict.Linearizable, h); !fit {
		return res
	}
	plain, several, first := asRegisters(h)
	if first < 0 {
		return decide(plain, b)
	}
	return verdict.Result{
		Claim: verdict.Linearizable, Verdict: verdict.Broken, Code: code.ConflictingValues, Checked: len(h.Ops), Violations: several,
		Key: h.Ops[first].Key, Ops: []int{first},
		Reason: fmt.Sprintf("%s: %s saw several values at once, but a register has only one (as did %s)", view.KeyText(h, h.Ops[first].Key), view.Describe(h, first), textfmt.Plural(several-1, "other read")),
	}
}

// asRegisters returns a history of siblings as one of registers, how many reads saw several
// values, and the first of these; -1 for none.
func asRegisters(h *history.History) (_ *history.History, several, first int) {
	plain := *h
	plain.Ops = make([]history.Op, len(h.Ops))
	first = -1
	for i := range h.Ops {
		o := h.Ops[i]
		switch o.F {
		case history.Add:
			o.F = history.Write
		case history.ReadAll:
			o.F = history.Read
			if o.Outcome != history.OK || o.Out == history.Nil {
				break
			}
			var list history.List
			if o.Out >= 0 && int64(o.Out) < int64(len(h.Lists)) {
				list = h.Lists[o.Out]
			}
			o.Out = history.Nil
			for _, v := range list {
				if o.Out != history.Nil && v != o.Out {
					if several++; first < 0 {
						first = i
					}
					break
				}
				o.Out = v
			}
		}
		plain.Ops[i] = o
	}
	return &plain, several, first
}
