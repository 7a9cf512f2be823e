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

// optionLists returns combinations of the subject's variations and options.
func (w *swarm) optionLists() (lists []string) {
	if w.options == nil {
		return texts(w.variations...)
	}
	var c combination
	var s experiment.Spec
	w.addOptions(&c, &s)
	rng := rand.New(rand.NewPCG(w.base.Seed, ofOptions))
	for range combinations {
		c.atRandom(rng)
		lists = append(lists, s.With)
	}
	return lists
}

// A bias is how a run sets the options. Limits are those whose values have an order.
type bias int

const (
	unbiased   bias = iota // each has its own value, or its default
	lowLimits              // all are at their lowest, because rare paths often need several small limits at once
	highLimits             // none is at its lowest, so that much work is pending when a fault occurs
	defaults               // no option is set, as in most installations
)

// addOptions adds the choices of a run's variations and options.
func (w *swarm) addOptions(c *combination, s *experiment.Spec) {
	var list optionlist.List
	var limits bias
	biases := []bias{unbiased, unbiased, lowLimits, lowLimits, lowLimits, highLimits, highLimits, defaults}
	addChoice(c, biases, func(b bias) { limits, list = b, nil })
	if w.variations != nil {
		addChoice(c, w.variations, func(l optionlist.List) { list = slices.Clone(l) })
	}
	for _, entries := range w.options {
		unordered := func(e optionlist.Entry) bool { return math.IsNaN(magnitude(e)) }
		ordered := len(entries) > 1 && !slices.ContainsFunc(entries, unordered)
		lowest, byDefault := slices.MinFunc(entries, byMagnitude), optionlist.Entry{}
		addChoice(c, append(slices.Clone(entries), byDefault), func(e optionlist.Entry) {
			switch {
			case ordered && limits == lowLimits:
				e = lowest
			case limits == defaults, ordered && limits == highLimits && e == lowest:
				e = byDefault
			}
			if e != byDefault {
				list = append(list, e)
			}
			s.With = list.String()
		})
	}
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
