package table

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/results/rundir"
)

// Markdown writes a summary in GitHub's dialect: the verdict, the cells that need attention, and the
// table that terminals show. Links are relative to the current directory.
func (m *Matrix) Markdown(w io.Writer) error {
	_, err := io.WriteString(w, m.markdown("."))
	return err
}

// saveMarkdown also links to the other files in dir.
func (m *Matrix) saveMarkdown(w io.Writer, dir string) error {
	_, err := fmt.Fprintf(w, "%s\nRates, reasons and all costs are in [%[2]s](%[2]s) and [%[3]s](%[3]s).\n",
		m.markdown(dir), savedPage, savedJSON)
	return err
}

func (m *Matrix) markdown(dir string) string {
	var b strings.Builder
	title, about := titleParts(m.Title)
	if title != "" {
		fmt.Fprintf(&b, "### %s\n\n", mdText(title))
	}
	word, _, says := m.verdict()
	fmt.Fprintf(&b, "**%s**: %s.\n\n", word, says)
	for _, s := range []State{Surprise, RunFailed, Silent, Undecided} {
		m.markdownList(&b, s, dir)
	}
	v := m.overview(TableOptions{}, false)
	columns := slices.Concat(v.names, v.claims, v.costs)
	line := func(cell func(column) string) {
		for _, c := range columns {
			fmt.Fprintf(&b, "| %s ", mdText(cell(c)))
		}
		b.WriteString("|\n")
	}
	line(func(c column) string { return c.above + c.head })
	line(func(c column) string {
		if c.right {
			return "--:"
		}
		return "---"
	})
	for i := range v.lines {
		line(func(c column) string { return c.cells[i].text })
	}
	b.WriteString("\n")
	notes := []string{strings.Join(v.marks, "; "), strings.Join(v.mixes, " "), strings.Join(v.figures, "; "),
		about, m.Tested}
	if m.CrossCheck.Keys > 0 {
		notes = append(notes, m.CrossCheck.String())
	}
	for _, note := range append(notes, m.notes(false)...) {
		if note != "" {
			fmt.Fprintf(&b, "- %s\n", mdText(note))
		}
	}
	m.markdownEvidence(&b)
	m.markdownAdvice(&b)
	if m.Command != "" {
		fmt.Fprintf(&b, "\nMade by `%s`.\n", strings.ReplaceAll(m.Command, "`", ""))
	}
	return b.String()
}

// markdownList lists the cells in a state, if there are any.
func (m *Matrix) markdownList(b *strings.Builder, s State, dir string) {
	all, cells := m.tales(s)
	if cells == 0 {
		return
	}
	fmt.Fprintf(b, "**%s**\n\n", headings[s])
	for _, t := range all[:min(len(all), mostTales)] {
		b.WriteString("- " + mdText(t.text(s)))
		if t.sum.Path != "" {
			fmt.Fprintf(b, " ([counterexample](<%s>))", mdPath.Replace(rundir.LinkTo(dir, t.sum.Path)))
		}
		b.WriteString("\n")
	}
	if more := len(all) - mostTales; more > 0 {
		fmt.Fprintf(b, "- and %d more\n", more)
	}
	b.WriteString("\n")
}

var (
	mdEscape = strings.NewReplacer("|", `\|`, "\n", " ", "\r", " ", "<", "&lt;", ">", "&gt;", "&", "&amp;", "*", `\*`, "_", `\_`, "`", "\\`", "[", `\[`, "]", `\]`, `\`, `\\`)
	mdPath   = strings.NewReplacer("|", "%7C", "\n", "%0A", "\r", "%0D", "<", "%3C", ">", "%3E")
)

// MarkdownText escapes text for Markdown.
func MarkdownText(s string) string { return mdText(s) }

// mdText escapes text for a Markdown table.
func mdText(s string) string { return mdEscape.Replace(s) }
