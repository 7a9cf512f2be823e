package nightly

import (
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ingredient"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
)

// Runs in real time are too slow to find out what a failure needs, so its acceptance has to state that. A control run
// then repeats a failing run without one such ingredient. If it fails too, the failure may be another bug.

// missingControls returns the ingredients that an acceptance of a failure in real time names, and that no control run
// has confirmed.
func (n *night) missingControls(f *Failure, g *group) (needs []string) {
	if g.members[0].repeatable() || campaign.SelfEvident(g.symptoms[0]) {
		return nil
	}
	entries, _ := n.accepted.Accepting(n.candidate(f, g), n.cfg.Date)
	for _, a := range entries {
		for _, need := range a.Needs {
			confirms := func(s *sighting) bool { return slices.Contains(s.profile.Needs, need) }
			if !slices.ContainsFunc(g.members, confirms) {
				needs = xslices.AppendNew(needs, need)
			}
		}
	}
	return needs
}

// controlTime estimates how long the missing control runs take.
func (n *night) controlTime() (sum time.Duration) {
	for i, g := range n.current {
		runs := len(n.missingControls(&n.summary.Failures[i], g))
		sum += time.Duration(runs) * g.members[0].took
	}
	return sum
}

// runControls makes the missing control runs, and records their results in the profiles of the sightings.
func (n *night) runControls(ctx context.Context) {
	ctx, cancel := n.withDeadline(ctx, n.start.Add(n.cfg.Budget))
	defer cancel()
	n.regroup()

	var failed []planner.Result
	for i, g := range n.current {
		s := g.members[0]
		for _, need := range n.missingControls(&n.summary.Failures[i], g) {
			control, ok := ingredient.Without(s.spec, need)
			if !ok {
				continue
			}

			n.progress("repeating %s without %s", n.summary.Failures[i].Name, need)
			r := n.executePlanned(ctx, planner.Run{Spec: control})
			s.noteControl(need, r.Verdict(s.symptom.Claim))
			if r.Status() == tally.Broken {
				failed = append(failed, r)
			} else {
				r.Discard()
			}
		}
	}

	// Entering a violation changes the groups, so it has to follow the loop.
	for i := range failed {
		n.enter(ctx, &failed[i], nil)
	}
}

// noteControl records the verdict of a run without an ingredient.
func (s *sighting) noteControl(need string, verdict checkers.Verdict) {
	switch verdict {
	case checkers.Held:
		s.profile.Needs = append(s.profile.Needs, need)
	case checkers.Broken:
		s.profile.Maybe = xslices.Without(s.profile.Maybe, need)
	}
}
