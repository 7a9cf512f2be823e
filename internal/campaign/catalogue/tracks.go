package catalogue

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/nemesis"
)

// A FaultParser parses a fault list, which may name the roles and states of the subject.
type FaultParser func(list string) ([]nemesis.Spec, error)

// The words that a scenario adds to the syntax of faults.
const (
	NoFault = "none"
	// throughout is the timing of an episode that lasts as long as the fault phase.
	throughout = "@throughout"
	// anyClass is a file pattern that each run draws from the files of the nodes.
	anyClass = "files={class}"
	// AllFiles stands for anyClass in a parsed entry.
	AllFiles = "files=*"
)

// WholePhase marks the timing [throughout] until a run has drawn its duration.
const WholePhase = time.Duration(1)

// A Track is some patterns, of which each run takes one. A row of faults is a track whose patterns have one fault.
type Track struct {
	Patterns []Pattern
	// Essential means that the scenario has no run without a pattern of this track.
	Essential bool
}

// A Pattern is the faults that a run has on one track. It is empty if the run leaves the track out.
type Pattern []nemesis.Spec

// Timed reports whether the pattern has faults, and all of them have fixed times within one repetition.
func (p Pattern) Timed() bool {
	continues := func(f nemesis.Spec) bool { return f.When.To <= WholePhase }
	return len(p) > 0 && !slices.ContainsFunc(p, continues)
}

func (e *Entry) parseTracks(f faultTexts, parse FaultParser) error {
	e.Composed = len(f.tracks) > 0

	var earlier []string // A fault may refer to one of an earlier track.
	for i, texts := range slices.Concat(f.rows, f.tracks) {
		track := Track{Essential: !e.Composed && (i == 0 || e.Own) && !slices.Contains(texts, NoFault)}
		for _, text := range texts {
			p, err := e.parsePattern(earlier, text, parse)
			if err != nil {
				return err
			}
			track.Patterns = append(track.Patterns, p)
		}
		e.Tracks = append(e.Tracks, track)

		if first := slices.IndexFunc(texts, func(text string) bool { return text != NoFault }); first >= 0 {
			earlier = append(earlier, strings.Split(texts[first], ",")...)
		} else if e.Composed {
			return fmt.Errorf("track %d has no fault", i+1)
		}
	}
	return nil
}

func (e *Entry) parsePattern(earlier []string, text string, parse FaultParser) (p Pattern, err error) {
	if text == NoFault {
		return nil, nil
	}

	faults := []string{text}
	if e.Composed {
		faults = strings.Split(text, ",")
	}
	for i, fault := range faults {
		f, err := e.parseFault(slices.Concat(earlier, faults[:i]), strings.TrimSpace(fault), parse)
		if err != nil {
			return nil, err
		}
		p = append(p, f)
	}
	return p, nil
}

// parseFault parses one fault, which may refer to some earlier ones.
func (e *Entry) parseFault(earlier []string, text string, parse FaultParser) (nemesis.Spec, error) {
	if text == NoFault {
		return nemesis.Spec{}, errors.New("a pattern cannot have both none and a fault")
	}

	plain, whole := strings.CutSuffix(strings.Replace(text, anyClass, AllFiles, 1), throughout)
	list, err := parse(plain)
	if err != nil && earlier != nil {
		context := strings.NewReplacer(anyClass, AllFiles, throughout, "").Replace(strings.Join(earlier, ","))
		if list, err = parse(context + "," + plain); err == nil {
			list = list[min(len(earlier), len(list)):]
		}
	}

	switch {
	case err != nil:
		return nemesis.Spec{}, err
	case len(list) != 1:
		return nemesis.Spec{}, fmt.Errorf("%q is not a single fault: give each fault its own entry", text)
	case whole && e.Frozen: // It stays in any case.
		list[0].When = nemesis.Timing{Times: 1}
	case whole:
		list[0].When = nemesis.Timing{To: WholePhase}
	}
	return list[0], nil
}
