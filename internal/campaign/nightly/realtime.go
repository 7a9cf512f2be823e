package nightly

import (
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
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

func (n *night) omitRealHunts() {
	n.ledger.Omit("hunts %s, which need --for %.0fm", experiment.Where(n.realTime()), n.realHuntBudget().Minutes())
}

// huntInRealTime hunts in as many settings as the time allows.
func (n *night) huntInRealTime(ctx context.Context, until time.Time) error {
	world := n.realTime()
	if n.summary.runs(world) == 0 { // The stage before has reported why.
		return nil
	}
	settings, others := n.byLinearizability()
	if settings == nil {
		settings = others
	} else if others != nil {
		n.ledger.Omit("hunts %s: %s not promise linearizability",
			experiment.Where(world), textfmt.Counted(len(others), "setting that does", "settings that do"))
	}
	hunted, skipped := takeTurns(settings, int(n.left(until)/shortestRealHunt), n.cfg.Date)
	if len(skipped) > 0 {
		n.ledger.Omit("hunts %s, for lack of time: %s", experiment.Where(world), textfmt.List(skipped))
	}
	if len(hunted) == 0 {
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

func (n *night) realTimeSpec(setting string, i int) experiment.Spec {
	if n.realTimeBase.Subject == nil {
		n.realTimeBase = experiment.Default(n.cfg.Subject, n.realTime())
	}
	s := n.cfg.withWaits(n.realTimeBase)
	s.SetDuration(n.cfg.DockerDuration)
	n.cfg.choose(&s, setting)
	s.Nemesis, s.Seed = n.cfg.DockerNemesis, n.seed(realTimeSeeds+i)
	pinned := n.cfg.override(&s)
	campaign.LightenLoad(&s, pinned)
	s.Adjust(experiment.DefaultNodes | experiment.DropFaults | experiment.AddNodes)
	return s
}

// measureRates counts a run for the failures that its cell had before. A later nightly run needs their
// rates to show that they are fixed.
func (n *night) measureRates(stage *Stage, r *executed) {
	for _, s := range n.sightings {
		switch f := &s.example; {
		case f.Stage != stage.Name || f.Cell != r.scope.label():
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
		s := n.realTimeSpec(name, 0)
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
