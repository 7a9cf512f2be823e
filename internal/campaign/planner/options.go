package planner

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/docker/go-units"

	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/optionlist"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

// options are the configurations of a server that runs draw from.
type options struct {
	variations []subject.Variation
	values     []optionlist.List // of each option, the lowest first
}

// optionsOf omits what does not apply to the setting, or what the release under test lacks. Variations may change what
// is promised, so only a plan that explores has them.
func optionsOf(calm experiment.Spec, withVariations bool) (o options) {
	accepts := func(e optionlist.Entry) bool {
		calm.With = optionlist.List{e}.String()
		return calm.Validate() == nil
	}

	for _, v := range calm.Subject.Variations {
		if withVariations && accepts(optionlist.Entry{Name: v.Name}) {
			o.variations = append(o.variations, v)
		}
	}

	for _, option := range calm.Subject.Options {
		var values optionlist.List
		for _, value := range option.Values {
			if e := (optionlist.Entry{Name: option.Name, Value: value, HasValue: true}); accepts(e) {
				values = append(values, e)
			}
		}

		slices.SortStableFunc(values, func(a, b optionlist.Entry) int { return cmp.Compare(magnitude(a), magnitude(b)) })
		if values != nil {
			o.values = append(o.values, values)
		}
	}
	return o
}

// A bias is how a run sets the options. Limits are those whose values have an order.
type bias int

const (
	unbiased   bias = iota // each has its own value, or its default
	lowLimits              // all are at their lowest, because rare paths often need several small limits at once
	highLimits             // none is at its lowest, so that much work is pending when a fault occurs
	defaults               // no option is set, as in most installations
)

var biases = []bias{unbiased, unbiased, lowLimits, lowLimits, lowLimits, highLimits, highLimits, defaults}

// DrawOptions returns a value of the flag --with.
func (w *Space) DrawOptions(rng *rand.Rand) string {
	var list optionlist.List
	share := pick(rng, []float64{0, 0.1, 0.2, 0.35, 0.6})
	for _, v := range w.options.variations {
		if rng.Float64() < share && (!v.Rare || rng.IntN(3) == 0) {
			list = append(list, optionlist.Entry{Name: v.Name})
		}
	}

	b := pick(rng, biases)
	for _, values := range w.options.values {
		i := rng.IntN(len(values) + 1) // The last one stands for the default.
		isLimit := len(values) > 1 && isOrdered(values)
		if isLimit && b == lowLimits {
			i = 0
		}
		if i == len(values) || b == defaults || (isLimit && b == highLimits && i == 0) {
			continue
		}
		list = append(list, values[i])
	}
	return list.String()
}

// LowestOptions returns the value of --with that has each option whose values have an order, at its lowest.
func (w *Space) LowestOptions() string {
	return options{values: xslices.Filter(w.options.values, isOrdered)}.nth(0)
}

// extremes returns values of --with. The first has each limit at its lowest, and the second at its highest. There are
// as many as the options without an order need to have each of their values.
func (o options) extremes() (all []string) {
	count := xslices.Max(o.values, func(values optionlist.List) int {
		if isOrdered(values) {
			return min(2, len(values))
		}
		return len(values)
	})

	for n := range count {
		all = append(all, o.nth(n))
	}
	return all
}

func (o options) nth(n int) string {
	var list optionlist.List
	for _, values := range o.values {
		if isOrdered(values) {
			values = optionlist.List{values[0], values[len(values)-1]}
		}
		list = append(list, values[n%len(values)])
	}
	return list.String()
}

// isOrdered needs only the first of the sorted values, because NaN sorts first.
func isOrdered(values optionlist.List) bool { return !math.IsNaN(magnitude(values[0])) }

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
