package hunt

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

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
