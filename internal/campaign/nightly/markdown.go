package nightly

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/results"
)

// Markdown writes the summary for the page of a CI job; nights are the earlier nightly runs.
func (s *Summary) Markdown(w io.Writer, nights []*Summary) error {
	var b strings.Builder
	fmt.Fprintf(&b, "## Nightly run of %s: %s\n\nResult: %s\n", s.Date, s.Word(), s.Headline())
	for _, x := range s.sections() {
		fmt.Fprintf(&b, "\n### %s\n\n", x.Title)
		for _, it := range x.Items {
			fmt.Fprintf(&b, "- %s\n", it.markdown())
		}
	}
	b.WriteString(gridMarkdown(s.evidence().Grid()))
	fmt.Fprintf(&b, "\n### Stages\n\n%s\n\n", s.Counts())
	b.WriteString(tableHead("stage", "cells", "runs", "operations", "checks", "broken", "unknown", "failed", "time"))
	for _, st := range s.Stages {
		t := st.total()
		numbers := counts(len(st.Cells), t.Runs, t.Ops, t.Promises, t.Broken, t.Unknown, t.Failed)
		fmt.Fprintf(&b, "| %s | %s | %s |\n", st.Name, numbers, textfmt.Span(st.Took.Round(time.Second)))
	}
	if len(nights) > 0 {
		b.WriteString("\n### Recent nightly runs\n\n")
		b.WriteString(tableHead("date", "verdict", "runs", "operations", "broken", "unknown", "failed"))
		for _, n := range append(slices.Clip(nights[max(0, len(nights)-trend+1):]), s) {
			t := n.total()
			numbers := counts(t.Runs, t.Ops, t.Broken, t.Unknown, t.Failed)
			fmt.Fprintf(&b, "| %s | %s | %s |\n", results.MarkdownText(n.Date), n.Word(), numbers)
		}
	}
	b.WriteString("\n### Legend\n\n")
	for _, t := range legend {
		fmt.Fprintf(&b, "**%s**: %s.\n", t.Name, t.Meaning)
	}
	_, err := io.WriteString(w, textfmt.Terminal(b.String())) // It is also printed to the log of a CI job.
	return err
}

func (it *item) markdown() string {
	text := results.MarkdownText(it.Text)
	if it.Where != "" {
		text = fmt.Sprintf("**%s**: %s  \n  %s", results.MarkdownText(it.Where), text, results.MarkdownText(it.Facts))
	}
	if it.Path != "" {
		text += " Saved in " + results.MarkdownText(it.Path)
	}
	if it.Command != "" {
		text += "  \n  `" + strings.ReplaceAll(textfmt.Printable(it.Command), "`", "'") + "`"
	}
	return text
}

func gridMarkdown(rows [][]string) (text string) {
	for i, row := range rows {
		for j := range row {
			row[j] = results.MarkdownText(row[j])
		}
		if i == 0 {
			text = "\n### Evidence\n\n" + ledger.Legend + ".\n\n" + tableHead(row...)
		} else {
			text += "| " + strings.Join(row, " | ") + " |\n"
		}
	}
	return text
}

func tableHead(columns ...string) string {
	return "| " + strings.Join(columns, " | ") + " |\n" + strings.Repeat("|---", len(columns)) + "|\n"
}

// counts returns cells of a table with a number each.
func counts(numbers ...int) string {
	cells := make([]string, len(numbers))
	for i, n := range numbers {
		cells[i] = textfmt.Count(n)
	}
	return strings.Join(cells, " | ")
}
