package hunt

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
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
	if experiment.WorldNamed(s.World).Compiled { // their runs have too few operations for a small share
		return texts(0, 0, 0.2)
	}
	return texts(0, 0, 0, 0.05, 0.2)
}

// variationLists is how many combinations of the subject's variations a hunt draws from.
const variationLists = 96

// variations returns values of --with: each variation that applies alone, and combinations that range
// from none to most of them. They are the same in every hunt, so that a run depends only on its seed.
func variations(s *experiment.Spec) (lists []string) {
	able := slices.DeleteFunc(slices.Clone(s.Subject.Variations), func(v subject.Variation) bool {
		alone := *s
		alone.Nemesis, alone.With = "", v.Name
		d, err := alone.Deployed()
		return err != nil || d.Unfit != nil
	})
	if len(able) == 0 {
		return nil
	}
	for _, v := range able {
		lists = append(lists, v.Name)
	}
	rng := rand.New(rand.NewPCG(0, ofOptions))
	for i := range variationLists {
		share := []float64{0, 0.2, 0.35, 0.6}[i%4]
		var names []string
		for _, v := range able {
			if rng.Float64() < share && (!v.Rare || rng.IntN(3) == 0) {
				names = append(names, v.Name)
			}
		}
		lists = append(lists, strings.Join(names, ","))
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
