package hunt

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/hunt/internal/view"
)

// Uncounted is the runs that did not count for one cause. A run with several causes is counted for
// its main one.
type Uncounted struct {
	Cause checkers.Cause `json:"cause"`
	Runs  int            `json:"runs"`
	// Number and Reason are those of the first such run.
	Number int    `json:"number"`
	Reason string `json:"reason"`
}

// The causes in addition to those of the claim tested.
const (
	runFailed    checkers.Cause = "the run itself failed"
	endedEarly   checkers.Cause = "the run ended early"
	unclassified checkers.Cause = "too little was tested"
)

// uncounted returns why a run did not count.
func (o *observation) uncounted() Uncounted {
	if f := o.failure; f != nil && f.Claim == "" {
		return Uncounted{Cause: runFailed, Runs: 1, Number: o.Number, Reason: f.Reason}
	}
	return Uncounted{Cause: cmp.Or(o.cause, unclassified), Runs: 1, Number: o.Number, Reason: o.idle}
}

// addUncounted adds later runs, and keeps the most frequent cause first.
func (t *Tally) addUncounted(later []Uncounted) {
	for _, u := range later {
		first := Uncounted{Cause: u.Cause, Number: u.Number, Reason: u.Reason}
		sum := xslices.FindOrAppend(&t.Uncounted, first, func(v Uncounted) bool { return v.Cause == u.Cause })
		sum.Runs += u.Runs
	}
	slices.SortFunc(t.Uncounted, func(a, b Uncounted) int { return cmp.Or(cmp.Compare(b.Runs, a.Runs), cmp.Compare(a.Number, b.Number)) })
}

func (t *Tally) uncountedList() view.List {
	list := view.List{Title: textfmt.Plural(t.Runs-t.Tested, "run") + " did not count"}
	for _, u := range t.Uncounted {
		list.Items = append(list.Items, fmt.Sprintf("%s: %s (first in run %s: %s)",
			textfmt.Count(u.Runs), u.Cause, textfmt.Count(u.Number+1), u.Reason))
	}
	return list
}
