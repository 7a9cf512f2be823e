package rerun

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/trial"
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

// observation is what a rerun keeps of a run.
type observation struct {
	class  Class
	others []failure.Kind
	reason string // of Undecided and Failed
}

func (s *series) observe(out *trial.Outcome, err error) (o observation) {
	if out != nil {
		for _, r := range out.Broken() {
			if !s.Failure.Matches(r) {
				o.others = append(o.others, failure.Of(r))
			}
		}
	}
	switch {
	case out != nil && s.Failure.In(out.Results):
		o.class = Recurred
	case o.others != nil:
		o.class = OtherFailure
	case err != nil:
		o.class = Failed
		o.reason, _, _ = strings.Cut(err.Error(), "\n")
	default:
		r := out.Result(s.Failure.Claim)
		if o.class = Passed; r.Verdict != checkers.Held && (r.Code != checkers.Untested || !s.testsAsMuch(out)) {
			o.class, o.reason = Undecided, r.Reason
		}
		// A node that never serves again hides the failure, and no further fault is injected.
		if j := neverReady(out.Run.Account); j != nil && neverReady(s.Stored.Account) == nil {
			o.class, o.reason = Undecided, fmt.Sprintf("the restarted node %d %s", j.Node, j.Error)
		}
	}
	return o
}

// neverReady returns the first restart after which a node did not become ready, or nil.
func neverReady(a *harness.Account) *harness.Rejoin {
	for i := 0; a != nil && i < len(a.Rejoins); i++ {
		if j := &a.Rejoins[i]; j.To == history.Never {
			return j
		}
	}
	return nil
}

// testsAsMuch reports whether a run that is too small for the claim tested still counts as a pass.
// That requires a stored run that was too small as well, as shrunk runs are. The run must then match
// it: the faults took effect, the same kinds of operation succeeded, at least half as many did, and
// the system served after the faults.
func (s *series) testsAsMuch(out *trial.Outcome) bool {
	was, is := checkers.ResultOf(s.Stored.Verdicts.Results, checkers.Tested), out.Result(checkers.Tested)
	if was.Verdict == checkers.Held || s.Stored.History == nil ||
		slices.Contains(is.Causes, verdict.IncompleteRun) || 2*is.Checked < was.Checked {
		return false
	}
	before, now := activityOf(s.Stored.History), activityOf(out.Run.History)
	for f := range before.succeeded {
		if !now.succeeded[f] {
			return false
		}
	}
	return now.recovered && tally.Tolerated(before.faults-now.faults, before.faults)
}

type activity struct {
	faults    int // that took effect
	succeeded map[history.F]bool
	recovered bool // an operation of the last phase succeeded
}

func activityOf(h *history.History) activity {
	a := activity{succeeded: map[history.F]bool{}}
	for i := range h.Faults {
		if h.Faults[i].Effect.OK {
			a.faults++
		}
	}
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Outcome == history.OK {
			a.succeeded[op.F] = true
			a.recovered = a.recovered || len(h.Phases) > 0 && op.Call >= h.Phases[len(h.Phases)-1].Start
		}
	}
	return a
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

func (c *Count) add(o observation) {
	c.Runs++
	switch o.class {
	case Recurred:
		c.Recurred++
	case OtherFailure:
		c.OtherFailure++
	case Passed:
		c.Passed++
	case Undecided:
		if c.Undecided++; c.Undecided == 1 {
			c.WhyUndecided = o.reason
		}
	case Failed:
		if c.Failed++; c.Failed == 1 {
			c.WhyFailed = o.reason
		}
	}
	for _, kind := range o.others {
		i := slices.IndexFunc(c.Others, func(x Other) bool { return x.Kind == kind })
		if i < 0 {
			i, c.Others = len(c.Others), append(c.Others, Other{Kind: kind})
		}
		c.Others[i].Runs++
	}
	c.setRate()
}

func (c *Count) setRate() {
	if c.Rate = nil; c.decided() > 0 {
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
