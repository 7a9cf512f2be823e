package view

import (
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// mostListed is how many items of a gap a sentence names.
const mostListed = 20

// Summary returns the verdict and what qualifies it, in lines of a width.
func (h *Hunt) Summary(width int) string {
	p := h.begin(width)
	if h.Stopped {
		return h.end(p)
	}
	p.say(h.Reached...)
	var missed []string
	for _, g := range h.Gaps {
		if g.Noun == "" {
			p.say(g.sentence())
		} else {
			missed = append(missed, textfmt.Plural(len(g.Items), g.Noun))
		}
	}
	if missed != nil {
		p.say("Never reached: " + textfmt.List(missed) + "; the report lists them.")
	}
	if h.Uncounted.Items != nil {
		p.say(h.Uncounted.Title + ".")
	}
	p.say(h.Bound)
	return h.end(p)
}

// Text returns the whole report, in lines of a width.
func (h *Hunt) Text(width int) string {
	p := h.begin(width)
	p.say(h.Method...)
	if !h.Stopped {
		p.table(h.Claims)
		p.say(h.ClaimNotes...)
		if h.Ledger != nil {
			p.WriteString(h.Ledger.GridText(width))
		}
		p.say(h.Faults.sentence(), h.Scenarios.sentence(), h.Inapplicable.sentence())
		p.table(h.Code)
	}
	p.say(h.Reached...)
	for _, g := range h.Gaps {
		if g.Noun == "" || !h.Stopped {
			p.say(g.sentence())
		}
	}
	if h.Uncounted.Items != nil {
		p.say(h.Uncounted.Title + ":")
	}
	for _, item := range h.Uncounted.Items {
		p.WriteString(textfmt.Wrap(width, "  ", "    ", textfmt.Printable(item)))
	}
	return h.end(p)
}

func (h *Hunt) begin(width int) *printer {
	p := &printer{width: width}
	p.say("Hunted " + h.Title + ": " + h.Size + ".")
	p.say(h.Remarks...)
	return p
}

// end adds the verdict, and returns the text.
func (h *Hunt) end(p *printer) string {
	for _, o := range h.Omissions {
		p.say("Not tested: " + o + ".")
	}
	if h.Causes == nil && h.Doubts == nil {
		p.say("HELD: " + h.Answer + ".")
	}
	for _, d := range h.Doubts {
		p.say("UNKNOWN: " + d + ".")
	}
	for _, c := range h.Causes {
		for i, f := range c.Failures {
			if i == 0 {
				p.say(f.String(), f.Origin)
			} else {
				p.say("Probably the same cause: "+f.Title+": "+f.Reason, f.Origin)
			}
		}
		p.say(c.Evidence)
	}
	return p.String()
}

func (f Failure) String() string {
	if f.Broken {
		return "BROKEN: " + f.Title + ": " + f.Reason
	}
	return "FAILED: " + f.Title + ": " + f.Reason
}

func (l List) sentence() string {
	if len(l.Items) == 0 {
		return ""
	}
	return l.Title + ": " + textfmt.List(l.Items) + "."
}

func (c Counts) sentence() string {
	l := List{Title: c.Title}
	for _, row := range c.Rows {
		l.Items = append(l.Items, row.Name+" "+textfmt.Count(row.Runs))
	}
	return l.sentence()
}

func (g Gap) sentence() string {
	if g.Noun == "" {
		return g.Title + ": " + textfmt.CodeList(g.Items, mostListed) + "."
	}
	if more := len(g.Items) - mostListed; more > 0 {
		g.Items = append(g.Items[:mostListed:mostListed], textfmt.Count(more)+" more")
	}
	return List{g.Title, g.Items}.sentence()
}

type printer struct {
	strings.Builder
	width int
}

// say starts a line for each sentence that is not empty.
func (p *printer) say(sentences ...string) {
	for _, s := range sentences {
		if s != "" {
			p.WriteString(textfmt.Wrap(p.width, "", "  ", textfmt.Printable(s)))
		}
	}
}

func (p *printer) table(t Table) {
	if t == nil {
		return
	}
	rows := make([][]string, len(t))
	for i, row := range t {
		for _, cell := range row {
			rows[i] = append(rows[i], textfmt.Printable(cell))
		}
	}
	p.WriteString("\n" + textfmt.Columns(p.width, rows) + "\n")
}
