package nightly

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results/rundir"
)

// shortestRealHunt is the least time that the hunt of a setting gets in real time.
const shortestRealHunt = 3 * time.Minute

// realHuntBudget returns the least budget whose share for hunts in real time is long enough for one.
func (n *night) realHuntBudget() time.Duration {
	if n.simulated() == "" {
		return 2 * shortestRealHunt
	}
	return 8 * shortestRealHunt
}

// huntInRealTime hunts in as many settings as the time allows.
func (n *night) huntInRealTime(ctx context.Context, until time.Time) error {
	world := n.realTime()
	settings, others := n.byLinearizability()
	if settings == nil {
		settings, others = others, nil
	}
	if least := n.realHuntBudget(); n.cfg.Budget < least {
		n.expect(world, huntPart, n.cfg.Settings, fmt.Sprintf("they need --for %.0fm", least.Minutes()))
		return nil
	}
	n.expect(world, huntPart, settings, "")
	n.expect(world, huntPart, others, "other settings promise linearizability")
	hunted, _ := takeTurns(settings, int(n.left(until)/shortestRealHunt), n.cfg.Date)
	if len(hunted) == 0 || n.summary.runs(world) == 0 { // The stage before has reported why it had no run.
		return nil
	}
	return n.huntIn(ctx, huntStage+"-"+world, world, hunted, until)
}

// takeTurns chooses at most count settings, and the following ones on the next date.
func takeTurns(settings []string, count int, date string) (chosen, others []string) {
	count = min(count, len(settings))
	day, _ := time.Parse(time.DateOnly, date) // It was validated.
	first := day.YearDay() * count % len(settings)
	settings = slices.Concat(settings[first:], settings[:first])
	return settings[:count], settings[count:]
}

func (n *night) realTimeSpec(setting string) experiment.Spec {
	s := n.realTimeBase
	s.SetDuration(n.cfg.DockerDuration)
	n.cfg.choose(&s, setting)
	s.Nemesis = n.cfg.DockerNemesis
	pinned := n.cfg.override(&s)
	campaign.LightenLoad(&s, pinned)
	s.Adjust(experiment.DefaultNodes | experiment.DropFaults | experiment.AddNodes)
	return s
}

// measureRates counts a run for the failures that its cell had before. A later nightly run needs their
// rates to show that they are fixed.
func (n *night) measureRates(r *planner.Result) {
	for _, s := range n.sightings {
		switch f := &s.example; {
		case f.Stage != r.Cell.Group || f.Cell != r.Cell.Name:
		case f.Test.Recurrence == nil: // The run that found it would inflate the rate.
			f.Test.Recurrence = &rundir.Recurrence{Activity: r.Activity}
		case r.Has(s.symptom):
			f.Test.Recurrence.Failed++
			f.Test.Recurrence.Runs++
		default:
			f.Test.Recurrence.Runs++
		}
	}
}

// byLinearizability separates the settings that promise linearizability under the real-time faults from the others.
func (n *night) byLinearizability() (linearizable, others []string) {
	for _, name := range n.cfg.Settings {
		s := n.realTimeSpec(name)
		if x, err := s.Expect(checkers.Linearizable); err == nil && x.Holds {
			linearizable = append(linearizable, name)
		} else {
			others = append(others, name)
		}
	}
	return linearizable, others
}

// realTimeOrder returns all settings in the order of their first runs. Among equally neglected ones, the linearizable
// ones come first, because they have the most to break. The others begin with a different one on each date.
func (n *night) realTimeOrder() []string {
	all, others := n.byLinearizability()
	if others != nil {
		first, rest := takeTurns(others, 1, n.cfg.Date)
		all = slices.Concat(all, first, rest)
	}
	return n.neglectedFirst(n.realTime(), all)
}
