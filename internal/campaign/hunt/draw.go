package hunt

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

func pick[T any](rng *rand.Rand, of []T) T { return of[rng.IntN(len(of))] }

// attempts bounds the draws for one run.
const attempts = 200

// next returns a valid run that follows the lead. If a targeted run is invalid, next clears the lead's parent and
// exposure, and draws an independent run.
func (w *swarm) next(rng *rand.Rand, seed uint64, l *lead) (s experiment.Spec, err error) {
	if l.aimed != nil {
		s = l.aimed.Spec.WithWaits()
		_, err = w.fit(&s)
		return s, err
	}
	// The most frequent error is the obstacle; the others come from single unlucky draws.
	var obstacle error
	errorCounts := map[string]int{}
	for attempt := range attempts {
		if attempt%10 == 9 { // the faults whose turn it is do not fit
			l.first, l.due = nemesis.Spec{}, l.due[:max(0, len(l.due)-1)]
		}
		switch {
		case l.parent == nil && len(l.due) > 0:
			s, err = w.random(rng, seed, w.faults.entries(rng, l.due)), nil
		case l.parent == nil:
			s, l.drew, err = w.draw(rng, seed, l.scenario.startingWith(l.first), l.turn)
			l.turn = nil // further attempts are random
		default:
			s, err = w.target(*l)
		}
		if err == nil && w.freezes && s.Schedule == nil { // targeted runs already have a schedule
			err = w.freezeFaults(&s, s.Claims...)
		}
		var run *experiment.Run
		if err == nil {
			run, err = w.fit(&s)
		}
		if err == nil && l.serves != nil && len(l.due) > 0 && !w.counts(run, l.serves[0].claim) {
			continue
		}
		if err == nil {
			if slices.ContainsFunc(run.Claims(), func(c checkers.Claim) bool { return w.counts(run, c) }) {
				s = run.Spec()
				s.Schedule = run.Schedule()
				return s, nil
			}
			err = fmt.Errorf("nothing promises %s", checkers.ListClaims(run.Claims()))
		}
		if errorCounts[err.Error()]++; obstacle == nil || errorCounts[err.Error()] > errorCounts[obstacle.Error()] {
			obstacle = err
		}
		l.parent, l.exposure = nil, nil
	}
	return s, fmt.Errorf("no valid run can be generated: %w", obstacle)
}

// pickScenario draws the scenario of a run, or nil. A third of the runs have none, and more if few
// scenarios apply, so that no scenario dominates.
func (w *swarm) pickScenario(rng *rand.Rand) *fittedScenario {
	if rng.IntN(3) == 0 {
		return nil
	}
	if i := rng.IntN(max(len(w.scenarios), 5)); i < len(w.scenarios) {
		return &w.scenarios[i]
	}
	return nil
}

// draw returns a run of the given scenario. Without one it chooses a scenario or none, and returns that too.
func (w *swarm) draw(
	rng *rand.Rand, seed uint64, f *fittedScenario, t *turn,
) (experiment.Spec, *fittedScenario, error) {
	if f == nil {
		f = w.pickScenario(rng)
	}
	if f == nil {
		return w.random(rng, seed, w.faults.draw(rng)), nil, nil
	}
	s := w.base
	s.Seed = seed
	err := w.drawScenario(rng, &s, f, t)
	return s, f, err
}

// random returns a run with the given faults and random parameters.
func (w *swarm) random(rng *rand.Rand, seed uint64, faults []nemesis.Spec) experiment.Spec {
	s := w.base
	s.Seed, s.Nemesis = seed, w.faultList(faults)
	vary(rng, &s, w.free...)
	return s
}

// faultList returns the fault list of a random run.
func (w *swarm) faultList(faults []nemesis.Spec) string {
	if len(faults) > 0 && w.survivable {
		return nemesis.List(faults) + ",survivable"
	}
	return nemesis.List(faults)
}

// drawScenario gives a run the faults and the load of a scenario. Without a turn, it chooses them at random.
func (w *swarm) drawScenario(rng *rand.Rand, s *experiment.Spec, f *fittedScenario, t *turn) error {
	var c combination
	var list []nemesis.Spec
	var patterns []catalogue.Pattern
	for _, row := range f.faults {
		addChoice(&c, row, func(entry nemesis.Spec) { list = append(list, entry) })
	}
	for _, track := range f.tracks {
		addChoice(&c, track, func(p catalogue.Pattern) { patterns = append(patterns, p) })
	}
	w.addLoad(&c, s, f)
	if t == nil {
		c.atRandom(rng)
		t = &turn{overall: rng.Int()}
	} else {
		c.inTurn(*t)
	}
	switch {
	case f.stepped:
		s.Nemesis = nemesis.List(w.complete(rng, s, w.stepFaults(s, f, list), t.overall))
	case f.Steps != nil:
		s.Nemesis = nemesis.List(distinct(slices.DeleteFunc(list, isNone)))
	case f.tracks == nil:
		list = slices.DeleteFunc(list, isNone)
		slowdown, repetitions := w.extent(s, f)
		stretch(s, list, slowdown, !w.fixedRate)
		list = catalogue.Repeat(s, list, repetitions)
		s.Nemesis = nemesis.List(w.complete(rng, s, list, t.overall))
	default:
		composer := *w
		composer.survivable = w.survivable && !f.own
		list = composer.compose(rng, s, f, patterns, t.overall)
		s.Nemesis = composer.faultList(list)
	}
	switch {
	case len(list) == 0:
		return errors.New("none of its patterns can be scheduled")
	case f.Frozen && !w.freezes:
		return w.freezeScenario(s)
	}
	return nil
}

// complete replaces what a scenario leaves open in its faults: actions, files and the end of the fault phase.
func (w *swarm) complete(rng *rand.Rand, s *experiment.Spec, list []nemesis.Spec, turn int) []nemesis.Spec {
	if w.costly {
		list = w.faults.nameActions(rng, list)
	}
	for i := range list {
		e := &list[i]
		if e.When == (nemesis.Timing{To: catalogue.WholePhase}) {
			e.When.To = s.During
		}
		if e.Has(catalogue.AllFiles) {
			if classes := w.survey.fileClasses(); classes != nil {
				e.Options = strings.Replace(e.Options, catalogue.AllFiles, "files="+classes[turn%len(classes)], 1)
			}
		}
	}
	return list
}

// freezeScenario keeps the faults of a run in place for long enough to decide progresses.
func (w *swarm) freezeScenario(s *experiment.Spec) error {
	if w.impliesProgress() {
		if x, err := s.Expect(checkers.Recovers); err != nil || !x.Holds {
			return cmp.Or(err, errors.New("recovers is not promised under its faults"))
		}
		s.Claims = append(s.Claimed(), checkers.Progresses)
	}
	w.boundStalls(s)
	if err := w.freezeFaults(s, checkers.Progresses); err != nil {
		return err
	}
	if !slices.Contains(s.Claimed(), checkers.Progresses) {
		return errors.New("progresses is not promised under its faults")
	}
	return nil
}
