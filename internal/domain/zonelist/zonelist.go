// Package zonelist parses the value of --zones, and places the nodes of a cluster. A list has these entries,
// in any order:
//
//	east            a zone with the nodes of the role east, or else a share of the remaining nodes
//	east=n0:n1      a zone with these nodes or roles; east=none has no nodes
//	rtt=40ms        the round-trip time between any two zones
//	east:west=80ms  the round-trip time between these two
//	clients=east    the zone of all clients
//
// The remaining nodes go in turn to the zones that share them. Nodes that a cluster lacks are ignored, so one
// list fits clusters of different sizes.
package zonelist

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// None is the list without zones, as is the empty string.
const None = "none"

const (
	roundTripKey = "rtt"
	clientsKey   = "clients"

	mostZones         = 64
	shortestRoundTrip = time.Millisecond
	longestRoundTrip  = time.Second
)

var nodeForm = regexp.MustCompile(`^n(0|[1-9]\d{0,3})$`)

// List is a parsed list. The zero List has no zones.
type List struct {
	names     []string
	members   map[string][]string // the nodes and roles of each zone that lists any
	roundTrip time.Duration       // between the zones that are not in pairs
	pairs     map[pair]time.Duration
	clients   string
}

type pair [2]string

func pairOf(a, b string) pair { return pair{min(a, b), max(a, b)} }

// Parse parses a list.
func Parse(text string) (List, error) {
	entries, err := textfmt.Names(text)
	if err != nil || len(entries) == 0 || slices.Equal(entries, []string{None}) {
		return List{}, err
	}
	l := List{members: map[string][]string{}, pairs: map[pair]time.Duration{}}
	var references []string
	for _, entry := range entries {
		key, value, hasValue := strings.Cut(entry, "=")
		a, b, isPair := strings.Cut(key, ":")
		switch {
		case key == roundTripKey && l.roundTrip != 0, key == clientsKey && l.clients != "",
			isPair && l.pairs[pairOf(a, b)] != 0, slices.Contains(l.names, key):
			return List{}, fmt.Errorf("%q is listed twice", key)
		case key == roundTripKey:
			l.roundTrip, err = parseRoundTrip(value)
		case key == clientsKey:
			l.clients = value
			references = append(references, value)
		case isPair && a == b:
			err = errors.New("name two different zones")
		case isPair:
			l.pairs[pairOf(a, b)], err = parseRoundTrip(value)
			references = append(references, a, b)
		case hasValue:
			err = l.addZone(key, strings.Split(value, ":"))
		default:
			err = l.addZone(key, nil)
		}
		if err != nil {
			return List{}, fmt.Errorf("%q: %w", entry, err)
		}
	}
	if err := l.checkComplete(references); err != nil {
		return List{}, err
	}
	return l, nil
}

func parseRoundTrip(text string) (time.Duration, error) {
	d, err := time.ParseDuration(text)
	if err != nil || d < shortestRoundTrip || d > longestRoundTrip {
		return 0, fmt.Errorf("give a round-trip time of %v to %v after =", shortestRoundTrip, longestRoundTrip)
	}
	return d, nil
}

func (l *List) addZone(name string, members []string) error {
	if slices.ContainsFunc(members, isDuration) || isDuration(name) {
		return errors.New("write a round-trip time as rtt=40ms, or as east:west=40ms for one pair")
	}
	if name == None || nodeForm.MatchString(name) {
		return errors.New("a zone cannot have this name; list nodes as in east=n0:n1")
	}
	if len(l.names) == mostZones {
		return fmt.Errorf("use at most %d zones", mostZones)
	}
	for _, member := range members {
		if textfmt.CheckName("", member) != nil {
			return errors.New("list nodes or roles as in east=n0:n1")
		}
	}
	l.names = append(l.names, name)
	l.members[name] = members
	return textfmt.CheckName("a zone", name)
}

func isDuration(text string) bool {
	d, err := time.ParseDuration(text)
	return err == nil && d != 0
}

// checkComplete checks that the referenced zones exist, and that every pair has a round-trip time.
func (l List) checkComplete(references []string) error {
	if len(l.names) < 2 {
		return errors.New("name at least two zones, as in east,west,rtt=40ms")
	}
	for _, name := range references {
		if !slices.Contains(l.names, name) {
			return textfmt.Unknown("zone", name, l.names)
		}
	}
	for i, b := range l.names {
		for _, a := range l.names[:i] {
			if l.between(a, b) == 0 {
				return fmt.Errorf("%s and %s have no round-trip time: add rtt=40ms or %[1]s:%[2]s=40ms", a, b)
			}
		}
	}
	return nil
}

func (l List) between(a, b string) time.Duration { return cmp.Or(l.pairs[pairOf(a, b)], l.roundTrip) }

// LongestRoundTrip returns 0 if there are no zones.
func (l List) LongestRoundTrip() (longest time.Duration) {
	for i, b := range l.names {
		for _, a := range l.names[:i] {
			longest = max(longest, l.between(a, b))
		}
	}
	return longest
}
