package view

import (
	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

// mostListed is how many items of a gap a sentence names.
const mostListed = 20

// Summary returns the verdict and what qualifies it, in lines of a width.
func (h *Hunt) Summary(width int) string {
	p := h.begin()
	if h.Stopped {
		return h.end(p, width)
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
	if h.Untested != nil {
		p.say("Not tested: " + ledger.Largest(h.Untested, 200) + ".")
	}
	return h.end(p, width)
}

// Text returns the whole report, in lines of a width.
func (h *Hunt) Text(width int) string {
	p := h.begin()
	p.say(h.Method...)
	if !h.Stopped {
		p.add(h.Claims.block())
		p.say(h.ClaimNotes...)
		if h.Ledger != nil {
			p.add(report.Embedded{Text: h.Ledger.GridText(width)})
		}
		p.say(h.Faults.sentence(), h.Scenarios.sentence(), h.Inapplicable.sentence())
		p.add(h.Code.block())
	}
	p.say(h.Reached...)
	for _, g := range h.Gaps {
		if g.Noun == "" || !h.Stopped {
			p.say(g.sentence())
		}
	}
	p.add(report.List{Intro: h.Uncounted.Title + ":", Items: report.Items(h.Uncounted.Items...)})
	p.add(h.omissions()...)
	return h.end(p, width)
}

func (h *Hunt) begin() (p blocks) {
	p.say("Hunted " + h.Title + ": " + h.Size + ".")
	p.say(h.Remarks...)
	return p
}

func (h *Hunt) omissions() (p blocks) {
	for _, o := range h.Omissions {
		p.say("Not tested: " + o + ".")
	}
	return p
}

// end adds the verdict, and returns the text.
func (h *Hunt) end(p blocks, width int) string {
	if h.Causes == nil && h.Doubts == nil {
		p.say("HELD: " + h.Answer + ".")
	}
	for _, d := range h.Doubts {
		p.say("UNKNOWN: " + d + ".")
	}
	p.say(h.Remedies...)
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
	return (&report.Report{Body: p}).Text(width)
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

func (t Table) block() report.Table { return report.Table{Rows: t, Names: 1} }

type blocks []report.Block

func (b *blocks) add(more ...report.Block) { *b = append(*b, more...) }
func (b *blocks) say(sentences ...string)  { b.add(report.Paragraphs(sentences...)...) }
