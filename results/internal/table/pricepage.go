package table

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/plot"
)

// matrixPrices is the cost section of the page: grids of R by W, a bar chart, and all figures as a table.
type matrixPrices struct {
	Title, About string
	Measures     []string
	Grids        []costGrid
	Bars         []*costBars
	AnyBest      bool
	Notes        costNotes
	Columns      []string
	Rows         []matrixPriceRow
}

type matrixPriceRow struct {
	Name  string
	Cells []matrixPrice
}

type matrixPrice struct{ Reads, Writes, Stale string }

// costMeasures name the values of [costBars].
var costMeasures = []string{"read latency", "write latency", "served in a partition", "stale in a partition"}

// costBars is one setup in the charts.
type costBars struct {
	Setup
	Name   string
	Best   bool
	Values []costValue
	Splits []string
}

type costValue struct {
	Class, Text, Mark string
	Margin            string
	Percent           float64 // of the scale, which starts at zero
}

// costGrid has the setups of one setting with every R and W, indexed by R-1 and W-1.
type costGrid struct {
	Name  string
	Cells [][]*costBars
}

func (m *Matrix) pricePage() *matrixPrices {
	p := &matrixPrices{Columns: m.Prices.Columns, Measures: costMeasures, Notes: m.costNotes()}
	p.Title, p.About = titleParts(m.Prices.Title)
	for _, r := range m.Prices.Rows {
		out := matrixPriceRow{Name: m.Label(r.Name)}
		for _, c := range r.Cells {
			out.Cells = append(out.Cells, matrixPrice{priceText(c.Reads), priceText(c.Writes), c.staleText()})
		}
		p.Rows = append(p.Rows, out)
	}
	p.Bars = m.costBars(p.Notes)
	p.Grids = costGrids(p.Bars)
	p.AnyBest = slices.ContainsFunc(p.Bars, func(b *costBars) bool { return b.Best })
	return p
}

func (m *Matrix) costBars(notes costNotes) (bars []*costBars) {
	var slowest time.Duration // reads and writes share a scale
	for _, s := range m.Setups {
		slowest = max(slowest, s.Cost.Read, s.Cost.Write)
	}
	r := m.recommend()
	for _, s := range m.Setups {
		c := s.Cost
		if c == (Cost{}) {
			continue
		}
		served := costValue{Class: "served", Text: c.servedText(), Mark: notes.mark(s.Row, servedFigure)}
		if c.Served != nil {
			served.Percent = plot.Round1(100 * *c.Served)
		}
		if c.ServedMargin > 0 {
			served.Margin = fmt.Sprintf("±%.0f", 100*c.ServedMargin)
		}
		stale := costValue{Class: "stale", Text: c.staleText(), Mark: notes.mark(s.Row, staleFigure),
			Percent: plot.Round1(100 * float64(c.Stale) / float64(max(c.StaleOf, 1)))}
		b := &costBars{Setup: s, Name: m.Label(s.Row), Best: r != nil && slices.Contains(r.Best, s.Row)}
		b.Values = []costValue{latencyValue("reads", c.Read, c.ReadMargin, slowest),
			latencyValue("writes", c.Write, c.WriteMargin, slowest), served, stale}
		for _, x := range m.Prices.row(s.Row).Splits {
			b.Splits = append(b.Splits, x.Name+": "+percent(x.Served))
		}
		bars = append(bars, b)
	}
	return bars
}

func latencyValue(class string, d, margin, slowest time.Duration) costValue {
	v := costValue{Class: class, Text: latency(d)}
	if d > 0 {
		v.Text += " ms"
		v.Percent = plot.Round1(100 * float64(d) / float64(slowest))
	}
	if margin > 0 {
		v.Margin = "±" + millis(margin)
	}
	return v
}

// costGrids returns a grid for each setting and N of which every R and W was measured.
func costGrids(bars []*costBars) (grids []costGrid) {
	for _, corner := range bars {
		if corner.N < 2 || corner.R != 1 || corner.W != 1 {
			continue
		}
		cells := slices.DeleteFunc(slices.Clone(bars), func(b *costBars) bool {
			return b.Setting != corner.Setting || b.N != corner.N || b.Detail != corner.Detail
		})
		if len(cells) != corner.N*corner.N {
			continue
		}
		slices.SortFunc(cells, func(a, b *costBars) int { return slices.Compare([]int{a.R, a.W}, []int{b.R, b.W}) })
		name := strings.TrimSpace(fmt.Sprintf("%s, N = %d %s", corner.Setting, corner.N, corner.Detail))
		grids = append(grids, costGrid{name, slices.Collect(slices.Chunk(cells, corner.N))})
	}
	return grids
}
