package verdict

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Figure is the distribution of a measured quantity.
type Figure struct {
	Name string `json:"name"`
	Unit string `json:"unit"` // "ms", "versions"
	N    int    `json:"n"`
	// Quantiles are nearest-rank. Low and High are simultaneous 95 % confidence bounds, from the
	// Dvoretzky–Kiefer–Wolfowitz–Massart band. High is Max where the band exceeds the observed range.
	Quantiles []Quantile `json:"quantiles"`
	Max       float64    `json:"max"`
}

// The names of the figures that reports look for. Their unit is milliseconds.
const (
	// OutOfDateFor is the age of the stale reads of registers.
	OutOfDateFor = "out of date for"
	// StableAfter is how long reads missed the elements that every node showed in the end.
	StableAfter = "stable after"
	// MissingAfter is a lower bound of that time for the elements that a node's last read lacked.
	MissingAfter = "still missing after at least"
)

// Quantile is one quantile of a [Figure].
type Quantile struct {
	Q     float64 `json:"q"` // 0.5: the median
	Value float64 `json:"value"`
	Low   float64 `json:"low"`
	High  float64 `json:"high"`
}

// FigureOf returns the distribution of values, in multiples of unit. It sorts values in place.
func FigureOf(name, unitName string, values []int64, unit float64) Figure {
	slices.Sort(values)
	f := Figure{Name: name, Unit: unitName, N: len(values)}
	if len(values) == 0 {
		return f
	}
	at := func(q float64) float64 {
		rank := int(math.Ceil(q * float64(len(values))))
		return float64(values[min(max(rank, 1), len(values))-1]) / unit
	}
	band := dkw(len(values))
	for _, q := range []float64{0.5, 0.95, 0.99} {
		f.Quantiles = append(f.Quantiles, Quantile{Q: q, Value: at(q), Low: at(q - band), High: at(q + band)})
	}
	f.Max = at(1)
	return f
}

// String returns "stable after: p50 0 ms, p95 1.2 ms (0.9–3.1), p99 4 ms (…), max 9 ms, of 400".
func (f Figure) String() string {
	if f.N == 0 {
		return f.Name + ": nothing was measured"
	}
	s := f.Name + ":"
	for _, q := range f.Quantiles {
		s += fmt.Sprintf(" p%g %s", q.Q*100, short(q.Value))
		if q.Low != q.Value || q.High != q.Value {
			s += fmt.Sprintf(" (%s–%s)", short(q.Low), short(q.High))
		}
		s += ","
	}
	return fmt.Sprintf("%s max %s %s, of %s", s, short(f.Max), f.Unit, textfmt.Count(f.N))
}

// short prints three digits that mean something.
func short(x float64) string {
	if x >= 100 {
		return strconv.FormatFloat(x, 'f', 0, 64)
	}
	return strconv.FormatFloat(x, 'g', 3, 64)
}

// Visibility is the fraction of reads that saw a write, among those that began in a given interval after
// its acknowledgement: one bucket of t-visibility (P. Bailis et al., VLDB 2012).
type Visibility struct {
	From time.Duration `json:"from_ns"`
	To   time.Duration `json:"to_ns"` // exclusive; the last span's is the greatest t, inclusive
	Seen int           `json:"seen"`
	Of   int           `json:"of"`
	Low  float64       `json:"low"` // of the interval, 0 to 1
	High float64       `json:"high"`
	// Predicted is the model's probability; negative without a model.
	Predicted float64 `json:"predicted"`
}

// String returns "2 ms–5 ms: 96.1 % (94–97 %) of 840, predicted 95.2 %".
func (v Visibility) String() string {
	s := fmt.Sprintf("%s–%s: %s %% (%s–%s %%) of %s", textfmt.Span(v.From), textfmt.Span(v.To), textfmt.Percent(float64(v.Seen)/float64(v.Of)), textfmt.Percent(v.Low), textfmt.Percent(v.High), textfmt.Count(v.Of))
	if v.Predicted >= 0 {
		s += fmt.Sprintf(", predicted %s %%", textfmt.Percent(v.Predicted))
	}
	return s
}
