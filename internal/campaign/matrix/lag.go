package matrix

import (
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// lagRun returns the run that measures how far a node of a row falls behind, and how soon it catches up. The load of
// the other cost runs does not suit that: it keeps writing all of its keys, which repairs them.
func (c *Config) lagRun(r *row, price *experiment.Spec) (p priceRun, ok bool) {
	s := r.spec
	if s.Nodes < 2 || !s.CanJudge(checkers.BoundedStaleness) {
		return p, false
	}

	s.Nemesis = ""
	s.Claims = price.Claims
	s.Checker = price.Checker
	s.Budget = price.Budget
	s.SetLateReads(true)

	p.situation = situation{kind: lagging, name: "one node lagging", lost: []int{s.Nodes - 1}}
	s.Schedule = []harness.Episode{{For: s.During, Fault: p.fault(s.Nodes)}}
	p.spec = s
	listed := p.listed()
	return p, !listed.Unfit()
}

// measureLag leaves the figures out if the partition had no effect.
func (p *priceRun) measureLag(out *trial.Outcome) {
	h := out.Run.History
	if p.idle || len(h.Faults) != 1 || !h.Faults[0].Effect.OK {
		return
	}

	p.lag = results.Lag{Partition: p.spec.During, Agreement: out.Agreement()}
	claims := []checkers.Claim{checkers.BoundedStaleness}
	r := checkers.Check(checkers.Input{History: h}, claims, checkers.Budget{}, p.spec.Judging())[0]
	if len(r.Figures) == 0 { // Only registers have figures of staleness.
		return
	}

	p.lag.Staleness = new(time.Duration)
	for _, f := range r.Figures {
		if f.Name == verdict.OutOfDateFor {
			*p.lag.Staleness = time.Duration(f.Max * float64(time.Millisecond))
		}
	}
}
