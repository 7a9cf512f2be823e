package table

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// advice is a paragraph of a recommendation: a sentence, and the settings that it introduces.
type advice struct {
	Text     string
	Settings []string
}

// advice puts the recommendation into words. It returns nil if there is none.
func (m *Matrix) advice() (all []advice) {
	r := m.recommend()
	if r == nil {
		return nil
	}
	say := func(rows []string, format string, args ...any) {
		a := advice{Text: fmt.Sprintf(format, args...)}
		for _, row := range rows {
			a.Settings = append(a.Settings, m.Label(row)+m.setup(row).Cost.summary()+m.caveat(row))
		}
		all = append(all, a)
	}
	needs := textfmt.List(r.Claims) + " " + under(r.Mixes)
	switch {
	case len(r.Best) > 0:
		say(r.Best, "Recommended for %s (promised, held, and not beaten on latency and availability):", needs)
		_, rate := checkers.Wilson(0, r.RunsPerMix)
		say(nil, "Evidence: at least %s per mix, which could miss a bug that breaks up to %s of such runs.",
			textfmt.Plural(r.RunsPerMix, "run"), percent(rate))
	case r.Unmeasured != nil:
		say(nil, "No setting can be recommended for %s.", needs)
	default:
		say(nil, "No setting is shown to keep %s (%s).", needs, r.reasons())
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
	for _, reason := range []shortfall{notPromised, noEvidence, servedNothing} { // These look green in the table.
		if rows := r.rejectedAs(reason); rows != nil && len(r.Best) > 0 {
			say(nil, "Not broken, but %s: %s.", reason, m.labels(rows))
		}
	}
	return all
}

// caveat names the mixes outside the [Needs] that broke a needed claim of a row, such as the loss of a node's data,
// and its unchecked promises.
func (m *Matrix) caveat(row string) (text string) {
	var mixes []string
	for _, mix := range m.Columns {
		broken := func(claim string) bool { return m.cellAt(claim, row, mix).Broken > 0 }
		if !slices.Contains(m.Needs.Mixes, mix) && slices.ContainsFunc(m.Needs.Claims, broken) {
			mixes = append(mixes, mix)
		}
	}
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

// under names mixes within a sentence.
func under(mixes []string) string {
	var names []string
	for _, mix := range mixes {
		switch mix {
		case noFaults:
			mix = "no fault"
		case allFaults:
			mix = "the mix all"
		}
		names = append(names, mix)
	}
	return "under " + textfmt.List(names)
}

func (r *recommendation) rejectedAs(reason shortfall) (rows []string) {
	for _, x := range r.Rejected {
		if x.Reason == reason {
			rows = append(rows, x.Row)
		}
	}
	return rows
}

// reasons counts the rejected settings, as in "broken: 2 settings; not promised: 1 setting".
func (r *recommendation) reasons() string {
	var counts []string
	for _, reason := range shortfalls {
		if n := len(r.rejectedAs(reason)); n > 0 {
			counts = append(counts, fmt.Sprintf("%s: %s", reason, textfmt.Plural(n, "setting")))
		}
	}
	return strings.Join(counts, "; ")
}

// labels lists the first few rows, and counts the others.
func (m *Matrix) labels(rows []string) string {
	const most = 4
	var labels []string
	for _, row := range rows[:min(len(rows), most)] {
		labels = append(labels, m.Label(row))
	}
	if len(rows) > most {
		labels = append(labels, fmt.Sprintf("%d more", len(rows)-most))
	}
	return textfmt.List(labels)
}

func (c Cost) summary() string {
	if !c.complete() {
		return ""
	}
	return fmt.Sprintf(": avail %s, r/w %s ms", c.servedText(), c.latencyText())
}

func (m *Matrix) printAdvice(b *strings.Builder, o TableOptions) {
	for i, a := range m.advice() {
		if i == 0 {
			b.WriteString("\n")
		}
		b.WriteString(textfmt.Wrap(o.Width, "", "", o.clean(a.Text)))
		for _, s := range a.Settings {
			line := strings.TrimSuffix(textfmt.Wrap(o.Width, "  ", "    ", o.clean(s)), "\n")
			b.WriteString(o.paint("1", line) + "\n")
		}
	}
}

func (m *Matrix) adviceBlocks() (blocks []report.Block) {
	for _, a := range m.advice() {
		if a.Settings == nil {
			blocks = append(blocks, report.Paragraph{Text: a.Text})
			continue
		}
		list := report.List{Intro: a.Text}
		for _, s := range a.Settings {
			list.Items = append(list.Items, report.Item{Title: s})
		}
		blocks = append(blocks, list)
	}
	return blocks
}
