package table

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// advice puts the recommendation into words, and passes each text through clean. It returns nil if there is none.
func (m *Matrix) advice(clean func(string) string) (blocks []report.Block) {
	r := m.recommend()
	if r == nil {
		return nil
	}
	item := func(row string) report.Item {
		return report.Item{Title: clean(m.Label(row) + m.setup(row).Cost.summary() + m.caveat(row))}
	}
	say := func(rows []string, format string, args ...any) {
		text := report.Paragraph{Text: clean(fmt.Sprintf(format, args...))}
		blocks = append(blocks, text, report.List{Items: xslices.Map(rows, item)})
	}

	needs := textfmt.List(r.Claims) + " " + under(r.Mixes)
	if len(r.Best) > 0 {
		say(r.Best, "Recommended for %s (promised, held in at least %s per mix, and not beaten on latency and availability):",
			needs, textfmt.Plural(r.RunsPerMix, "run"))
	} else {
		say(nil, "No row can be recommended if you need %s.", needs)
	}
	if rows := r.rejectedAs(brokePromise); rows != nil {
		say(nil, "Excluded for a broken promise: %s.", m.labels(rows))
	}
	if r.Beaten != nil {
		say(nil, "Promised and held, but slower or less available: %s.", m.labels(r.Beaten))
	}
	if r.Unmeasured != nil {
		say(nil, "Promised and held, but without a measured cost: %s.", m.labels(r.Unmeasured))
	}
	for _, x := range r.Closest {
		if rows := x.peers(r.Closest); rows[0] == x.Row {
			say(rows, "Closest, promised and held except %s:", x.exceptions())
		}
	}
	if rows := r.rejectedAs(servedNothing); rows != nil {
		say(nil, "Promised and held, but %s: %s.", servedNothing, m.labels(rows))
	}
	return blocks
}

// caveat names the mixes outside the [Needs] that broke a needed claim of a row, such as the loss of a node's data,
// and its unchecked promises.
func (m *Matrix) caveat(row string) (text string) {
	mixes := xslices.Filter(xslices.Without(m.Columns, m.Needs.Mixes...), func(mix string) bool {
		return slices.ContainsFunc(m.Needs.Claims, func(claim string) bool { return m.cellAt(claim, row, mix).Broken > 0 })
	})
	if mixes != nil {
		text = "; broken " + under(mixes)
	}
	if unchecked := m.setup(row).Unchecked; unchecked != "" {
		text += "; promised but not checked: " + unchecked
	}
	return text
}

func (x rejection) exceptions() string {
	var parts []string
	if x.Under != nil {
		parts = append(parts, fmt.Sprintf("%s (%s)", under(x.Under), x.Reason))
	}
	if x.Untested != nil {
		parts = append(parts, under(x.Untested)+" (not tested)")
	}
	return strings.Join(parts, ", and ")
}

func (r *recommendation) rejectedAs(reason shortfall) []string {
	return rowsOf(xslices.Filter(r.Rejected, func(x rejection) bool { return x.Reason == reason }))
}

func (m *Matrix) labels(rows []string) string { return textfmt.List(m.names(rows)) }

func (c Cost) summary() string {
	if !c.complete() {
		return ""
	}
	return fmt.Sprintf(": avail %s, r/w %s ms", c.servedText(), c.latencyText())
}
