package table

import (
	"fmt"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// Prices are the costs in latency and availability, with a row per setting and a column per situation.
type Prices struct {
	Title   string
	Columns []string
	Rows    []PriceRow
}

// PriceRow is a setting; Cells is parallel to Prices.Columns, and may be shorter.
type PriceRow struct {
	Name  string
	Cells []Price
	// Splits are the partitions that [Cost] summarizes.
	Splits []Split
}

// row returns the zero value if a row has no prices, or t is nil.
func (t *Prices) row(name string) PriceRow {
	if t == nil {
		return PriceRow{}
	}
	return xslices.Find(t.Rows, func(r PriceRow) bool { return r.Name == name })
}

// Split is the cost of a setting during one partition into two sides.
type Split struct {
	Name   string  `json:"name"`   // such as "3|2"
	Served float64 `json:"served"` // as in [Cost]
	Rest   Side    `json:"rest"`
	CutOff Side    `json:"cut_off"`
}

// sides yields each side with the opposite one.
func (x Split) sides(yield func(side, other Side) bool) {
	if yield(x.Rest, x.CutOff) {
		yield(x.CutOff, x.Rest)
	}
}

// Side is what the clients on one side of a [Split] observed.
type Side struct {
	Nodes int `json:"nodes"`
	Price
	// Unacknowledged counts the reads that returned a write with an unknown outcome. They are never stale.
	Unacknowledged int `json:"unacknowledged,omitempty"`
}

// Price is what a setting costs in one situation. Writes are all operations that
// are no reads.
type Price struct {
	Reads  checkers.Availability `json:"reads"`
	Writes checkers.Availability `json:"writes"`
	// Stale of StaleOf reads missed a write that was complete before they
	// began; StaleOf is 0 where that was not counted.
	Stale   int `json:"stale"`
	StaleOf int `json:"stale_of"`
}

// below reports whether less than a share of the reads, and of the writes, was served.
func (p Price) below(share float64) (reads, writes bool) {
	return p.Reads.Total() > 0 && p.Reads.Ratio() < share, p.Writes.Total() > 0 && p.Writes.Ratio() < share
}

// priceText is served, p50 and p99: "99.8 % 1.2 / 4.1 ms".
func priceText(a checkers.Availability) string {
	if a.Total() == 0 {
		return "—"
	}
	if a.OK == 0 {
		return "none served"
	}
	return fmt.Sprintf("%s  %s / %s ms", textfmt.Share(a.OK, a.Total()), millis(a.P50), millis(a.P99))
}

// millis keeps two or three digits.
func millis(d time.Duration) string {
	ms := float64(d) / float64(time.Millisecond)
	switch {
	case ms >= 99.5:
		return fmt.Sprintf("%.0f", ms)
	case ms >= 9.95:
		return fmt.Sprintf("%.1f", ms)
	}
	return fmt.Sprintf("%.2f", ms)
}

// staleText is the share of stale reads.
func (p Price) staleText() string {
	if p.StaleOf == 0 {
		return ""
	}
	lo, hi := checkers.Wilson(p.Stale, p.StaleOf)
	return fmt.Sprintf("%s %% stale (%s–%s %%)", textfmt.Rate(float64(p.Stale)/float64(p.StaleOf)), textfmt.Rate(lo), textfmt.Rate(hi))
}

// lines are what a cell shows.
func (p Price) lines() []string {
	lines := []string{"r " + priceText(p.Reads), "w " + priceText(p.Writes)}
	if s := p.staleText(); s != "" {
		lines = append(lines, "  "+s)
	}
	return lines
}

// print writes the prices as a table for terminals.
func (t *Prices) print(b *strings.Builder, o TableOptions, label func(row string) string) {
	rows := make([]sheetRow, len(t.Rows))
	for i, r := range t.Rows {
		rows[i] = sheetRow{head: o.clean(label(r.Name)), cells: make([]sheetCell, len(t.Columns))}
		for j := range r.Cells {
			rows[i].cells[j].lines = xslices.Map(r.Cells[j].lines(), o.clean)
		}
	}
	o.heading(b, t.Title+"; r: reads, w: writes")
	o.sheet(b, t.Columns, rows)
	t.printSplits(b, o, label)
}

func (t *Prices) printSplits(b *strings.Builder, o TableOptions, label func(row string) string) {
	var rows []sheetRow
	for _, r := range t.Rows {
		for _, x := range r.Splits {
			c := Cost{Served: &x.Served}
			c.Stale, c.StaleOf = x.Rest.Stale+x.CutOff.Stale, x.Rest.StaleOf+x.CutOff.StaleOf
			row := sheetRow{head: o.clean(label(r.Name))}
			for _, text := range []string{o.clean(x.Name), c.servedText(), c.staleText()} {
				row.cells = append(row.cells, sheetCell{lines: []string{text}})
			}
			rows = append(rows, row)
		}
	}
	if rows != nil {
		o.heading(b, "Requests served and stale reads in each split")
		o.sheet(b, []string{"split", "avail", "stale"}, rows)
	}
}
