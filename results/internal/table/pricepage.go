package table

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/plot"
)

// matrixPrices are drawn as a plot for each situation, and listed.
type matrixPrices struct {
	Title, About string
	Plots        []*pricePlot
	Columns      []string
	Rows         []matrixPriceRow
}

type matrixPriceRow struct {
	Name  string
	Cells []struct{ Reads, Writes, Stale string }
}

// pricePlot is a situation: how long reads and writes take in each setting, against how
// many of its reads are stale.
type pricePlot struct {
	Name          string
	Width, Height float64
	AxisY         float64
	Ticks         []plot.Tick // of staleness
	Charts        []*priceChart
}

type priceChart struct {
	plot.Chart
	Dots     []priceDot
	Labels   []priceLabel
	Unserved string // settings that served nothing, "" if all did
}

// priceDot is a setting.
type priceDot struct {
	X, Y   float64
	Served float64 // share
	Title  string
	name   string
}

// box is an occupied part of a line.
type box struct{ x0, x1, y float64 }

type priceLabel struct {
	X, Y float64
	Left bool // of its dots
	Text string
}

// The dimensions of a plot, in points.
const (
	priceWidth  = 290.0
	priceLeft   = 44.0
	priceRight  = priceWidth - 2
	priceHeight = 96.0 // of a chart
	priceTop    = 20.0 // above it, for its name
	priceLetter = 5.7  // at most, on average
	priceLine   = 11.0 // between labels
)

func (m *Matrix) pricePage() *matrixPrices {
	t := m.Prices
	p := &matrixPrices{Columns: t.Columns}
	p.Title, p.About = titleParts(t.Title)
	stale, low, high := 0.0, time.Duration(math.MaxInt64), time.Duration(0) // all plots have the same axes
	for _, r := range t.Rows {
		out := matrixPriceRow{Name: m.Label(r.Name)}
		for _, c := range r.Cells {
			out.Cells = append(out.Cells, struct{ Reads, Writes, Stale string }{priceText(c.Reads), priceText(c.Writes), c.staleText()})
			stale = max(stale, c.stale())
			for _, a := range []checkers.Availability{c.Reads, c.Writes} {
				if a.OK > 0 {
					low, high = min(low, a.P50), max(high, a.P50)
				}
			}
		}
		p.Rows = append(p.Rows, out)
	}
	if high > 0 { // else nothing was served anywhere
		for j := range t.Columns {
			p.Plots = append(p.Plots, m.plot(j, stale, decade(low, math.Floor), decade(high, math.Ceil)))
		}
	}
	return p
}

// decade is a power of ten of nanoseconds, the last before a time or the first after it.
func decade(d time.Duration, round func(float64) float64) int {
	return int(round(math.Log10(float64(max(2, d)))))
}

// stale returns the share of stale reads, or 0 if they were not counted.
func (p Price) stale() float64 { return float64(p.Stale) / float64(max(1, p.StaleOf)) }

func (m *Matrix) plot(j int, mostStale float64, low, high int) *pricePlot {
	t := m.Prices
	p := &pricePlot{Name: t.Columns[j], Width: priceWidth}
	step := plot.RoundUp(100*mostStale/4) / 100
	top := step * max(1, math.Ceil(mostStale/step-1e-9))
	x := func(share float64) float64 { return priceLeft + 8 + share/top*(priceRight-priceLeft-24) }
	for share := 0.0; share <= top+step/2; share += step {
		p.Ticks = append(p.Ticks, plot.Tick{At: plot.Round1(x(share)), Label: fmt.Sprintf("%.0f %%", 100*share)})
	}
	p.Ticks[0].Label += " stale"
	for _, kind := range []struct {
		title string
		of    func(Price) checkers.Availability
	}{
		{"reads", func(c Price) checkers.Availability { return c.Reads }},
		{"writes", func(c Price) checkers.Availability { return c.Writes }},
	} {
		c := &priceChart{Chart: plot.Chart{Title: kind.title, Left: priceLeft, Right: priceRight,
			Top: p.Height + priceTop, Bottom: p.Height + priceTop + priceHeight}}
		y := c.Decades(low, high)
		var unserved []string
		for _, r := range t.Rows {
			if j >= len(r.Cells) {
				continue
			}
			name := m.chartLabel(r.Name)
			a := kind.of(r.Cells[j])
			switch {
			case a.Total() == 0:
			case a.OK == 0:
				unserved = append(unserved, name)
			default:
				c.Dots = append(c.Dots, priceDot{X: plot.Round1(x(r.Cells[j].stale())),
					Y: plot.Round1(y(int64(a.P50))), Served: plot.Round1(float64(a.OK) / float64(a.Total())),
					name: name,
					Title: fmt.Sprintf("%s: %s %s\n%s",
						m.Label(r.Name), kind.title, priceText(a),
						cmp.Or(r.Cells[j].staleText(), "staleness was not counted"))})
			}
		}
		if len(unserved) > 0 {
			c.Unserved = "never served: " + fitNames(unserved, priceRight-priceLeft-14*priceLetter)
		}
		c.label()
		p.Charts = append(p.Charts, c)
		p.Height = c.Bottom + 6
	}
	p.AxisY = p.Height + 10
	p.Height = p.AxisY + 6
	return p
}

// label writes the names of settings beside their dots, where there is room. Dots that are
// closer than a line of text share a label.
func (c *priceChart) label() {
	type cluster struct {
		x0, x1, y0, y1 float64
		names          []string
	}
	var clusters []*cluster
	var taken []box
	for _, d := range slices.SortedStableFunc(slices.Values(c.Dots), func(a, b priceDot) int { return cmp.Compare(a.Y, b.Y) }) {
		i := slices.IndexFunc(clusters, func(k *cluster) bool {
			return k.x0-d.X <= 2*priceLine && d.X-k.x1 <= 2*priceLine && d.Y-k.y1 <= priceLine
		})
		if i < 0 {
			i = len(clusters)
			clusters = append(clusters, &cluster{x0: d.X, x1: d.X, y0: d.Y})
		}
		k := clusters[i]
		k.x0, k.x1, k.y1 = min(k.x0, d.X), max(k.x1, d.X), d.Y
		k.names = append(k.names, d.name)
		taken = append(taken, box{d.X - 6, d.X + 6, d.Y})
	}
	for _, k := range clusters {
		y, from, to := (k.y0+k.y1)/2, c.Left, c.Right // what is free to its left and right
		for _, b := range taken {
			if math.Abs(b.y-y) >= priceLine {
				continue
			}
			if b.x1 < k.x0 {
				from = max(from, b.x1)
			}
			if b.x0 > k.x1 {
				to = min(to, b.x0)
			}
		}
		l := priceLabel{X: k.x1 + 8, Y: plot.Round1(y + 3.5), Text: fitNames(k.names, to-k.x1-8)}
		width := func() float64 { return float64(utf8.RuneCountInString(l.Text)) * priceLetter }
		if left := fitNames(k.names, k.x0-8-from); len(left) > len(l.Text) {
			l.Text, l.Left = left, true
			l.X = k.x0 - 8
			taken = append(taken, box{l.X - width(), l.X, y})
		} else {
			taken = append(taken, box{l.X, l.X + width(), y})
		}
		if l.Text != "" {
			l.X = plot.Round1(l.X)
			c.Labels = append(c.Labels, l)
		}
	}
}

// fitNames lists as many different names as fit so many points, the short ones first, and
// counts the others. It returns "" where not one fits.
func fitNames(names []string, points float64) string {
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(len(a), len(b)) })
	for n := len(names); n > 0; n-- {
		text := strings.Join(names[:n], ", ")
		if n < len(names) {
			text += fmt.Sprintf(" +%d", len(names)-n)
		}
		if float64(utf8.RuneCountInString(text))*priceLetter <= points {
			return text
		}
	}
	return ""
}
