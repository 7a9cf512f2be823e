package table

import (
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/results/rundir"
)

// Lag is how far a node of a setup fell behind while it was cut off, and how soon it caught up. Its zero value means
// that nothing was measured.
type Lag struct {
	// Partition is how long the node was cut off.
	Partition time.Duration `json:"partition_ns"`
	// Staleness is the longest that the value of a read had been out of date, or nil if that was not measured.
	Staleness *time.Duration `json:"max_staleness_ns"`
	// Agreement is nil if the replicas could not be compared.
	Agreement *rundir.Agreement `json:"agreement"`
}

func (l Lag) stalenessText() string {
	if l.Staleness == nil {
		return "-"
	}
	return seconds(*l.Staleness)
}

func (l Lag) agreementText() string {
	switch a := l.Agreement; {
	case a == nil:
		return "-"
	case !a.Agreed:
		return ">" + seconds(a.After.Truncate(100*time.Millisecond))
	case a.Resolution >= a.After: // They agreed at the first comparison.
		return "<" + seconds((a.After + 100*time.Millisecond).Truncate(100*time.Millisecond))
	}
	return seconds(l.Agreement.After)
}

// seconds rounds a time, but never to zero.
func seconds(d time.Duration) string {
	switch {
	case d == 0:
		return "0 s"
	case d < 100*time.Millisecond:
		return "<0.1 s"
	}
	return fmt.Sprintf("%.1f s", d.Seconds())
}

// partitionLength says for how long the nodes of some setups were cut off. It returns "" if none has a lag.
func partitionLength(setups []Setup) string {
	lengths := xslices.SortedSet(xslices.Map(setups, func(s Setup) time.Duration { return s.Lag.Partition }))
	lengths = xslices.Without(lengths, 0)
	switch len(lengths) {
	case 0:
		return ""
	case 1:
		return textfmt.Span(lengths[0])
	}
	return textfmt.Span(lengths[0]) + " to " + textfmt.Span(slices.Max(lengths))
}

func lagColumns(setups []Setup) []column {
	staleness := column{above: "max", head: "stale", right: true}
	agreement := column{above: "agree", head: "after", right: true}
	for _, s := range setups {
		staleness.cells = append(staleness.cells, entry{text: s.Lag.stalenessText()})
		agreement.cells = append(agreement.cells, entry{text: s.Lag.agreementText()})
	}
	return []column{staleness, agreement}
}

// lagPlot is the section of the page that plots the lags. All of its bars have one scale.
type lagPlot struct {
	Partition string
	Rows      []lagBars
}

type lagBars struct {
	Name, Keys           string
	Staleness, Agreement costValue
}

// lagPlot returns nil if no setup has a lag.
func (m *Matrix) lagPlot() *lagPlot {
	p := &lagPlot{Partition: partitionLength(m.Setups)}
	if p.Partition == "" {
		return nil
	}

	// A wait that never ended would make all other bars too short to compare, so it only fills the scale.
	longest := xslices.Max(m.Setups, func(s Setup) time.Duration {
		if a := s.Lag.Agreement; a != nil && a.Agreed {
			return max(s.Lag.Partition, a.After)
		}
		return s.Lag.Partition
	})
	percent := func(d time.Duration) float64 { return plot.Round1(100 * min(1, float64(d)/float64(longest))) }

	for _, s := range m.Setups {
		b := lagBars{Name: m.Label(s.Row)}
		b.Staleness.Text = s.Lag.stalenessText()
		b.Agreement.Text = s.Lag.agreementText()
		if s.Lag.Staleness != nil {
			b.Staleness.Percent = percent(*s.Lag.Staleness)
		}
		if a := s.Lag.Agreement; a != nil {
			b.Agreement.Percent = percent(a.After)
			b.Keys = differingKeys(a)
		}
		p.Rows = append(p.Rows, b)
	}
	return p
}

func differingKeys(a *rundir.Agreement) string {
	if !a.Agreed {
		return textfmt.Plural(a.KeysLeft, "key") + " still differed"
	}
	return fmt.Sprintf("up to %s differed; resolution %s", textfmt.Plural(a.MostKeys, "key"), textfmt.Span(a.Resolution))
}
