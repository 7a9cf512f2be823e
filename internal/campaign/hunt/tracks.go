package hunt

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// This file composes a run from the independent tracks of a scenario.

// fitTracks returns the tracks of a scenario, without the patterns that the hunt may not inject.
func (w *swarm) fitTracks(s *scenario) (tracks [][]catalogue.Pattern, err error) {
	for i, patterns := range s.Patterns {
		var offered []catalogue.Pattern
		for _, p := range patterns {
			if fitted, ok := w.offerPattern(p, s.own || w.costly); ok {
				offered = append(offered, fitted)
			}
		}
		if s.own && offered == nil {
			return nil, fmt.Errorf("%s is not available; add none to its track to make it optional", s.Tracks[i][0])
		}
		if len(slices.Concat(offered...)) > 0 {
			tracks = append(tracks, offered)
		}
	}
	if s.Patterns != nil && tracks == nil {
		return nil, errors.New("none of its faults is available")
	}
	return tracks, nil
}

func (w *swarm) offerPattern(wanted catalogue.Pattern, anyFault bool) (p catalogue.Pattern, ok bool) {
	for _, f := range wanted {
		entry, ok := w.offer(f, anyFault)
		if !ok {
			return nil, false
		}
		p = append(p, entry)
	}
	return p, true
}

// checkPatterns returns an error if a pattern fits into none of some runs that choose it.
func (w *swarm) checkPatterns(f fittedScenario) error {
	for i, track := range f.tracks {
		for _, p := range track {
			chosen := f
			chosen.tracks = append(slices.Clone(f.tracks[:i]), []catalogue.Pattern{p})
			if p != nil && !w.canInclude(&chosen, p) {
				return fmt.Errorf("%s fits into no run: check its nodes and times, "+
					"and that its faults do not clash with each other or with all earlier patterns", nemesis.List(p))
			}
		}
	}
	return nil
}

// canInclude reports whether one of the first runs of a scenario has all faults of a pattern.
func (w *swarm) canInclude(f *fittedScenario, p catalogue.Pattern) bool {
	for number := range sampledRuns {
		seed := uint64(number)
		s, _, _ := w.draw(rand.New(rand.NewPCG(seed, 0)), seed, f, &turn{number: number}) // the list shows what fits
		list, _ := s.FaultList()
		included := map[string]bool{}
		for _, entry := range list {
			included[outline(entry)] = true
		}
		if !slices.ContainsFunc(p, func(entry nemesis.Spec) bool { return !included[outline(entry)] }) {
			return true
		}
	}
	return false
}

// outline returns the parts of an entry that are the same in a pattern and in a run.
func outline(f nemesis.Spec) string {
	if f.Kind == harness.ActionKind {
		f.Variant = ""
	}
	return fmt.Sprint(nemesis.Spec{Kind: f.Kind, Variant: f.Variant, Options: f.Options}, f.When.From)
}

// compose returns the faults of a run that has chosen a pattern on each track, and lengthens the run for its
// repetitions. On a track with fixed times, each repetition has another such pattern, because starting and checking a
// cluster costs as much as a repetition. A pattern that clashes with earlier ones is left out.
func (w *swarm) compose(
	rng *rand.Rand, s *experiment.Spec, f *fittedScenario, chosen []catalogue.Pattern, turn int,
) []nemesis.Spec {
	slowdown, repetitions := w.extent(s, f)
	period := s.During
	stretch(s, nil, slowdown, !w.fixedRate)
	s.SetDuration(s.Duration() * time.Duration(repetitions))
	var patterns []catalogue.Pattern
	for i := range repetitions {
		for track, p := range chosen {
			if i > 0 && !p.Timed() {
				continue
			}
			if other := pick(rng, f.tracks[track]); i > 0 && other.Timed() {
				p = other
			}
			list := catalogue.Delay(p, time.Duration(i)*period)
			stretchFaults(list, slowdown)
			patterns = append(patterns, w.complete(rng, s, list, turn))
		}
	}
	if all := distinct(slices.Concat(patterns...)); w.schedules(*s, all) {
		return all
	}
	var kept []nemesis.Spec
	for _, p := range patterns {
		if more := distinct(slices.Concat(kept, p)); len(more) > len(kept) && w.schedules(*s, more) {
			kept = more
		}
	}
	return kept
}

func (w *swarm) schedules(s experiment.Spec, faults []nemesis.Spec) bool {
	s.Nemesis = w.faultList(faults)
	_, err := w.fit(&s)
	return err == nil
}

// distinct removes repeated entries, which arise where one fault of the user stands for several of a scenario.
func distinct(list []nemesis.Spec) (unique []nemesis.Spec) {
	for _, f := range list {
		if !slices.Contains(unique, f) {
			unique = append(unique, f)
		}
	}
	return unique
}
