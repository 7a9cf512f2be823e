// Package report is the model of a campaign's report, with writers for text, Markdown and HTML.
// Any string may contain foreign text, which each writer escapes. Blocks without content are left out.
package report

import (
	"fmt"
	"html/template"
	"slices"
)

// A Report is a sequence of blocks. Lead is the first screen, and Body has the details.
type Report struct {
	Title              string // Text has no title.
	Lead, Body, Footer []Block

	// The other fields apply only to the page.
	Verdict Verdict
	Answer  string  // replaces the word of the verdict
	Name    string  // replaces the title in the browser's tab
	About   []Block // stands under the title
	Style   template.CSS
}

// A Verdict is "held", "broken", "failed", or a word for an open result, such as "unknown".
type Verdict string

// Mark returns the sign of the verdict.
func (v Verdict) Mark() string {
	switch v {
	case "held":
		return "✓"
	case "broken":
		return "✗"
	case "failed":
		return "!"
	}
	return "?"
}

// Class returns the CSS class that colours the verdict.
func (v Verdict) Class() string {
	switch v {
	case "held":
		return "held"
	case "broken", "failed":
		return "broken"
	}
	return "unknown"
}

// A Block is a part of a report. Its HTML is the template that has the name of its type.
type Block interface {
	empty() bool
	text(width int) string
	markdown() string
}

// A Section is blocks under a heading.
type Section struct {
	Title  string
	Blocks []Block
	Class  string // for the style sheet
	Folded bool   // The page shows only the title until it is selected.
}

// A Paragraph is a text after an optional label.
type Paragraph struct {
	Label, Text string
	Soft        bool
}

// A Command is a command line or a path, which is never wrapped.
type Command struct{ Label, Line string }

// A List is items after an optional sentence.
type List struct {
	Intro   string
	Items   []Item
	Verdict Verdict // of all items, if they have one
	Class   string  // for the style sheet
}

// An Item is an entry of a list. It needs a Title or a Text.
type Item struct {
	Title, Text string
	Steps       []string // are numbered
	Facts       []string // a line each
	Command     string
	// Other is a further command, whose label is a sentence that says what it is for.
	Other Command
	// Snippet has lines to copy into a file, and SnippetUse says why.
	SnippetUse string
	Snippet    []string
	// Path is the directory of a counterexample, and Link is its URL relative to the report.
	Path, Link string
}

// A Table has its headings in the first row. The first Names columns are text, and the others are figures.
type Table struct {
	Caption string
	Rows    [][]string
	Names   int
	// Verdicts colours some cells of a page, by their indices in Rows. Their text must say the same.
	Verdicts map[[2]int]Verdict
}

// VerdictAt returns the verdict of a cell, or "".
func (t Table) VerdictAt(row, column int) Verdict { return t.Verdicts[[2]int{row, column}] }

// Embedded is content with a layout of its own, such as a chart. Text is not wrapped, and Markdown omits
// the block.
type Embedded struct {
	Text string
	HTML *template.Template
	Data any // for HTML
}

func (s Section) empty() bool   { return len(filled(s.Blocks)) == 0 }
func (p Paragraph) empty() bool { return p.Label == "" && p.Text == "" }
func (c Command) empty() bool   { return c.Line == "" }
func (l List) empty() bool      { return len(l.Items) == 0 }
func (t Table) empty() bool     { return len(t.Rows) == 0 }
func (e Embedded) empty() bool  { return e.Text == "" && e.HTML == nil }

func filled(blocks []Block) []Block { return slices.DeleteFunc(slices.Clone(blocks), Block.empty) }

// Titled returns a section.
func Titled(title string, blocks ...Block) Section { return Section{Title: title, Blocks: blocks} }

// Paragraphs returns a paragraph for each text.
func Paragraphs(texts ...string) (blocks []Block) {
	for _, text := range texts {
		blocks = append(blocks, Paragraph{Text: text})
	}
	return blocks
}

// Items returns an item for each text that is not empty.
func Items(texts ...string) (items []Item) {
	for _, text := range texts {
		if text != "" {
			items = append(items, Item{Text: text})
		}
	}
	return items
}

// Numbered returns each step after its number.
func Numbered(steps []string) (lines []string) {
	for i, step := range steps {
		lines = append(lines, fmt.Sprintf("%d. %s", i+1, step))
	}
	return lines
}
