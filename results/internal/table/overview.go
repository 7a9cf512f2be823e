package table

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/nemesis"
)

// overview is the table that terminals and Markdown show: a line per setup, and a column per claim.
type overview struct {
	names, claims, costs []column
	rows                 []string
	// marks, mixes and figures are the three lists of the legend.
	marks, mixes, figures []string
}

type column struct {
	head  string
	above string // the first line of a heading of two lines
	claim bool
	right bool // alignment
	cells []entry
}

// An entry is a cell of the overview. The text of a claim's entry names the faults after each sign.
type entry struct {
	text, color string
	sign        string // the first sign of the text, which is the most urgent
	explanation string // the text as a phrase
}

// The mixes with special meanings.
const (
	noFaults  = "none"
	allFaults = "all"
)

// overview builds the table. A brief one omits the rows that repeat another, and the notes on the costs.
func (m *Matrix) overview(o TableOptions, brief bool) *overview {
	started := xslices.Filter(m.settings(), func(name string) bool {
		tried := func(r Row) bool { return r.Name == name && slices.ContainsFunc(r.Cells, Cell.Tried) }
		return !m.Interrupted || slices.ContainsFunc(m.Rows, tried)
	})
	rows := xslices.Filter(started, func(row string) bool { return !brief || !m.repeats(row) })
	setups := xslices.Map(rows, m.setup)
	v := &overview{rows: rows, names: nameColumns(o, setups)}

	n := newNotation(o, m.Columns)
	for _, claim := range m.allClaims() {
		c := column{head: o.clean(claim), claim: true, cells: make([]entry, len(setups))}
		for i, s := range setups {
			if at := slices.IndexFunc(m.Rows, func(r Row) bool { return r.Group == claim && r.Name == s.Row }); at >= 0 {
				c.cells[i] = n.summarize(&m.Rows[at])
			}
		}
		v.claims = append(v.claims, c)
	}
	v.marks, v.mixes = n.legend()

	if slices.ContainsFunc(setups, func(s Setup) bool { return s.Cost != Cost{} }) {
		v.costs = costColumns(setups)
		v.figures = costLegend(setups)
	}
	if cut := partitionLength(setups); cut != "" {
		v.costs = append(v.costs, lagColumns(setups)...)
		v.figures = append(v.figures, "max stale: the oldest read while one node was cut off for "+cut,
			"agree after: the time from then until the replicas agreed")
	}
	if !brief {
		v.figures = append(v.figures, xslices.Map(m.costNotes(), func(note costNote) string {
			return o.clean(fmt.Sprintf("%s of %s: %s", note.Figure, strings.Join(m.names(note.Rows), ", "), note.Text))
		})...)
	}
	v.figures = append(v.figures, xslices.Map(m.zones(), o.clean)...)
	if hidden := len(started) - len(rows); hidden > 0 {
		v.figures = append(v.figures, "Not shown: "+textfmt.Plural(hidden, "row")+" with a larger N and the same results (see the page or -v).")
	}
	return v
}

// repeats reports whether the setting of a row had the same results with a smaller N.
func (m *Matrix) repeats(row string) bool {
	s := m.setup(row)
	return slices.ContainsFunc(m.Setups, func(other Setup) bool {
		differs := func(claim string) bool { return m.standing(claim, row) != m.standing(claim, other.Row) }
		smaller := other.Setting == s.Setting && other.N < s.N && other.Overlap() == s.Overlap()
		return smaller && !slices.ContainsFunc(m.allClaims(), differs)
	})
}

func costLegend(setups []Setup) []string {
	legend := []string{"avail, stale: requests served and stale reads during partitions",
		"r/w ms: median read/write latency without faults"}
	lacksFigure := func(s Setup) bool {
		return s.Cost.Served == nil || s.Cost.StaleOf == 0 || s.Cost.Read == 0 || s.Cost.Write == 0
	}
	if slices.ContainsFunc(setups, lacksFigure) {
		return append(legend, "-: nothing to measure")
	}
	return legend
}

// footnoteMark follows the sign of a cell whose faults are listed below the table.
const footnoteMark = "*"

// removeFaults leaves one sign in each cell of the claims' columns. It returns a footnote for each text that it has
// shortened.
func (m *Matrix) removeFaults(v *overview, o TableOptions) (footnotes []string) {
	for _, c := range v.claims {
		for i, e := range c.cells {
			same := func(other entry) bool { return other.text == e.text }
			if e.text != e.sign && slices.IndexFunc(c.cells, same) == i {
				rows := xslices.Filter(v.rows, func(row string) bool { return same(c.cells[slices.Index(v.rows, row)]) })
				footnotes = append(footnotes, fmt.Sprintf("%s: %s (%s)", c.head, e.explanation, o.clean(strings.Join(m.names(rows), ", "))))
			}
		}
		for i, e := range c.cells {
			if e.text != e.sign {
				c.cells[i].text = e.sign + footnoteMark
			}
		}
	}
	return footnotes
}

func nameColumns(o TableOptions, setups []Setup) []column {
	name, sizes, overlap := column{head: "setting"}, column{head: "N/R/W"}, column{above: "R+W", head: ">N"}
	for _, s := range setups {
		answer := ""
		if s.Overlap() {
			answer = "yes"
		} else if s.N > 0 {
			answer = "no"
		}
		name.cells = append(name.cells, entry{text: o.clean(strings.TrimSpace(s.Setting + " " + s.Detail))})
		sizes.cells = append(sizes.cells, entry{text: cmp.Or(o.clean(s.Levels), s.Sizes.String())})
		overlap.cells = append(overlap.cells, entry{text: answer})
	}
	if !slices.ContainsFunc(setups, func(s Setup) bool { return s.N > 0 }) {
		return []column{name}
	}
	return []column{name, sizes, overlap}
}

func costColumns(setups []Setup) []column {
	columns := []column{{head: "avail", right: true}, {head: "r/w ms", right: true}, {head: "stale", right: true}}
	for _, s := range setups {
		for j, text := range []string{s.Cost.servedText(), s.Cost.latencyText(), s.Cost.staleText()} {
			columns[j].cells = append(columns[j].cells, entry{text: text})
		}
	}
	return columns
}

// percent rounds a share, but never to none or all.
func percent(share float64) string {
	switch {
	case share > 0 && share < 0.01:
		return "<1%"
	case share > 0.99 && share < 1:
		return ">99%"
	}
	return fmt.Sprintf("%.0f%%", 100*share)
}

func latency(d time.Duration) string {
	switch ms := d.Seconds() * 1000; {
	case d == 0:
		return "-"
	case ms < 0.1:
		return "<0.1"
	case ms < 9.95:
		return fmt.Sprintf("%.1f", ms)
	default:
		return fmt.Sprintf("%.0f", ms)
	}
}

// notation writes the cells of a row, one per mix, as one entry, and records what the legend must explain.
type notation struct {
	o     TableOptions
	mixes []string
	used  map[*mark]bool
	plain map[*mark]bool // The mark occurs without a list of mixes.
}

func newNotation(o TableOptions, mixes []string) *notation {
	return &notation{o: o, mixes: mixes, used: map[*mark]bool{}, plain: map[*mark]bool{}}
}

// summarize returns the marks of a row, the most urgent first. A mix that it does not name either
// kept a promise, or includes a mix that it names.
func (n *notation) summarize(r *Row) (e entry) {
	under := map[*mark][]string{}
	for j, mix := range n.mixes {
		k := r.cell(j).mark()
		under[k] = append(under[k], mix)
	}
	var phrases []string
	add := func(k *mark, mixes []string) {
		n.used[k] = true
		n.plain[k] = n.plain[k] || len(mixes) == 0
		e.color = cmp.Or(e.color, k.color)
		e.text = strings.TrimSpace(e.text + " " + n.sign(k) + " " + n.o.clean(strings.Join(mixes, ", ")))
		e.sign = cmp.Or(e.sign, n.sign(k))
		phrases = append(phrases, n.phrase(k, mixes))
	}
	for _, k := range []*mark{alarmMark, marks[RunFailed], marks[Silent], marks[Undecided], brokenMark} {
		if mixes := under[k]; mixes != nil {
			add(k, causes(mixes, n.mixes))
		}
	}
	if e.text == "" && under[heldMark] != nil {
		add(heldMark, nil)
	}
	broken := slices.Concat(under[alarmMark], under[brokenMark])
	if uncaught := notIncluding(under[marks[NotSeen]], broken); len(uncaught) > 0 {
		add(marks[NotSeen], causes(uncaught, n.mixes))
	}
	if k := marks[NotTried]; e.text == "" {
		add(k, nil)
	} else if under[k] != nil {
		add(k, under[k])
	}
	e.explanation = strings.Join(phrases, "; ")
	return e
}

// phrase says when a mark applies.
func (n *notation) phrase(k *mark, mixes []string) string {
	switch {
	case len(mixes) > 0:
		return n.sign(k) + " under " + n.o.clean(strings.Join(mixes, ", "))
	case k == heldMark:
		return n.sign(k) + " where promised"
	}
	return n.sign(k) + " even without faults"
}

// causes drops the mixes that add nothing: every mix if no fault was needed, and a mix of several faults
// if fewer were enough.
func causes(mixes, all []string) []string {
	if len(all) == 1 || slices.Contains(mixes, noFaults) {
		return nil
	}
	return notIncluding(mixes, mixes)
}

// notIncluding returns the mixes that include none of the smaller ones.
func notIncluding(mixes, smaller []string) []string {
	return slices.DeleteFunc(slices.Clone(mixes), func(mix string) bool {
		return slices.ContainsFunc(smaller, func(part string) bool { return includes(mix, part) })
	})
}

// includes reports whether a mix has the faults of another one, and more.
func includes(mix, part string) bool {
	whole, some := faultsOf(mix), faultsOf(part)
	lacking := func(fault string) bool { return !slices.Contains(whole, fault) }
	return len(some) < len(whole) && !slices.ContainsFunc(some, lacking)
}

func faultsOf(mix string) []string {
	switch mix {
	case noFaults:
		return nil
	case allFaults:
		all, _ := nemesis.Parse(allFaults) // a valid list
		return xslices.Map(all, func(f nemesis.Spec) string { return f.Kind })
	}
	return strings.Split(mix, "+")
}

func (n *notation) sign(k *mark) string {
	if n.o.ASCII {
		return k.ascii
	}
	return k.sign
}

func (n *notation) legend() (signs, mixes []string) {
	for _, k := range []*mark{heldMark, marks[NotSeen], brokenMark, alarmMark,
		marks[Undecided], marks[Silent], marks[RunFailed], marks[NotTried]} {
		if n.used[k] {
			signs = append(signs, n.sign(k)+" "+k.word)
		}
	}
	if len(n.mixes) == 1 { // The headline names it.
		return signs, nil
	}

	names := slices.Clone(n.mixes)
	if i := slices.Index(names, allFaults); i >= 0 {
		names[i] += " (mixed)"
	}
	mixes = []string{"Faults: " + n.o.clean(strings.Join(names, ", ")) + "."}
	plain := xslices.Filter([]*mark{brokenMark, alarmMark, marks[NotSeen]}, func(k *mark) bool { return n.plain[k] })
	if len(plain) > 0 {
		mixes = append(mixes, "A plain "+strings.Join(xslices.Map(plain, n.sign), " or ")+" applies even without faults.")
	}
	return signs, mixes
}
