package table

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/results/internal/command"
)

// tale is a line about cells in one state, with their counts added up.
type tale struct {
	claims, settings, columns []string
	sum                       Cell
}

// tales returns the lines about the cells in a state. Claims with the same
// description share a line, and so do settings with the same cause.
func (m *Matrix) tales(s State) []*tale {
	var all []*tale
	for i := range m.Rows {
		r := &m.Rows[i]
		t := &tale{claims: []string{r.Group}, settings: []string{m.Label(r.Name)}}
		for j, column := range m.Columns {
			if c := r.cell(j); c.State() == s {
				t.columns = append(t.columns, column)
				t.sum.add(s, &c)
			}
		}
		same := slices.IndexFunc(all, func(o *tale) bool {
			return slices.Equal(o.settings, t.settings) && o.sum == t.sum && slices.Equal(o.columns, t.columns)
		})
		switch {
		case t.columns == nil:
		case same >= 0:
			all[same].claims = append(all[same].claims, r.Group)
		default:
			all = append(all, t)
		}
	}
	var told []*tale
	for _, t := range all {
		same := slices.IndexFunc(told, func(o *tale) bool {
			return t.sum.Cause != "" && o.sum.Cause == t.sum.Cause && o.sum.Path == t.sum.Path &&
				slices.Equal(o.claims, t.claims) && slices.Equal(o.columns, t.columns)
		})
		if same < 0 {
			told = append(told, t)
			continue
		}
		told[same].settings = append(told[same].settings, t.settings...)
		told[same].sum.add(s, &t.sum)
	}
	return told
}

// add adds the counts of another cell that say why it is in the state s.
func (c *Cell) add(s State, o *Cell) {
	c.Runs += o.Runs
	c.Cause, c.Path = cmp.Or(c.Cause, o.Cause), cmp.Or(c.Path, o.Path)
	switch s {
	case Surprise:
		c.Broken += o.Broken
	case RunFailed:
		c.Failed += o.Failed
	case Undecided:
		c.Unknown += o.Unknown
	case Silent:
		c.Enough = max(c.Enough, o.Enough)
	}
}

func (t *tale) text(s State) string {
	what := t.sum.happened(s)
	if s == Surprise { // the heading says the rest
		what = fmt.Sprintf("%d of %s", t.sum.Broken, textfmt.Plural(t.sum.Runs, "run"))
	} else if t.sum.Cause != "" && s != Silent {
		what += "; " + t.sum.Cause
	}
	return fmt.Sprintf("%s: %s under %s: %s",
		strings.Join(t.claims, ", "), strings.Join(t.settings, ", "), strings.Join(t.columns, ", "), what)
}

// mostTales is how many lines there are about a state, unless Verbose.
const mostTales = 10

// cellList lists the cells in a state. link returns the address of a run directory.
func (m *Matrix) cellList(s State, verbose bool, link func(path string) string) (list report.List) {
	for _, t := range m.tales(s) {
		item := report.Item{Text: t.text(s)}
		if t.sum.Path != "" {
			item.Link = link(t.sum.Path)
		}
		list.Items = append(list.Items, item)
	}
	if more := len(list.Items) - mostTales; more > 0 && !verbose {
		list.Items = append(list.Items[:mostTales], report.Item{Text: fmt.Sprintf("and %d more (see -v)", more)})
	}
	return list
}

// notable prints the cells that need a look, the most urgent last.
func (m *Matrix) notable(b *strings.Builder, o TableOptions) {
	for _, s := range []State{Undecided, RunFailed, Silent, Surprise} {
		for i, item := range m.cellList(s, o.Verbose, o.clean).Items {
			if i == 0 {
				heading := strings.TrimSuffix(textfmt.Wrap(o.Width, "", "  ", headings[s]+":"), "\n")
				b.WriteString("\n" + o.paint(marks[s].color, heading) + "\n")
			}
			b.WriteString(textfmt.Wrap(o.Width, "  ", "    ", o.clean(item.Text)))
			if item.Link != "" {
				fmt.Fprintf(b, "    %s\n", item.Link)
			}
		}
	}
}

// conclude prints the verdict, the amount of evidence, the saved files and the next command.
func (m *Matrix) conclude(b *strings.Builder, o TableOptions, dir string, brief bool) {
	if o.Verbose && m.Ledger != nil {
		b.WriteString("\n" + m.Ledger.GridText(o.Width))
	}
	v := m.verdict()
	b.WriteString("\n" + o.paint(v.color, v.word) + textfmt.Wrap(o.Width-len(v.word), ": ", "  ", v.sentence()))
	notes := append(m.notes(o.Verbose), m.Thoroughness())
	if !brief {
		notes = append(notes, m.effort()...)
	}
	for _, note := range xslices.Without(notes, "") {
		b.WriteString(textfmt.Wrap(o.Width, "", "  ", o.clean(note)))
	}

	hint := func(label, text string) { fmt.Fprintf(b, "%-11s %s\n", label+":", o.clean(text)) }
	if dir != "" {
		hint("Page", filepath.ToSlash(filepath.Join(dir, savedPage)))
	}
	paths, next := m.counterexamples()
	if len(paths) > 0 && !brief {
		hint("Saved", textfmt.Plural(len(paths), "counterexample")+" in "+path.Dir(next))
	}
	if next != "" && m.Simulated {
		hint("Shrink one", textfmt.Command(command.With("shrink", next)))
	}
	if o.Verbose && m.Command != "" {
		hint("Run again", m.Command)
	}
}

// effort says how much was tested. A sentence may be empty.
func (m *Matrix) effort() []string {
	if m.CrossCheck.Keys == 0 {
		return []string{m.Tested}
	}
	return []string{m.Tested, m.CrossCheck.String() + "."}
}

// verdict puts the exit status into words. It is only about the promises, and detail is an optional sentence.
type verdict struct{ word, color, says, detail string }

func (v verdict) sentence() string { return joinWords(v.says+".", v.detail) }

// onlyExpectedBreaks is the detail of a matrix that holds although some of its cells are broken.
const onlyExpectedBreaks = "The rows broke only claims that they do not promise."

// badge is the verdict above a page, where "every promise held" would seem to contradict the broken cells.
func (v verdict) badge() string {
	if v.detail == onlyExpectedBreaks {
		return "results are as expected"
	}
	return v.says
}

func (m *Matrix) verdict() verdict {
	const red, yellow, green = "1;91", "1;33", "1;32"
	promised, expectedBreak := false, false
	m.each(func(_ *Row, _ string, c *Cell) {
		promised = promised || (c.Tried() && c.Expected == Holds)
		expectedBreak = expectedBreak || c.mark() == brokenMark
	})

	held := "every promise held"
	if m.Ledger != nil && m.Ledger.OmitsClaims() {
		held = "every checked promise held"
	}

	switch status := m.ExitStatus(); {
	case status == command.ExitBroken && !m.states()[Surprise]:
		return verdict{"BROKEN", red, "a promise was broken", "It happened in a run that measured costs."}
	case status == command.ExitBroken:
		return verdict{"BROKEN", red, "a promise was broken", ""}
	case status == command.ExitInterrupted:
		return verdict{"INTERRUPTED", yellow, "the runs did not finish", "No promise was broken so far."}
	case status == command.ExitFailed:
		return verdict{"FAILED", yellow, "a run failed", "No promise was broken in the others."}
	case status == command.ExitUnknown && m.states()[Silent]:
		return verdict{"UNKNOWN", yellow, "a canary is no longer broken", "No promise was broken."}
	case status == command.ExitUnknown:
		return verdict{"UNKNOWN", yellow, "evidence is missing", "No promise was broken."}
	case !promised:
		return verdict{"HELD", green, "nothing was promised", ""}
	case expectedBreak:
		return verdict{"HELD", green, held, onlyExpectedBreaks}
	}
	return verdict{"HELD", green, held, ""}
}

// counterexamples returns their run directories, each once, and the most interesting one.
func (m *Matrix) counterexamples() (paths []string, first string) {
	urgent := false
	m.each(func(_ *Row, _ string, c *Cell) {
		if c.Path == "" {
			return
		}
		paths = xslices.AppendNew(paths, c.Path)
		if surprise := c.State() == Surprise; first == "" || surprise && !urgent {
			first, urgent = c.Path, surprise
		}
	})
	return paths, first
}

// Tell says what happened in a cell that is not plainly as expected.
func (c Cell) Tell() string {
	s := c.happened(c.State())
	if c.Cause != "" && c.Broken == 0 {
		return s + "; " + c.Cause
	}
	if c.Note != "" {
		s += "; " + c.Note
	}
	return s
}

// happened says what made the state of a cell, or of several together.
func (c *Cell) happened(s State) string {
	switch s {
	case Surprise:
		return fmt.Sprintf("%d of %s broke it", c.Broken, textfmt.Plural(c.Runs, "run"))
	case RunFailed:
		return fmt.Sprintf("%d of %s failed", c.Failed, textfmt.Plural(c.Runs+c.Failed, "run"))
	case Undecided:
		return fmt.Sprintf("%d of %s were undecided", c.Unknown, textfmt.Plural(c.Runs, "run"))
	case Silent:
		return fmt.Sprintf("0 of %d runs broke it, and %d such runs cannot be chance: "+
			"look for a fault that no longer takes effect, or a check that no longer detects the violation",
			c.Runs, c.Enough)
	case NotSeen:
		_, hi := checkers.Wilson(c.ordinary())
		return fmt.Sprintf("0 of %s broke it, so fewer than %s %% do (95 %%)", textfmt.Plural(c.Runs, "run"), textfmt.Rate(hi))
	}
	return ""
}
