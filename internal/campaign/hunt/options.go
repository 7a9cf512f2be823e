package hunt

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/docker/go-units"

	"github.com/assay-chaos/assay/internal/domain/optionlist"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

// optionsFlag lists the subject's variations and options.
const optionsFlag = "with"

// combinations is how many random lists of variations, or of options, a hunt draws from.
const combinations = 96

// variationLists returns each applicable variation alone, and combinations that range from none to most
// of them. They are the same in every hunt, so that a run depends only on its seed.
func variationLists(base *experiment.Spec) (lists []optionlist.List) {
	applicable := slices.DeleteFunc(slices.Clone(base.Subject.Variations), func(v subject.Variation) bool {
		alone := *base
		alone.Nemesis, alone.With = "", v.Name
		d, err := alone.Deployed()
		return err != nil || d.Unfit != nil
	})
	if len(applicable) == 0 {
		return nil
	}
	for _, v := range applicable {
		lists = append(lists, optionlist.List{{Name: v.Name}})
	}
	rng := rand.New(rand.NewPCG(0, ofOptions))
	for i := range combinations {
		share := []float64{0, 0.2, 0.35, 0.6}[i%4]
		var list optionlist.List
		for _, v := range applicable {
			if rng.Float64() < share && (!v.Rare || rng.IntN(3) == 0) {
				list = append(list, optionlist.Entry{Name: v.Name})
			}
		}
		lists = append(lists, list)
	}
	return lists
}

// optionLists returns combinations of the subject's variations and options. Most of them have all
// options at an extreme, because rare paths often need several small limits at once.
func (w *swarm) optionLists() (lists []optionlist.List) {
	variations, options := variationLists(&w.base), w.acceptedOptions()
	if options == nil {
		return variations
	}
	rng := rand.New(rand.NewPCG(w.base.Seed, ofOptions))
	for i := range combinations {
		var list optionlist.List
		if variations != nil {
			list = slices.Clone(pick(rng, variations))
		}
		if i%4 > 0 {
			lists = append(lists, append(list, extremes(rng, options)...))
			continue
		}
		share := pick(rng, []float64{0, 0.5, 1})
		for _, entries := range options {
			if rng.Float64() < share {
				list = append(list, pick(rng, entries))
			}
		}
		lists = append(lists, list)
	}
	return lists
}

// extremes returns each option at its lowest value, its highest value or its default, which is often higher still.
// In two lists of five nearly all are at their lowest. An option with one value, or whose values have no order, gets
// any of them or its default.
func extremes(rng *rand.Rand, options [][]optionlist.Entry) (list optionlist.List) {
	lowest := pick(rng, []float64{0.9, 0.9, 0.25, 0.25, 0.25})
	for _, entries := range options {
		ordered := !slices.ContainsFunc(entries, func(e optionlist.Entry) bool { return math.IsNaN(magnitude(e)) })
		switch {
		case !ordered || len(entries) == 1:
			if i := rng.IntN(len(entries) + 1); i < len(entries) {
				list = append(list, entries[i])
			}
		case rng.Float64() < lowest:
			list = append(list, slices.MinFunc(entries, byMagnitude))
		case rng.IntN(2) == 0:
			list = append(list, slices.MaxFunc(entries, byMagnitude))
		}
	}
	return list
}

func byMagnitude(a, b optionlist.Entry) int { return cmp.Compare(magnitude(a), magnitude(b)) }

// magnitude returns the value of an option that is a number, a duration or a size, and otherwise NaN.
func magnitude(e optionlist.Entry) float64 {
	if n, err := strconv.ParseFloat(e.Value, 64); err == nil {
		return n
	}
	if d, err := time.ParseDuration(e.Value); err == nil {
		return d.Seconds()
	}
	if n, err := units.RAMInBytes(e.Value); err == nil {
		return float64(n)
	}
	return math.NaN()
}

// acceptedOptions returns the valid values of each option. It omits options that the release under test lacks.
func (w *swarm) acceptedOptions() (options [][]optionlist.Entry) {
	for _, o := range w.base.Subject.Options {
		var entries []optionlist.Entry
		for _, v := range o.Values {
			e := optionlist.Entry{Name: o.Name, Value: v, HasValue: true}
			if w.accepts(func(s *experiment.Spec) { s.With = optionlist.List{e}.String() }) {
				entries = append(entries, e)
			}
		}
		if entries != nil {
			options = append(options, entries)
		}
	}
	return options
}

// countOptions returns how many options a value of optionsFlag sets.
func countOptions(v value) (n int) {
	list, _ := optionlist.Parse(v.text) // it is valid
	for _, e := range list {
		if e.HasValue {
			n++
		}
	}
	return n
}
