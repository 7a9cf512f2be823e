package table

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// matrixPrices is the cost section of the page: a plot, and all figures as a table.
type matrixPrices struct {
	Title, About string
	Groups       []costGroup
	AnyBest      bool
	Notes        costNotes
	Columns      []string
	Rows         []matrixPriceRow
}

type matrixPriceRow struct {
	Name   string
	Cells  []matrixPrice
	Splits []string
}

type matrixPrice struct{ Reads, Writes, Stale string }

// costGroup is a part of the plot, with the setups that kept the same claims.
type costGroup struct {
	Kept []string
	Bars []costBars
}

// costBars is one setup in the plot.
type costBars struct {
	Name                       string
	Best                       bool
	Read, Write, Served, Stale costValue
}

type costValue struct {
	Text, Mark, Margin string
	Percent            float64 // of the scale, which starts at zero
}

func (m *Matrix) pricePage() *matrixPrices {
	p := &matrixPrices{Columns: m.Prices.Columns, Notes: m.costNotes()}
	p.Title, p.About = titleParts(m.Prices.Title)
	for _, r := range m.Prices.Rows {
		p.Rows = append(p.Rows, matrixPriceRow{
			Name: m.Label(r.Name),
			Cells: xslices.Map(r.Cells, func(c Price) matrixPrice {
				return matrixPrice{priceText(c.Reads), priceText(c.Writes), c.staleText()}
			}),
			Splits: xslices.Map(r.Splits, func(x Split) string { return x.Name + ": " + percent(x.Served) }),
		})
	}

	best := cmp.Or(m.recommend(), &recommendation{}).Best
	p.AnyBest = len(best) > 0
	for _, setups := range m.byGuarantee() {
		p.Groups = append(p.Groups, costGroup{
			Kept: m.keptBy(setups[0]),
			Bars: xslices.Map(setups, func(s Setup) costBars { return m.costBars(s, p.Notes, best) }),
		})
	}
	return p
}

// keptBy returns the claims that a setup kept under every mix that had runs and promises.
func (m *Matrix) keptBy(s Setup) (kept []string) {
	for _, claim := range m.allClaims() {
		switch m.standing(claim, s.Row).outcome {
		case claimHeld:
			kept = append(kept, claim)
		case partlyHeld:
			kept = append(kept, claim+" (where promised and tested)")
		}
	}
	return kept
}

// byGuarantee groups the setups that have a cost by the claims that they kept, the most claims first. The setups
// of a group are ordered by latency.
func (m *Matrix) byGuarantee() [][]Setup {
	measured := xslices.Filter(m.Setups, func(s Setup) bool { return s.Cost != Cost{} })
	slices.SortStableFunc(measured, func(a, b Setup) int {
		return cmp.Compare(a.Cost.Read+a.Cost.Write, b.Cost.Read+b.Cost.Write)
	})
	groups := xslices.GroupBy(measured, func(s Setup) string { return strings.Join(m.keptBy(s), ",") })
	slices.Reverse(groups) // Of two groups with as many claims, the slower usually has the stronger ones.
	slices.SortStableFunc(groups, func(a, b []Setup) int { return len(m.keptBy(b[0])) - len(m.keptBy(a[0])) })
	return groups
}

func (m *Matrix) costBars(s Setup, notes costNotes, best []string) costBars {
	c := s.Cost
	slowest := xslices.Max(m.Setups, func(s Setup) time.Duration { return max(s.Cost.Read, s.Cost.Write) })
	b := costBars{
		Name: m.Label(s.Row), Best: slices.Contains(best, s.Row),
		Read:   latencyValue(c.Read, c.ReadMargin, slowest),
		Write:  latencyValue(c.Write, c.WriteMargin, slowest),
		Served: costValue{Text: c.servedText(), Mark: notes.mark(s.Row, servedFigure)},
		Stale:  costValue{Mark: notes.mark(s.Row, staleFigure)},
	}
	if c.Served != nil {
		b.Served.Percent = plot.Round1(100 * *c.Served)
		b.Served.Margin = fmt.Sprintf("±%.0f%%", 100*c.ServedMargin)
	}
	if c.Stale > 0 {
		b.Stale.Text = c.staleText()
	}
	return b
}

func latencyValue(d, margin, slowest time.Duration) costValue {
	if d == 0 {
		return costValue{Text: latency(d)}
	}
	return costValue{
		Text: latency(d) + " ms", Margin: "±" + millis(margin) + " ms",
		Percent: plot.Round1(100 * float64(d) / float64(slowest)),
	}
}
