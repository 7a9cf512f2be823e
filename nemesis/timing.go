package nemesis

import (
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/words"
)

// Timing says when the episodes of a [Spec] are. The zero value leaves that to the seed.
type Timing struct {
	// Every asks for an episode in each period of this length: "kill@2s". It begins in the
	// first quarter of its period, and lasts a quarter to a half of it.
	Every time.Duration
	// From and To ask for one episode, counted from the beginning of the fault phase:
	// "kill@5s-15s".
	From, To time.Duration
}

const (
	// shortestPeriod leaves a fault time to be proved, and to heal.
	shortestPeriod = 500 * time.Millisecond
	mostPeriods    = 2000
)

func (t Timing) fixed() bool { return t.To > 0 }

// String returns what follows the fault in a list.
func (t Timing) String() string {
	switch {
	case t.fixed():
		return fmt.Sprintf("@%v-%v", t.From, t.To)
	case t.Every > 0:
		return fmt.Sprintf("@%v", t.Every)
	}
	return ""
}

// parseTimed reads one entry of a list, which may end in a timing.
func parseTimed(entry string) (Spec, error) {
	fault, when, timed := strings.Cut(entry, "@")
	s, err := parseSpec(fault)
	if err != nil || !timed {
		return s, err
	}
	first, second, fixed := strings.Cut(when, "-")
	from, err := time.ParseDuration(first)
	to, errTo := time.ParseDuration(second)
	switch {
	case err != nil, fixed && errTo != nil:
		return s, fmt.Errorf("%s: write %[2]s@2s for one every 2 s, or %[2]s@5s-15s for one from 5 s to 15 s", entry, s)
	case fixed && to <= from:
		return s, fmt.Errorf("%s has to end after it begins", entry)
	case fixed:
		s.When = Timing{From: from, To: to}
	case from < shortestPeriod:
		return s, fmt.Errorf("%s leaves no time to prove and to heal it: take %v or more", entry, shortestPeriod)
	case s.once():
		return s, fmt.Errorf("%s: a run has one such fault at most; say when, as in %s@5s-15s", entry, s)
	default:
		s.When = Timing{Every: from}
	}
	return s, nil
}

// once reports whether a schedule has one episode of it at most.
func (s Spec) once() bool {
	k, _ := kindNamed(s.Kind) // it was parsed
	if part, err := k.as(s.Variant); err == nil {
		k = part
	}
	return k.Once
}

// fits refuses a timing that a fault phase is too short or too long for.
func (s Spec) fits(phase time.Duration) error {
	switch t := s.When; {
	case max(t.To, t.Every) > phase:
		return fmt.Errorf("%s does not fit into a fault phase of %s: take a longer --duration", s, words.Span(phase))
	case t.Every > 0 && phase/t.Every > mostPeriods:
		return fmt.Errorf("%s is more than %s in a fault phase of %s: take a longer period", s, words.Plural(mostPeriods, "fault"), words.Span(phase))
	}
	return nil
}

// slot is when an episode is.
type slot struct {
	at, length time.Duration
	margin     time.Duration // to another one that would disturb it
}

// slots draws when the episodes are. Where the seed decides, a few of them fit into the phase,
// at least margin apart, and the first always does.
func (t Timing) slots(rng *rand.Rand, phase, margin time.Duration) iter.Seq[slot] {
	part := func(of time.Duration, lo, hi float64) time.Duration {
		return time.Duration((lo + (hi-lo)*rng.Float64()) * float64(of))
	}
	switch {
	case t.fixed():
		return slices.Values([]slot{{at: t.From, length: t.To - t.From}})
	case t.Every > 0:
		var all []slot
		for period := range phase / t.Every {
			all = append(all, slot{period*t.Every + part(t.Every, 0, 0.25), part(t.Every, 0.25, 0.5), min(margin, t.Every/4)})
		}
		return slices.Values(all)
	}
	return func(yield func(slot) bool) {
		for at := part(phase, 0, 0.15); ; at += margin + part(phase, 0, 0.15) {
			length := part(phase, 0.12, 0.3)
			if at+length > phase || !yield(slot{at, length, margin}) {
				return
			}
			at += length
		}
	}
}

// ListOf returns the list for [Parse] that the text of a schedule file stands for:
//
//	# times count from the beginning of the fault phase
//	at 5s for 10s partition majority
//	every 2s kill one
//
// An error names the line.
func ListOf(text string) (string, error) {
	var list []string
	for i, line := range strings.Split(strings.TrimPrefix(text, "\ufeff"), "\n") {
		line, _, _ = strings.Cut(line, "#")
		if fields := strings.Fields(line); len(fields) > 0 {
			s, err := parseLine(fields)
			if err != nil {
				return "", fmt.Errorf("line %d: %w", i+1, err)
			}
			list = append(list, s.String())
		}
	}
	if list == nil {
		return "", errors.New("it has no fault: " + lineForms)
	}
	return strings.Join(list, ","), nil
}

const lineForms = `write "at 5s for 10s partition majority" or "every 2s kill one"`

func parseLine(fields []string) (Spec, error) {
	switch {
	case len(fields) > 2 && fields[0] == "every":
		if period, err := time.ParseDuration(fields[1]); err == nil && period > 0 {
			return parseTimed(strings.Join(fields[2:], ":") + Timing{Every: period}.String())
		}
	case len(fields) > 4 && fields[0] == "at" && fields[2] == "for":
		at, errAt := time.ParseDuration(fields[1])
		length, errFor := time.ParseDuration(fields[3])
		if errAt == nil && errFor == nil && at >= 0 && at+length > at {
			return parseTimed(strings.Join(fields[4:], ":") + Timing{From: at, To: at + length}.String())
		}
	}
	return Spec{}, fmt.Errorf("%q is not understood: %s", strings.Join(fields, " "), lineForms)
}
