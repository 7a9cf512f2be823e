package nemesis

import (
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Timing specifies when the episodes of a [Spec] occur. With the zero value, the seed decides.
type Timing struct {
	// Every requests one episode per period: "kill@2s". The episode begins in the first quarter of its
	// period and lasts a quarter to a half of the period.
	Every time.Duration
	// From and To request one episode, measured from the start of the fault phase: "kill@5s-15s".
	From, To time.Duration
	// After requests an episode just after each episode of a kind listed earlier, while the nodes catch
	// up: "kill@after=partition".
	After string
	// Times requests this many episodes, spread over the fault phase: "kill@3x". With Every or After it
	// is the maximum number: "kill@2s@3x".
	Times int
	// Boot requests one episode during the first start of the nodes: "power@boot". See [Boot].
	Boot bool
	// First, Until and Then are the conditions of a step, separated by slashes; see docs/development/planning.md#steps.
	First, Until, Then string
	// Rounds repeats all steps of the list, and Patient is [harness.Waits.Patient].
	Rounds  int
	Patient bool
	// Optional skips a step if no node is in the state of its target; see [harness.Aim.Optional].
	Optional bool
}

const (
	// shortestPeriod leaves enough time to verify and heal a fault.
	shortestPeriod = 500 * time.Millisecond
	mostPeriods    = 2000
)

func (t Timing) fixed() bool { return t.To > 0 }

// spread reports whether the timing specifies only the number of episodes.
func (t Timing) spread() bool { return t.Times > 0 && t == Timing{Times: t.Times} }

// period returns the interval between episodes, or 0 if the timing has none.
func (t Timing) period(phase time.Duration) time.Duration {
	if t.spread() {
		return phase / time.Duration(t.Times)
	}
	return t.Every
}

const afterPrefix = "after="

// String returns the timing as the suffix of a list entry.
func (t Timing) String() (text string) {
	switch {
	case t.Boot:
		text = "@" + atBoot
	case t.fixed():
		text = fmt.Sprintf("@%v-%v", t.From, t.To)
	case t.Every > 0:
		text = fmt.Sprintf("@%v", t.Every)
	case t.After != "":
		text = "@" + afterPrefix + t.After
	}
	if t.Times > 0 {
		text += fmt.Sprintf("@%dx", t.Times)
	}
	return text + t.stepSuffix()
}

// parseTimed reads one entry of a list, which may end in a timing.
func parseTimed(entry string) (Spec, error) {
	fields := strings.Split(resolveSynonyms(entry), "@")
	s, err := parseSpec(fields[0])
	if err != nil {
		return s, err
	}
	times := 0
	for _, when := range fields[1:] {
		n, counts := parseTimes(when)
		switch isStep, err := s.When.parseStep(when); {
		case err != nil:
			return s, fmt.Errorf("%s: %w", entry, err)
		case isStep:
		case counts && times == 0:
			times = n
		case counts || s.When != Timing{}:
			return s, fmt.Errorf("%s has two timings: use two entries", entry)
		default:
			if s.When, err = s.parseWhen(entry, when); err != nil {
				return s, err
			}
		}
	}
	s.When.Times = times
	return s, s.checkTiming(entry)
}

// parseTimes reads "3x".
func parseTimes(word string) (n int, ok bool) {
	number, ok := strings.CutSuffix(word, "x")
	n, err := strconv.Atoi(number)
	return n, ok && err == nil && n > 0
}

func (s Spec) parseWhen(entry, when string) (Timing, error) {
	if when == atBoot {
		return Timing{Boot: true}, nil
	}
	if kind, ok := strings.CutPrefix(when, afterPrefix); ok {
		_, err := kindNamed(kind)
		return Timing{After: kind}, err
	}
	first, second, fixed := strings.Cut(when, "-")
	from, err := time.ParseDuration(first)
	to, errTo := time.ParseDuration(second)
	switch {
	case err != nil, fixed && errTo != nil:
		return Timing{}, fmt.Errorf("%s has an invalid timing: use %[2]s@2s for one every 2 s, "+
			"%[2]s@5s-15s for one from 5 s to 15 s, %[2]s@3x for three, or %[2]s@after=KIND", entry, s)
	case fixed && to <= from:
		return Timing{}, fmt.Errorf("%s must end after it begins", entry)
	case fixed:
		return Timing{From: from, To: to}, nil
	case from < shortestPeriod:
		return Timing{}, fmt.Errorf("%s leaves no time to verify and heal the fault: use a period of %v or more",
			entry, shortestPeriod)
	}
	return Timing{Every: from}, nil
}

// checkTiming rejects a timing that the fault does not support.
func (s Spec) checkTiming(entry string) error {
	fault, _, _ := strings.Cut(entry, "@")
	switch t := s.When; {
	case s.once() && (t.Every > 0 || t.Times > 1):
		return fmt.Errorf("%s: this fault can occur only once per run; use fixed times, as in %s@5s-15s", entry, fault)
	case t.fixed() && t.Times > 0:
		return fmt.Errorf("%s: fixed times describe one episode: remove the count", entry)
	case t.After != "" && builtin(s.Kind) == upgrades:
		return fmt.Errorf("%s: an upgrade cannot follow a different fault; use fixed times, as in %s@5s-15s",
			entry, fault)
	case t.After != "" && s.Reconfigures():
		return fmt.Errorf("%s: a membership change cannot follow a different fault; use fixed times, as in %s@5s-15s",
			entry, fault)
	}
	return s.checkBoot(entry)
}

// Every returns the entry with one episode in each period, in place of its timing. If the period is
// too short or the fault cannot be repeated, Every returns the entry unchanged and false.
func (s Spec) Every(period time.Duration) (_ Spec, ok bool) {
	if period < shortestPeriod || s.once() || s.When.Boot {
		return s, false
	}
	s.When = Timing{Every: period}
	return s, true
}

// once reports whether the entry is limited to one episode per schedule.
func (s Spec) once() bool {
	k, _ := kindNamed(s.Kind) // it was parsed
	if part, ok := k.part(s.Variant); ok {
		k = part
	}
	return k.Once
}

// fits returns an error if the fault phase is too short or too long for the timing.
func (s Spec) fits(phase time.Duration) error {
	switch t := s.When; {
	case max(t.To, t.Every) > phase, t.spread() && t.period(phase) < shortestPeriod:
		return fmt.Errorf("%s does not fit into a fault phase of %s: use a longer --duration", s, textfmt.Span(phase))
	case t.Every > 0 && phase/t.Every > mostPeriods, t.Times > mostPeriods:
		return fmt.Errorf("%s gives more than %s in a fault phase of %s: use a longer period",
			s, textfmt.Plural(mostPeriods, "fault"), textfmt.Span(phase))
	}
	return nil
}

// slot is the time span of an episode.
type slot struct {
	at, length time.Duration
	margin     time.Duration // the required gap to an interfering episode
}

// slots draws the times of the episodes. Random episodes are at least margin apart. The first is a share of
// the whole phase, so that a long run outlasts long timers, and the others are shares of scale.
func (t Timing) slots(rng *rand.Rand, phase, scale, margin time.Duration) iter.Seq[slot] {
	part := func(of time.Duration, lo, hi float64) time.Duration {
		return time.Duration((lo + (hi-lo)*rng.Float64()) * float64(of))
	}
	switch t.Every = t.period(phase); {
	case t.After != "":
		return slices.Values([]slot{}) // see [plan.follow]
	case t.fixed():
		return slices.Values([]slot{{at: t.From, length: t.To - t.From}})
	case t.Every > 0:
		var all []slot
		for period := range phase / t.Every {
			all = append(all, slot{
				period*t.Every + part(t.Every, 0, 0.25), part(t.Every, 0.25, 0.5), min(margin, t.Every/4),
			})
		}
		return slices.Values(all)
	}
	return func(yield func(slot) bool) {
		at := part(scale, 0, 0.15)
		length := part(phase, 0.12, 0.3)
		for at+length <= phase && yield(slot{at, length, margin}) {
			at += length + margin + part(scale, 0, 0.15)
			length = part(scale, 0.12, 0.3)
		}
	}
}

// ListOf converts the text of a schedule file to a list for [Parse]:
//
//	# times count from the beginning of the fault phase
//	at 5s for 10s partition majority
//	every 2s kill one
//	3x pause leader
//	2x after partition kill same
//	boot power torn
//	survivable
//
// An error names the line.
func ListOf(text string) (string, error) { return Cluster{}.ListOf(text) }

// ListOf is like the function [ListOf], and also accepts the names of the cluster's roles and states.
func (c Cluster) ListOf(text string) (string, error) {
	var list []string
	for i, line := range strings.Split(strings.TrimPrefix(text, "\ufeff"), "\n") {
		line, _, _ = strings.Cut(line, "#")
		if fields := strings.Fields(line); len(fields) == 1 && isLimit(fields[0]) {
			list = append(list, fields[0])
		} else if len(fields) > 0 {
			s, err := c.parseLine(fields)
			if err != nil {
				return "", fmt.Errorf("line %d: %w", i+1, err)
			}
			list = append(list, s.String())
		}
	}
	if list == nil {
		return "", errors.New("the schedule has no faults: " + lineForms)
	}
	return strings.Join(list, ","), nil
}

const lineForms = `use "at 5s for 10s partition majority", "every 2s kill one", ` +
	`"3x pause" or "after partition kill same"`

func (c Cluster) parseLine(fields []string) (Spec, error) {
	rest := fields
	times, counts := parseTimes(fields[0])
	if counts {
		rest = rest[1:]
	}
	when, fault := cutWhen(rest)
	if counts {
		when.Times = times
	}
	if when == (Timing{}) || len(fault) == 0 {
		return Spec{}, fmt.Errorf("cannot parse %q: %s", strings.Join(fields, " "), lineForms)
	}
	entry := strings.Join(fault, ":") + when.String()
	if c.System != nil {
		var err error
		if entry, err = c.canonicalEntry(entry); err != nil {
			return Spec{}, err
		}
	}
	return parseTimed(entry)
}

// cutWhen splits a leading timing, if any, from the words of a line.
func cutWhen(fields []string) (when Timing, fault []string) {
	switch {
	case len(fields) > 1 && fields[0] == atBoot:
		return Timing{Boot: true}, fields[1:]
	case len(fields) > 2 && fields[0] == "after":
		return Timing{After: fields[1]}, fields[2:]
	case len(fields) > 2 && fields[0] == "every":
		if period, err := time.ParseDuration(fields[1]); err == nil && period > 0 {
			return Timing{Every: period}, fields[2:]
		}
	case len(fields) > 4 && fields[0] == "at" && fields[2] == "for":
		at, errAt := time.ParseDuration(fields[1])
		length, errFor := time.ParseDuration(fields[3])
		if errAt == nil && errFor == nil && at >= 0 && at+length > at {
			return Timing{From: at, To: at + length}, fields[4:]
		}
	}
	return Timing{}, fields
}
