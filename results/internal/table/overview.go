package table

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/nemesis"
)

// overview is the table that terminals and Markdown show: a line per setup, and a column per claim.
type overview struct {
	names, claims, costs []column
	lines                int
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

// overview builds the table.
func (m *Matrix) overview(o TableOptions) *overview {
	var setups []Setup
	for _, name := range m.settings() {
		tried := func(r Row) bool { return r.Name == name && slices.ContainsFunc(r.Cells, Cell.Tried) }
		if !m.Interrupted || slices.ContainsFunc(m.Rows, tried) {
			setups = append(setups, m.setup(name))
		}
	}
	n := newNotation(o, m.Columns)
	v := &overview{names: nameColumns(o, setups), lines: len(setups)}
	claims := slices.Clone(m.claims())
	for _, group := range m.groups() { // such as no-crash, which has a row only where it was broken
		if !slices.Contains(claims, group) {
			claims = append(claims, group)
		}
	}
	for _, claim := range claims {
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
		v.figures = []string{"avail, stale: requests served and stale reads, over partitions of each size",
			"r/w ms: median read/write latency without faults", "-: nothing to measure"}
		for _, note := range m.costNotes() {
			rows := v.nameRows(func(i int) bool { return slices.Contains(note.Rows, setups[i].Row) })
			v.figures = append(v.figures, fmt.Sprintf("%s of %s: %s", note.Figure, rows, note.Text))
		}
	}
	for _, line := range m.zones() {
		v.figures = append(v.figures, o.clean(line))
	}
	return v
}

// nameRows lists some lines of the table. It omits the quorums of a setting whose lines are all selected.
func (v *overview) nameRows(selected func(line int) bool) string {
	var names []string
	for i, setting := range v.names[0].cells {
		name := setting.text
		for k, other := range v.names[0].cells {
			if other.text == setting.text && !selected(k) && len(v.names) > 1 {
				name = setting.text + " " + v.names[1].cells[i].text
			}
		}
		if selected(i) && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return strings.Join(names, ", ")
}

// footnoteMark follows the sign of a cell whose faults are listed below the table.
const footnoteMark = "*"

// removeFaults leaves one sign in each cell of the claims' columns. It returns a footnote for each text that it has
// shortened.
func (v *overview) removeFaults() (footnotes []string) {
	for _, c := range v.claims {
		for i, e := range c.cells {
			same := func(other entry) bool { return other.text == e.text }
			if e.text != e.sign && slices.IndexFunc(c.cells, same) == i {
				rows := v.nameRows(func(line int) bool { return same(c.cells[line]) })
				footnotes = append(footnotes, fmt.Sprintf("%s: %s (%s)", c.head, e.explanation, rows))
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
}

func newNotation(o TableOptions, mixes []string) *notation {
	// The legend always contrasts the two ways of being broken.
	return &notation{o: o, mixes: mixes, used: map[*mark]bool{heldMark: true, brokenMark: true, alarmMark: true}}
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
		e.color = cmp.Or(e.color, k.color)
		e.text = strings.TrimSpace(e.text + " " + n.sign(k) + " " + n.o.clean(strings.Join(mixes, ", ")))
		e.sign = cmp.Or(e.sign, n.sign(k))
		phrases = append(phrases, n.phrase(k, mixes))
	}
	for _, k := range []*mark{alarmMark, marks[RunFailed], marks[Silent], marks[Undecided], brokenMark} {
		if mixes := under[k]; mixes != nil {
			add(k, n.causes(mixes))
		}
	}
	if e.text == "" && under[heldMark] != nil {
		add(heldMark, nil)
	}
	broken := slices.Concat(under[alarmMark], under[brokenMark])
	if uncaught := notIncluding(under[marks[NotSeen]], broken); len(uncaught) > 0 {
		add(marks[NotSeen], n.causes(uncaught))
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
func (n *notation) causes(mixes []string) []string {
	if len(n.mixes) == 1 || slices.Contains(mixes, noFaults) {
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

func faultsOf(mix string) (faults []string) {
	switch mix {
	case noFaults:
		return nil
	case allFaults:
		all, _ := nemesis.Parse(allFaults) // a valid list
		for _, f := range all {
			faults = append(faults, f.Kind)
		}
		return faults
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
	names := slices.Clone(n.mixes)
	if i := slices.Index(names, allFaults); i >= 0 {
		names[i] += " (a mix of many kinds)"
	}
	mixes = []string{"Faults: " + n.o.clean(strings.Join(names, ", ")) + "."}
	if len(n.mixes) > 1 && slices.Contains(n.mixes, noFaults) {
		bare := "A plain " + n.sign(brokenMark)
		if k := marks[NotSeen]; n.used[k] {
			bare += " or " + n.sign(k)
		}
		mixes = append(mixes, bare+" applies even without faults.")
	}
	return signs, mixes
}
