package nightly

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/confidence"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// Thoroughness bounds what the fresh simulated runs may have missed, from 0 to 1 and with 95 %
// confidence. Both bounds are means over the settings and mixes that took turns.
type Thoroughness struct {
	Runs    int     `json:"runs"`           // that tested enough
	Novelty float64 `json:"novelty"`        // the chance that one more shows a new behaviour
	Rate    float64 `json:"rate,omitempty"` // of runs that break a promise; 0: no bound, since the night did not hold
}

// sentence describes the informative bounds. It returns "" if there are none.
func (t *Thoroughness) sentence() string {
	if t == nil {
		return ""
	}
	var bounds []string
	if t.Rate > 0 && confidence.Informative(t.Rate) {
		bounds = append(bounds, "breaks a promise at most "+confidence.Percent(t.Rate))
	}
	if t.Novelty > 0 && confidence.Informative(t.Novelty) {
		bounds = append(bounds, "shows new behaviour at most "+confidence.Percent(t.Novelty))
	}
	if bounds == nil {
		return ""
	}
	return fmt.Sprintf(" After %s with new seeds, another such run %s of the time (95 %% confidence).",
		textfmt.Plural(t.Runs, "simulated run"), strings.Join(bounds, " of the time, and "))
}

// survey collects the behaviours and results of the fresh runs.
type survey struct {
	runs []int
	seen confidence.Discoveries
}

func (s *survey) see(run int, out *trial.Outcome) {
	if out.Result(checkers.Tested).Verdict != checkers.Held {
		return
	}
	if s.seen == nil {
		s.seen = confidence.Discoveries{}
	}
	s.runs = append(s.runs, run)
	s.seen.Add(run, hunt.Behaviours(out)...)
}

// bounds returns nil without runs. total covers the whole nightly run.
func (s *survey) bounds(total Cell) *Thoroughness {
	if s.runs == nil {
		return nil
	}
	slices.Sort(s.runs)
	t := &Thoroughness{Runs: len(s.runs), Novelty: s.seen.Novelty(s.runs)}
	if total.Broken+total.Unknown+total.Failed == 0 {
		t.Rate = confidence.Unseen(t.Runs)
	}
	return t
}
