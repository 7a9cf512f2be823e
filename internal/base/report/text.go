package report

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Text returns the report for a terminal of a width.
func (r *Report) Text(width int) string {
	return textfmt.Terminal(textOf(slices.Concat(r.Lead, r.Body, r.Footer), width))
}

func textOf(blocks []Block, width int) string {
	var b strings.Builder
	for _, block := range filled(blocks) {
		b.WriteString(block.text(width))
	}
	return b.String()
}

// join joins the parts that are not empty.
func join(separator string, parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), separator)
}

func wrap(width int, head, indent, text string) string {
	if text == "" {
		return ""
	}
	return textfmt.Wrap(width, head, indent, text)
}

func (s Section) text(width int) string {
	return "\n" + wrap(width, "", "  ", s.Title) + textOf(s.Blocks, width)
}

func (p Paragraph) text(width int) string { return wrap(width, "", "  ", join(": ", p.Label, p.Text)) }
func (c Command) text(int) string         { return textfmt.Printable(join(": ", c.Label, c.Line)) + "\n" }
func (e Embedded) text(int) string        { return e.Text }

func (l List) text(width int) string {
	const indent = "    "
	text := wrap(width, "", "  ", l.Intro)
	for _, it := range l.Items {
		head := "  "
		if l.Verdict != "" {
			head += l.Verdict.Mark() + " "
		}
		for _, line := range slices.Concat([]string{it.Title, it.Text}, Numbered(it.Steps), it.Facts) {
			if line != "" {
				text += textfmt.Wrap(width, head, indent, line)
				head = indent
			}
		}
		if !strings.Contains(it.Command, it.Path) {
			text += indent + textfmt.Printable(it.Path) + "\n"
		}
		if it.Command != "" {
			text += indent + textfmt.Printable(it.Command) + "\n"
		}
		if it.Other.Line != "" {
			text += wrap(width, indent, indent, it.Other.Label) + indent + "  " + textfmt.Printable(it.Other.Line) + "\n"
		}
		text += wrap(width, indent, indent, it.SnippetUse)
		for _, line := range it.Snippet {
			text += indent + "  " + textfmt.Printable(line) + "\n"
		}
	}
	return text
}

func (t Table) text(width int) string {
	return wrap(width, "", "  ", t.Caption) + "\n" + textfmt.Columns(width, t.escaped(textfmt.Printable)) + "\n"
}

func (t Table) escaped(escape func(string) string) [][]string {
	rows := make([][]string, len(t.Rows))
	for i, row := range t.Rows {
		for _, cell := range row {
			rows[i] = append(rows[i], escape(cell))
		}
	}
	return rows
}
