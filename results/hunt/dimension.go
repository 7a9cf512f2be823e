package hunt

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/results/experiment"
)

// dimension is a flag of a run, with the values that the swarm gives it. One that is listed twice
// is drawn twice as often; one that the subject refuses is left out.
type dimension struct {
	flag   string
	values func(base *experiment.Spec) []string
}

var dimensions = []dimension{
	{"nodes", among("3", "3", "3", "4", "5", "5")},
	{"n", among("0", "0", "3")},
	{"clients", among("5", "8", "12", "24")},
	{"keys", among("1", "1", "1", "2", "2", "4", "16", "100", "300")},
	{"skew", among("0", "0", "0.8")},
	{"reads", among("0", "0", "0", "0.1", "0.75", "0.9")},
	{"deletes", deletes},
	{"speculate", among("false", "false", "true")},
	{"move-every", among("0", "0", "0", "1", "10")},
	{"with", variations},
	{"freeze", among("false", "false", "false", "true")},
	{"tail-delay", among("0", "0", "0", "0", "50ms")},
	{"faster", among("0", "0", "0", "0", "5")},
	{"backlog", among("0", "0", "16")},
	{"rate", rates},
	{"burst", among()},
	{"preempt", among()},
	{"duration", func(s *experiment.Spec) []string {
		return texts(s.Duration(), s.Duration(), s.Duration(), 2*s.Duration())
	}},
}

// fewestBefore is how many operations the phase before the faults is given at least. With fewer, most
// runs have too few of some kind in it to count.
const fewestBefore = 100

func rates(s *experiment.Spec) []string {
	least := min(s.Rate, math.Ceil(fewestBefore/s.Before.Seconds()))
	return texts(max(s.Rate/5, least), max(s.Rate/5, least), max(s.Rate/2, least), s.Rate)
}

func deletes(s *experiment.Spec) []string {
	if !s.Subject.Deletes {
		return nil
	}
	return texts(0, 0, 0, 0.05, 0.2)
}

// variations are the subject's, alone, in pairs and all but one, or none.
func variations(s *experiment.Spec) (lists []string) {
	names := s.Subject.VariationNames()
	for i, name := range names {
		lists = append(lists, "", name, strings.Join(slices.Concat(names[:i], names[i+1:]), ","))
		for _, other := range names[:i] {
			lists = append(lists, other+","+name)
		}
	}
	return lists
}

func among(values ...string) func(*experiment.Spec) []string {
	return func(*experiment.Spec) []string { return values }
}

func texts[T any](values ...T) (all []string) {
	for _, v := range values {
		all = append(all, fmt.Sprint(v))
	}
	return all
}
