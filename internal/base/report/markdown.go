package report

import (
	"regexp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

var (
	textEscapes = strings.NewReplacer("|", `\|`, "\n", " ", "\r", " ", "<", "&lt;", ">", "&gt;", "&", "&amp;",
		"~", `\~`, "*", `\*`, "_", `\_`, "`", "\\`", "[", `\[`, "]", `\]`, `\`, `\\`)
	linkEscapes = strings.NewReplacer("|", "%7C", "\n", "%0A", "\r", "%0D", "<", "%3C", ">", "%3E")

	// plainWord matches text that a code span can hold anywhere, even in a table.
	plainWord = regexp.MustCompile(`[^\s|<>\[\]"\\\x60]+`)
	// autoMarkup matches what GitHub turns into a link, a mention, an emoji or a formula. Escapes do not prevent all.
	autoMarkup = regexp.MustCompile(`(?i)://|www\.|@[\w.-]*\.[\w-]*[a-z]|\B@[a-z]|\B:[\w+-]+:|\$`)
)

// MarkdownText escapes text for Markdown. A word such as a URL becomes a code span.
func MarkdownText(s string) string {
	var out strings.Builder
	written := 0
	for _, at := range plainWord.FindAllStringIndex(s, -1) {
		if word := s[at[0]:at[1]]; autoMarkup.MatchString(word) {
			out.WriteString(textEscapes.Replace(s[written:at[0]]) + code(word))
			written = at[1]
		}
	}
	return out.String() + textEscapes.Replace(s[written:])
}

// Markdown returns the report in GitHub's dialect. It is also safe to print to the log of a CI job.
func (r *Report) Markdown() string {
	body := markdownOf(slices.Concat(r.Lead, r.Body, r.Footer))
	return textfmt.Terminal(enclose("### ", r.Title, "\n\n") + body + "\n")
}

func markdownOf(blocks []Block) string {
	var parts []string
	for _, block := range filled(blocks) {
		parts = append(parts, block.markdown())
	}
	return join("\n\n", parts...)
}

// enclose escapes a text and adds markup. An empty text stays empty.
func enclose(before, text, after string) string {
	if text == "" {
		return ""
	}
	return before + MarkdownText(text) + after
}

// code returns a code span whose delimiter does not occur in the text.
func code(text string) string {
	if text == "" {
		return ""
	}
	fence, pad := "`", ""
	for strings.Contains(text, fence) {
		fence, pad = fence+"`", " "
	}
	return fence + pad + textfmt.Printable(text) + pad + fence
}

func (s Section) markdown() string { return enclose("#### ", s.Title, "\n\n") + markdownOf(s.Blocks) }
func (p Paragraph) markdown() string {
	return join(": ", enclose("**", p.Label, "**"), MarkdownText(p.Text))
}
func (c Command) markdown() string  { return enclose("", c.Label, ": ") + code(c.Line) }
func (e Embedded) markdown() string { return "" }

func (l List) markdown() string {
	entries := []string{MarkdownText(l.Intro)}
	for _, it := range l.Items {
		lines := []string{Paragraph{Label: it.Title, Text: it.Text}.markdown()}
		if it.Link != "" {
			lines[0] += " ([counterexample](<" + linkEscapes.Replace(it.Link) + ">))"
		}
		for _, step := range Numbered(it.Steps) {
			lines = append(lines, strings.Replace(MarkdownText(step), ".", `\.`, 1)) // A nested list would absorb the facts.
		}
		for _, fact := range it.Facts {
			lines = append(lines, MarkdownText(fact))
		}
		if !strings.Contains(it.Command, it.Path) {
			lines = append(lines, "Saved in "+code(it.Path))
		}
		lines = append(lines, code(it.Command))
		if it.Other.Line != "" {
			lines = append(lines, MarkdownText(it.Other.Label), code(it.Other.Line))
		}
		lines = append(lines, MarkdownText(it.SnippetUse))
		entry := "- " + join("  \n  ", lines...)
		if it.Snippet != nil {
			entry += "\n"
		}
		for _, line := range it.Snippet {
			entry += "\n      " + textfmt.Printable(line)
		}
		entries = append(entries, entry)
	}
	return join("\n", entries...)
}

func (t Table) markdown() string {
	var lines []string
	for i, row := range t.escaped(MarkdownText) {
		lines = append(lines, "| "+strings.Join(row, " | ")+" |")
		if i == 0 {
			lines = append(lines, "|"+strings.Repeat(" --- |", t.Names)+strings.Repeat(" --: |", len(row)-t.Names))
		}
	}
	return enclose("", t.Caption, ":\n\n") + strings.Join(lines, "\n")
}
