package rerun

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/failure"
)

// Class is what one run says about the failure.
type Class string

// The classes of runs.
const (
	Recurred     Class = "recurred"
	OtherFailure Class = "other-failure" // it has only different failures
	Passed       Class = "passed"
	Undecided    Class = "undecided" // it tested too little, or left the claim unknown
	Failed       Class = "failed"    // it could not be carried out
)

func classOf(run ledger.Run, kind failure.Kind) Class {
	switch status := run.Status(); {
	case run.Has(kind):
		return Recurred
	case status == tally.Broken:
		return OtherFailure
	case status == tally.Failed:
		return Failed
	case status == tally.Held:
		return Passed
	}
	return Undecided
}

// otherFailures returns the violations of a run that are not of a kind.
func otherFailures(run ledger.Run, kind failure.Kind) (others []failure.Kind) {
	for _, f := range run.Findings {
		if f.Claim != "" && !kind.Covers(f.Kind) {
			others = append(others, f.Kind)
		}
	}
	return others
}

// Count counts the runs with consecutive seeds by class.
type Count struct {
	Runs         int `json:"runs"`
	Recurred     int `json:"recurred"`
	OtherFailure int `json:"other_failure"`
	Passed       int `json:"passed"`
	Undecided    int `json:"undecided"`
	Failed       int `json:"failed"`
	// Rate is the share of the decided runs in which the failure recurred. It is nil if there are none.
	Rate *checkers.Rate `json:"rate,omitempty"`
	// Others counts the different failures, also those of runs in which the failure recurred.
	Others []Other `json:"others,omitempty"`
	// WhyUndecided and WhyFailed are the reasons of the first such runs.
	WhyUndecided string `json:"why_undecided,omitempty"`
	WhyFailed    string `json:"why_failed,omitempty"`
}

// Other is a different failure, and the number of runs that have it.
type Other struct {
	failure.Kind
	Runs int `json:"runs"`
}

func (c *Count) decided() int { return c.Recurred + c.OtherFailure + c.Passed }

func (c *Count) add(run ledger.Run, sought failure.Kind) {
	c.Runs++
	switch classOf(run, sought) {
	case Recurred:
		c.Recurred++
	case OtherFailure:
		c.OtherFailure++
	case Passed:
		c.Passed++
	case Undecided:
		c.Undecided++
		c.WhyUndecided = cmp.Or(c.WhyUndecided, run.Reason())
	case Failed:
		c.Failed++
		c.WhyFailed = cmp.Or(c.WhyFailed, run.Reason())
	}
	for _, kind := range otherFailures(run, sought) {
		other := xslices.FindOrAppend(&c.Others, Other{Kind: kind}, func(x Other) bool { return x.Covers(kind) })
		other.Runs++
	}
	c.setRate()
}

func (c *Count) setRate() {
	c.Rate = nil
	if c.decided() > 0 {
		c.Rate = verdict.RateOf(c.Recurred, c.decided(), "run")
	}
}

// mostRuns bounds every number of a count.
const mostRuns = 1_000_000

// consistent reports whether a stored count can have come from runs.
func (c *Count) consistent() bool {
	parts := []int{c.Recurred, c.OtherFailure, c.Passed, c.Undecided, c.Failed}
	return slices.Min(parts) >= 0 && slices.Max(parts) <= mostRuns && c.Runs == c.decided()+c.Undecided+c.Failed
}

// clone returns a copy, or an empty count for nil.
func (c *Count) clone() *Count {
	if c == nil {
		return &Count{}
	}
	copied := *c
	copied.Others = slices.Clone(c.Others)
	return &copied
}
