package table

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/results/internal/command"
)

// tale is a line about cells in one state, with their counts added up.
type tale struct {
	claims, settings, columns []string
	sum                       Cell
}

// tales returns the lines about the cells in a state, and the number of those cells. Claims with the same
// description share a line, and so do settings with the same cause.
func (m *Matrix) tales(s State) (all []*tale, cells int) {
	for i := range m.Rows {
		r := &m.Rows[i]
		t := &tale{claims: []string{r.Group}, settings: []string{m.Label(r.Name)}}
		for j, column := range m.Columns {
			if c := r.cell(j); c.State() == s {
				cells++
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
	return told, cells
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

// print writes the line, and below it where to look.
func (t *tale) print(b *strings.Builder, o TableOptions, s State) {
	b.WriteString(textfmt.Wrap(o.Width, "  ", "    ", o.clean(t.text(s))))
	if t.sum.Path != "" {
		fmt.Fprintf(b, "    %s\n", o.clean(t.sum.Path))
	}
}

// mostTales is how many lines there are about a state, unless Verbose.
const mostTales = 10

// notable prints the cells that need a look, the most urgent last.
func (m *Matrix) notable(b *strings.Builder, o TableOptions) {
	for _, s := range []State{Undecided, RunFailed, Silent, Surprise} {
		all, cells := m.tales(s)
		if cells == 0 {
			continue
		}
		heading := textfmt.Wrap(o.Width, "", "  ", headings[s]+": "+textfmt.Count(cells))
		b.WriteString("\n" + o.paint(marks[s].color, strings.TrimSuffix(heading, "\n")) + "\n")
		told := len(all)
		if !o.Verbose {
			told = min(told, mostTales)
		}
		for _, t := range all[:told] {
			t.print(b, o, s)
		}
		if more := len(all) - told; more > 0 {
			fmt.Fprintf(b, "  and %d more: see the page, or add -v\n", more)
		}
	}
}

// conclude prints the verdict, the amount of evidence, the saved files and the next command.
func (m *Matrix) conclude(b *strings.Builder, o TableOptions, dir string, brief bool) {
	if o.Verbose && m.Ledger != nil {
		b.WriteString("\n" + m.Ledger.GridText(o.Width))
	}
	word, color, says := m.verdict()
	b.WriteString("\n" + o.paint(color, word) + textfmt.Wrap(o.Width-len(word), ": ", "  ", says+"."))
	for _, note := range m.notes(o.Verbose) {
		b.WriteString(textfmt.Wrap(o.Width, "", "  ", o.clean(note)))
	}
	if brief && m.Simulated && len(m.notes(false)) == 0 {
		b.WriteString(textfmt.Wrap(o.Width, "", "  ", "Not tested: real processes and networks (--world docker), and other seeds."))
	}
	if m.Tested != "" && !brief {
		b.WriteString(textfmt.Wrap(o.Width, "", "  ", o.clean(m.Tested)))
	}
	if m.CrossCheck.Keys > 0 && !brief {
		b.WriteString(textfmt.Wrap(o.Width, "", "  ", m.CrossCheck.String()+"."))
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

// verdict is the answer to the whole matrix: a word, its colour, and the counts.
func (m *Matrix) verdict() (word, color, says string) {
	in, tried, promised, broken := map[State]int{}, 0, 0, 0 // broken: of those not promised
	m.each(func(_ *Row, _ string, c *Cell) {
		if !c.Tried() {
			return
		}
		tried++
		in[c.State()]++
		if c.Expected == Holds {
			promised++
		} else if c.Broken > 0 {
			broken++
		}
	})
	kept := "no promise was broken"
	switch status := m.ExitStatus(); {
	case status == command.ExitBroken && in[Surprise] == 0:
		return "BROKEN", "1;91", "a promise, in a run that measured costs"
	case status == command.ExitBroken:
		return "BROKEN", "1;91", fmt.Sprintf("%s of %s", textfmt.Count(in[Surprise]), textfmt.Plural(promised, "promise"))
	case status == command.ExitInterrupted:
		return "INTERRUPTED", "1;33", fmt.Sprintf("%s in the %s that had runs", kept, textfmt.Plural(tried, "verdict"))
	case status == command.ExitFailed:
		return "FAILED", "1;33", fmt.Sprintf("runs failed for %s of %s; %s", textfmt.Count(in[RunFailed]), textfmt.Plural(tried, "verdict"), kept)
	case status == command.ExitUnknown && m.Ledger != nil && in[Undecided]+in[Silent] == 0:
		return "UNKNOWN", "1;33", "evidence is missing; " + kept
	case status == command.ExitUnknown:
		return "UNKNOWN", "1;33", fmt.Sprintf("%s of %s; %s", textfmt.Count(in[Undecided]+in[Silent]), textfmt.Plural(tried, "verdict"), kept)
	}
	says = "all " + textfmt.Plural(promised, "promise")
	if promised == 0 {
		says = "nothing was promised"
	}
	if others := tried - promised; others > 0 {
		says += fmt.Sprintf("; broken, but not promised: %s of %s", textfmt.Count(broken), textfmt.Count(others))
	}
	return "HELD", "1;32", says
}

// counterexamples returns their run directories, each once, and the most interesting one.
func (m *Matrix) counterexamples() (paths []string, first string) {
	urgent := false
	m.each(func(_ *Row, _ string, c *Cell) {
		if c.Path == "" {
			return
		}
		if !slices.Contains(paths, c.Path) {
			paths = append(paths, c.Path)
		}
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
