package nightly

import (
	"fmt"
	"math"
	"time"

	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// budgetFor estimates the budget for the planned runs, or for only those that a verdict needs.
func (n *night) budgetFor(onlyNeeded bool) (budget time.Duration) {
	for _, world := range n.cfg.Worlds {
		runs := 0
		for s, c := range n.ledger.Counts {
			if s.World == world && s.Topic == ledger.Runs && c.Needed {
				runs++
			}
		}
		if !onlyNeeded {
			runs += len(n.cfg.Settings) * len(catalogue.FirstRound(world))
		}
		perRun := n.pace()
		if !experiment.Simulated(world) {
			perRun = 2*n.cfg.DockerDuration + n.overhead[world]
		}
		if measured := n.paceIn(world); measured > 0 && !onlyNeeded { // It includes the gain of overlapping.
			perRun = measured
		}

		// A simulator is sure of a quarter of the budget, and the planned runs in real time of half; see [night.runStages].
		parts := 4
		if !experiment.Simulated(world) && !onlyNeeded {
			parts = 2
		}
		budget = max(budget, perRun*time.Duration(parts*runs))
	}
	return budget
}

// budgetToExamine estimates the budget whose reserve lets the triage examine a failure; see [night.searchEnd].
func (n *night) budgetToExamine(g *group) time.Duration {
	return 12 * xslices.Max(g.members, (*sighting).examinationTime)
}

// roundBudget rounds an estimate up to whole minutes. It is at least twice the budget that was too small.
func (n *night) roundBudget(estimate time.Duration) time.Duration {
	return (max(estimate, 2*n.cfg.Budget) + time.Minute - 1).Truncate(time.Minute)
}

func (n *night) raiseFor(estimate time.Duration) string { return raiseTo(n.roundBudget(estimate)) }

func raiseTo(budget time.Duration) string {
	if budget > 3*time.Hour {
		return fmt.Sprintf("raise --for to about %.0fh", math.Ceil(budget.Hours()))
	}
	return fmt.Sprintf("raise --for to about %.0fm", budget.Minutes())
}
