package catalogue

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/nemesis"
)

// A Pattern is the faults that a run has on one track. It is empty if the run leaves the track out.
type Pattern []nemesis.Spec

// Timed reports whether the pattern has faults, and all of them have fixed times within one repetition.
func (p Pattern) Timed() bool {
	continues := func(f nemesis.Spec) bool { return f.When.To <= WholePhase }
	return len(p) > 0 && !slices.ContainsFunc(p, continues)
}

// parseTracks sets the patterns of a scenario.
func (s *Scenario) parseTracks(parse FaultParser) error {
	var earlier []string
	for i, track := range s.Tracks {
		first := slices.IndexFunc(track, func(text string) bool { return text != NoFault })
		if first < 0 {
			return fmt.Errorf("track %d has no fault", i+1)
		}
		patterns := make([]Pattern, len(track))
		for j, text := range track {
			var err error
			patterns[j], err = s.parsePattern(earlier, text, parse)
			if err != nil {
				return err
			}
		}
		s.Patterns = append(s.Patterns, patterns)
		earlier = append(earlier, strings.Split(track[first], ",")...)
	}
	return nil
}

func (s *Scenario) parsePattern(earlier []string, text string, parse FaultParser) (p Pattern, err error) {
	if text == NoFault {
		return nil, nil
	}
	entries := strings.Split(text, ",")
	for i, entry := range entries {
		f, err := s.parseEntry(slices.Concat(earlier, entries[:i]), strings.TrimSpace(entry), parse)
		if err != nil {
			return nil, err
		}
		if f.Kind == "" {
			return nil, errors.New("a pattern cannot have both none and a fault")
		}
		p = append(p, f)
	}
	return p, nil
}
