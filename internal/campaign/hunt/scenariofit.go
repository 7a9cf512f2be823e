package hunt

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/nemesis"
)

// asInBase are the parameters that keep the base's value unless a scenario sets them: its faults are
// timed for that length and that pace.
var asInBase = []string{"duration", "rate", "faster", "freeze", "quiet-checks", "large-values"}

// A fittedScenario is a scenario, as far as the subject, the world and the user allow it.
type fittedScenario struct {
	*scenario
	faults [][]nemesis.Spec      // the zero Spec is none
	tracks [][]catalogue.Pattern // instead of faults
	load   []choice
	// stepped means that the faults are those of its steps.
	stepped bool
}

// startingWith returns the scenario with one entry in its first row, or f itself for the zero Spec.
func (f *fittedScenario) startingWith(first nemesis.Spec) *fittedScenario {
	if first == (nemesis.Spec{}) {
		return f
	}
	narrowed := *f
	narrowed.faults = append([][]nemesis.Spec{{first}}, f.faults[1:]...)
	return &narrowed
}

// firstFault returns the entry of the first row for a turn, or the zero Spec if the scenario has tracks.
func (f *fittedScenario) firstFault(turn int) nemesis.Spec {
	if f.tracks != nil {
		return nemesis.Spec{}
	}
	return f.faults[0][turn%len(f.faults[0])]
}

// mainFaults returns the faults that the scenario is about: those of its first row, or of all tracks.
func (f *fittedScenario) mainFaults() []nemesis.Spec {
	if f.tracks != nil {
		return distinct(slices.Concat(slices.Concat(f.tracks...)...))
	}
	return f.faults[0]
}

// scenarioNamed returns a scenario that applies.
func (w *swarm) scenarioNamed(name string) *fittedScenario {
	return &w.scenarios[slices.IndexFunc(w.scenarios, func(f fittedScenario) bool { return f.Name == name })]
}

// fitScenario fits a scenario to the hunt. The error says why it does not apply.
func (w *swarm) fitScenario(s *scenario) (f fittedScenario, err error) {
	f.scenario = s
	if err := s.Shape.Check(w.calm.Nodes); err != nil && !s.named {
		return f, err
	}
	f.tracks, err = w.fitTracks(s)
	if err != nil {
		return f, err
	}
	f.stepped = w.followsSteps(s)
	omitsFiles := w.faults.notDurable != nil && !s.own && !s.named
	for i, row := range s.Rows {
		var entries []nemesis.Spec
		for _, wanted := range row {
			if omitsFiles && wanted.Traits().Any(harness.OnFiles) {
				wanted = nemesis.Spec{}
			}
			if s.Steps != nil && !f.stepped {
				wanted = wanted.Told()
			}
			if entry, ok := w.offer(wanted, s.opens); ok || i > 0 {
				entries = append(entries, entry)
			}
		}
		available := slices.ContainsFunc(entries, func(e nemesis.Spec) bool { return e.Kind != "" })
		if s.own && !available && !slices.Contains(row, nemesis.Spec{}) {
			return f, fmt.Errorf("the fault %s is not available; add none to its row to make it optional", s.Faults[i][0])
		}
		if f.stepped && available {
			entries = slices.DeleteFunc(entries, isNone)
		}
		f.faults = append(f.faults, entries)
	}
	lacks := slices.DeleteFunc(slices.Clone(s.Needs), func(flag string) bool { // a fixed flag may have a wanted value
		fixed := !slices.ContainsFunc(w.free, func(c choice) bool { return c.flag == flag })
		return s.opens && fixed && slices.ContainsFunc(s.values[flag], func(v value) bool { return v.isSetIn(&w.base) })
	})
	for _, c := range w.free {
		wanted, has := s.values[c.flag]
		if !has && slices.Contains(asInBase, c.flag) {
			continue
		}
		if own := w.possible(wanted); len(own) > 0 {
			c.values = own
			lacks = slices.DeleteFunc(lacks, func(flag string) bool { return flag == c.flag })
		} else if s.own && has {
			return f, fmt.Errorf("the subject accepts no value of --%s among %s",
				c.flag, strings.Join(s.Load[c.flag], ", "))
		}
		f.load = append(f.load, c)
	}
	switch survives := w.deployed.Survives; {
	case f.mainFaults() == nil:
		return f, errors.New("its first fault is not available")
	case len(lacks) > 0:
		return f, fmt.Errorf("it cannot set --%s", lacks[0])
	case s.Survivable && (survives == nil || *survives == 0):
		return f, errors.New("the setting does not declare that it survives a faulty node")
	case s.Frozen && !w.freezes && !(s.opens && w.checksProgress()):
		return f, errors.New("progresses is neither promised nor requested")
	case !s.opens:
		return f, nil
	}
	// A survey takes whole runs, and is not needed to try the scenario.
	trial := *w
	trial.survey = noSurvey
	if s.own {
		if err := trial.checkPatterns(f); err != nil {
			return f, err
		}
	}
	_, err = trial.next(rand.New(rand.NewPCG(0, 0)), 0, &lead{scenario: &f})
	return f, errors.Unwrap(err)
}

func isNone(f nemesis.Spec) bool { return f.Kind == "" }

// offer returns the entry that stands for a fault of a scenario, if the hunt may inject it.
func (w *swarm) offer(wanted nemesis.Spec, anyFault bool) (nemesis.Spec, bool) {
	if wanted.Kind == "" || anyFault && !w.storesFiles && wanted.Traits().Any(harness.OnFiles) {
		return nemesis.Spec{}, false
	}
	if !w.led { // any one node stands in
		wanted.Options = strings.NewReplacer("leader", "one", "state=follower", "one").Replace(wanted.Options)
		if wanted.Variant == "one" && wanted.Options == "one" {
			wanted.Options = ""
		}
	}
	entry, ok := w.faults.offers(wanted, anyFault)
	if !w.strategy.substitutes(entry, wanted) {
		return nemesis.Spec{}, false
	}
	return entry, ok
}

// offers returns a fault of a scenario if the pool has it. A fault that the user has named with a size,
// a strength or a time is used as it was named. With anyFault, a pool that the user has not named
// also offers the faults that random runs omit.
func (p *pool) offers(wanted nemesis.Spec, anyFault bool) (entry nemesis.Spec, ok bool) {
	available := slices.Concat(p.groups...)
	if anyFault {
		available = append(available, p.rare...)
	}
	for _, f := range available {
		switch asNamed := p.named && !plain(f); {
		case asNamed && f.Told().Overlaps(wanted.Told()):
			return f, true
		case !asNamed && f.Overlaps(wanted):
			return wanted, true
		}
	}
	return entry, false
}
