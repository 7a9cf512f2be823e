package planner

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// addTracks adds one pattern of each track, and lengthens the run for its repetitions. Starting and checking a cluster
// costs about as much as a repetition, and many bugs need the state that earlier ones have left.
func (c *chooser) addTracks() error {
	e := c.run.Entry
	slowdown, repetitions := c.stretch()
	period := c.run.Spec.During / time.Duration(repetitions)

	chosen := make([]catalogue.Pattern, len(e.Tracks))
	for repetition := range repetitions {
		for i, track := range e.Tracks {
			p, err := c.pick(i, track)
			if err != nil {
				return err
			}

			// In a composition, a pattern with fixed times may give way to another such pattern.
			if repetition == 0 || (e.Composed && chosen[i].Timed() && p.Timed()) {
				chosen[i] = p
			}
			if repetition > 0 && !chosen[i].Timed() {
				continue
			}

			err = c.addPattern(retimed(chosen[i], time.Duration(repetition)*period/slowdown, slowdown))
			if err != nil && track.Essential && repetition == 0 {
				return err
			}
		}
	}

	if len(c.faults) == 0 {
		return errors.New("none of its faults is available")
	}
	if c.general && !e.Composed {
		c.essential = []string{ledger.FaultName(c.faults[0])}
	}
	return nil
}

// pick returns an available pattern of the i-th track. Those of a scenario's first row take turns.
func (c *chooser) pick(i int, track catalogue.Track) (catalogue.Pattern, error) {
	e := c.run.Entry
	available := slices.DeleteFunc(slices.Clone(track.Patterns), func(p catalogue.Pattern) bool {
		_, _, ok := c.permit(p...)
		return !ok
	})

	switch {
	case len(available) == 0 && e.Own:
		return nil, fmt.Errorf("the fault %s is not available; add none to its row to make it optional",
			nemesis.List(track.Patterns[0]))
	case len(available) == 0 && track.Essential:
		return nil, errNoFirstFault
	case len(available) == 0:
		return nil, nil
	case c.rng == nil, i == 0 && !e.Composed:
		return available[c.turn%len(available)], nil
	}
	return pick(c.rng, available), nil
}

// addPattern adds the faults of an available pattern, unless they clash with the earlier ones.
func (c *chooser) addPattern(p catalogue.Pattern) error {
	faults, origins, _ := c.permit(p...)
	faults = c.complete(faults)
	if e := c.run.Entry; e.Composed && !e.Own && c.space.staysSurvivable {
		faults = limited(faults, survivable)
	}

	// One fault of the user may stand for several of the scenario.
	faults = xslices.Without(faults, c.faults...)
	return c.add(faults, origins)
}

// mostSlowdown bounds the factor by which a scenario is stretched, because idle servers cost CPU time too.
const mostSlowdown = 16

// stretch lengthens a run for its repetitions, and by the factor by which the store's failover exceeds the one that the
// scenario assumes. It divides the rate by that factor, except in bursts. Times that the user has given stay.
func (c *chooser) stretch() (slowdown time.Duration, repetitions int) {
	e, s := c.run.Entry, &c.run.Spec
	if !c.general || c.pins("duration") || c.space.pool.timed() {
		return 1, 1
	}

	slowdown = 1
	if e.Failover > 0 && s.Nodes > 1 && !c.world().StateMachines {
		measured := c.know(elections).failover
		slowdown = min(max(1, (measured+e.Failover-1)/e.Failover), mostSlowdown)
	}
	s.SetDuration(s.Duration() * slowdown * time.Duration(e.Repeat))
	if !c.pins("rate") {
		s.Rate /= float64(slowdown)
		s.Burst = min(s.Burst*int(slowdown), experiment.MaxBurst)
	}
	return slowdown, e.Repeat
}

// retimed returns a pattern whose fixed times are later, and whose times and periods are then multiplied.
func retimed(p catalogue.Pattern, delay, factor time.Duration) catalogue.Pattern {
	p = slices.Clone(p)
	for i := range p {
		when := &p[i].When
		when.Every *= factor
		if when.To > catalogue.WholePhase {
			when.From = (when.From + delay) * factor
			when.To = (when.To + delay) * factor
		}
	}
	return p
}

// complete replaces what a scenario leaves open in its faults: the end of the fault phase, files and actions.
func (c *chooser) complete(faults []nemesis.Spec) (completed []nemesis.Spec) {
	for _, f := range faults {
		if f.When == (nemesis.Timing{To: catalogue.WholePhase}) {
			f.When.To = c.run.Spec.During
		}
		if !c.general || !c.world().Compiled {
			completed = append(completed, f)
			continue
		}

		if f.Has(catalogue.AllFiles) {
			f.Options = strings.Replace(f.Options, catalogue.AllFiles, "files="+c.fileClass(), 1)
		}
		completed = append(completed, c.nameActions(f)...)
	}
	return completed
}

func (c *chooser) fileClass() string {
	classes := c.know(files).fileClasses
	if len(classes) == 0 {
		return "*"
	}
	return classes[c.turn%len(classes)]
}

// nameActions replaces a periodic action without a name by named ones, each on its own timeline. Most runs have all
// actions. The others have one, because actions run one at a time and a race needs many repetitions.
func (c *chooser) nameActions(f nemesis.Spec) (named []nemesis.Spec) {
	names := c.space.pool.actions()
	if f.Kind != harness.ActionKind || f.Variant != "" || f.When.Every == 0 || f.Has("same") || names == nil {
		return []nemesis.Spec{f}
	}

	chosen := c.rng.Perm(len(names))
	if c.rng.IntN(6) == 0 {
		chosen = chosen[:1]
	}
	for _, i := range chosen {
		f.Variant = names[i]
		named = append(named, f)
	}
	return named
}
