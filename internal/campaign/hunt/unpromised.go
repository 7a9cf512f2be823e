package hunt

import (
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// notePromises records which of the checked claims were not promised under the run's faults.
func (o *observation) notePromises(w *planner.Space, run *experiment.Run) {
	o.unpromised = map[checkers.Claim]string{}
	for _, r := range o.Answers {
		if x := run.Deployed().Expect(r.Claim); !x.Holds && w.Doubts(r.Claim) {
			o.unpromised[r.Claim] = x.Reason
		}
	}
	if broken := o.broken(); broken != nil {
		promised := xslices.Without(broken, slices.Collect(maps.Keys(o.unpromised))...)
		o.failure.Expected = promised == nil
	}
}

// onlyExpected reports whether there are failures, and all of them are expected breaks.
func (t *Tally) onlyExpected() bool {
	return len(t.Failures) > 0 && !slices.ContainsFunc(t.Failures, func(f Failure) bool { return !f.Expected })
}

// unpromisedText returns a sentence for each claim that was checked without being promised.
func (t *Tally) unpromisedText() (sentences []string) {
	for _, c := range t.claims() {
		a := t.Claims[c]
		if a.Unpromised == 0 {
			continue
		}
		text := fmt.Sprintf("%s is not promised", c)
		if a.Broken == 0 && !slices.ContainsFunc(t.Failures, func(f Failure) bool { return f.Claim == c }) {
			text = fmt.Sprintf("%s held, but is not promised", c)
		}
		if decided := a.Held + a.Broken; a.Unpromised < decided {
			text += fmt.Sprintf(" in %s of %s", textfmt.Count(a.Unpromised), textfmt.Plural(decided, "run"))
		}
		if a.Because != "" {
			text += ": " + a.Because
		}
		sentences = append(sentences, text+".")
	}
	return sentences
}
