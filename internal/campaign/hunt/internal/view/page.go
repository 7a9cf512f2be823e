package view

import (
	"fmt"
	"io"
	"slices"

	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/label"
)

const style = `
.names { display: flex; flex-wrap: wrap; gap: 6px; list-style: none; margin: 6px 0; padding: 0; }
.names li { padding: 1px 8px; background: var(--panel); border: 1px solid var(--line); border-radius: 6px; }
.pair { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 420px), 1fr)); gap: 0 40px; }
.pair table { width: 100%; max-width: 720px; }
.share { width: 35%; }
.share svg { width: 100%; height: 9px; fill: var(--ok); }`

var (
	bars = report.Templates(`<div class="pair">{{range $c := .}}{{if .Rows}}<div><h3>{{.Title}}</h3>
<table class="data" aria-label="{{.Title}}">
{{range .Rows}}<tr><td>{{text .Name}}</td><td class="n">{{count .Runs}}</td><td class="share" aria-hidden="true">
<svg viewBox="0 0 {{$c.Most}} 1" preserveAspectRatio="none"><rect width="{{.Runs}}" height="1"/></svg></td></tr>
{{end}}</table></div>{{end}}{{end}}</div>`)
	footer = report.Templates(`{{text .}} · <a href="hunt.json">hunt.json</a> · <a href="hunt.txt">hunt.txt</a>`)
)

// HTML writes a page that needs no other file and no network.
func (h *Hunt) HTML(w io.Writer) error {
	answer := report.Paragraph{Label: h.Answer, Text: h.Size + "."}
	if h.Verdict == "held" {
		answer = report.Paragraph{Label: "Held", Text: h.Answer + ". " + h.Size + "."}
	}
	lead := blocks{answer, report.List{Verdict: "unknown", Items: report.Items(h.Doubts...)}}
	method := append(report.Paragraphs(h.Method...),
		report.Titled(h.Uncounted.Title, report.List{Items: report.Items(h.Uncounted.Items...)}),
		report.Command{Label: "Hunt again", Line: h.Command})
	title := h.Title
	if h.Setting != h.Subject {
		title = h.Subject + ": " + title
	}
	r := report.Report{
		Verdict: report.Verdict(h.Verdict), Title: "Hunt of " + title, Style: style,
		Lead:   slices.Concat(lead, report.Paragraphs(h.Remedies...), h.omissions(), report.Paragraphs(h.Bound), report.Paragraphs(h.Remarks...)),
		Body:   []report.Block{h.failures(), h.unreached(), h.covered(), report.Titled("How it ran", method...)},
		Footer: []report.Block{report.Embedded{HTML: footer, Data: h.Build}},
	}
	return r.HTML(w)
}

func (h *Hunt) failures() report.Section {
	var b blocks
	for _, c := range h.Causes {
		list := report.List{Verdict: "broken"}
		for i, f := range c.Failures {
			it := f.item()
			if i > 0 {
				it.Title = "Probably the same cause: " + f.Title
			} else if !f.Broken {
				it.Title = "Not carried out: " + f.Title
			}
			list.Items = append(list.Items, it)

			if f.Original != nil {
				original := f.Original.item()
				original.Title = "Before shrinking: " + original.Title
				list.Items = append(list.Items, original)
			}
		}
		b.add(list)
		b.say(c.Evidence)
	}
	return report.Titled("Failures", b...)
}

func (f *Failure) item() report.Item {
	it := report.Item{Title: f.Title, Text: f.Reason, Steps: f.Steps, Link: f.Link, Command: f.Command}
	if f.Faults != "" {
		it.Facts = []string{"Faults: " + f.Faults}
	}
	it.Facts = append(it.Facts, f.Origin)
	it.Other = report.Command{Label: label.PortableCode, Line: f.Local}
	return it
}

func (h *Hunt) unreached() report.Section {
	const mostUnfolded = 24
	var b blocks
	if h.Stopped {
		b.say("The hunt stopped at its first failure. With --keep-going it continues.")
	}
	for _, g := range h.Gaps {
		var names report.Block = report.List{Class: "names mono", Items: report.Items(g.Items...)}
		if len(g.Items) > mostUnfolded {
			names = folded("Show all "+textfmt.Count(len(g.Items)), names)
		}
		b.add(report.Titled(g.Title, names))
	}
	if len(h.Gaps) == 0 && !h.Stopped {
		b.say("The hunt recorded no fault, scenario or claim that it missed.")
	}
	b.say("Faults that the hunt could not choose are not listed. --nemesis selects others.")
	items := report.Items(h.Inapplicable.Items...)
	b.add(folded(fmt.Sprintf("%s (%d)", h.Inapplicable.Title, len(items)), report.List{Items: items}))
	return report.Titled("Never reached", b...)
}

func (h *Hunt) covered() report.Section {
	b := blocks{report.Titled("Runs per claim", h.Claims.block())}
	if h.Claims == nil {
		b.say("No new run checked a claim.")
	}
	b.say(h.ClaimNotes...)
	if h.Ledger != nil {
		b.add(report.Titled("Claims by faults", h.Ledger.GridTable("")))
	}
	b.say(h.Reached...)
	b.add(report.Embedded{HTML: bars, Data: []Counts{h.Faults, h.Scenarios}})
	if h.Code != nil {
		b.add(report.Titled("Code that the nodes executed", h.Code.block(), folded("All packages", h.Packages.block()),
			report.Command{Label: "Show the lines", Line: h.CoverCommand}))
	}
	return report.Titled("Covered", b...)
}

func folded(title string, content ...report.Block) report.Section {
	return report.Section{Title: title, Blocks: content, Folded: true}
}
