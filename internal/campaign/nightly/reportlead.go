package nightly

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/label"
	"github.com/assay-chaos/assay/results"
)

// The first screen describes one failure in full, and names a few findings of each kind.
const mostBrief = 4

// Brief returns the first screen, which has no tables. nights are the earlier nightly runs.
func Brief(s *Summary, nights []*Summary) *report.Report {
	r := s.opening(nights)
	described := false
	for _, g := range s.findings() {
		if g.title == unknownTitle && len(s.Doubts) > 0 {
			g.items = report.Items(s.Doubts...) // They include the cells with undecided runs.
		}
		list := report.List{Verdict: g.verdict}
		for _, it := range g.items[:min(len(g.items), mostBrief)] {
			switch {
			case it.Title == "":
			case g.title == acceptedTitle:
				it = report.Item{Text: it.Title + ". " + it.Text}
			case described:
				it = report.Item{Title: it.Title, Text: textfmt.Clip(it.Text, 100), Path: it.Path}
			default:
				it.Text, described = textfmt.Clip(it.Text, 400), true
			}
			list.Items = append(list.Items, it)
		}
		if more := len(g.items) - mostBrief; more > 0 {
			list.Items = append(list.Items, report.Item{Text: fmt.Sprintf("and %d more in the report", more)})
		}
		r.Body = append(r.Body, report.Titled(g.title, list))
	}
	r.Footer = []report.Block{report.Titled("", report.Command{Label: "Report", Line: filepath.Join(s.Path, pageFile)})}
	return r
}

// opening returns a report with the lines that every form begins with.
func (s *Summary) opening(nights []*Summary) *report.Report {
	return &report.Report{
		Title: s.title() + ": " + s.Word(),
		Lead: slices.Concat([]report.Block{
			report.Paragraph{Label: strings.ToUpper(s.Word()), Text: s.Headline()},
			s.changes(nights), s.trendLine(nights), s.testedLine(), s.omissionsLine(), s.nextLine(),
		}, s.remedies(), report.Paragraphs(s.evidence().Excuses()...)),
	}
}

// title names the store, which summaries of earlier releases do not record.
func (s *Summary) title() string {
	if subject := s.evidence().Subject; subject != "" {
		return "Nightly run of " + subject + " on " + s.Date
	}
	return "Nightly run of " + s.Date
}

// remedies say how to decide an unknown verdict. After a failure, evidence may be missing because of it.
func (s *Summary) remedies() []report.Block {
	if s.ExitStatus() != tally.Unknown {
		return nil
	}
	return report.Paragraphs(s.evidence().Remedies()...)
}

// Headline says in one sentence why the nightly run has its verdict.
func (s *Summary) Headline() string {
	fresh, known, accepted := s.failuresByState()
	t := s.total()
	if t.Runs+len(s.Failures) == 0 {
		return "nothing ran, so no promise was tested."
	}
	text, open := "no promise was broken", len(fresh)+len(known)
	switch {
	case open > 0:
		parts := []string{textfmt.Plural(len(fresh), "new failure")}
		parts = appendCount(parts, len(known), "known")
		text = textfmt.List(appendCount(parts, len(accepted), "accepted"))
	case len(accepted) > 0:
		text = textfmt.Plural(len(accepted), "accepted failure") + " and no other"
	}
	if open == 0 && s.ExitStatus() != tally.Held {
		text = "testing was incomplete; " + text
	}
	return fmt.Sprintf("%s in %s with %s (%s).", text, textfmt.Plural(t.Runs, "run"),
		textfmt.Plural(t.Ops, "operation"), textfmt.Span(s.Took.Round(time.Second)))
}

func appendCount(parts []string, n int, what string) []string {
	if n == 0 {
		return parts
	}
	return append(parts, textfmt.Count(n)+" "+what)
}

// changes compares the failures with those of the last nightly run.
func (s *Summary) changes(nights []*Summary) report.Paragraph {
	if len(nights) == 0 {
		return report.Paragraph{}
	}
	last := nights[len(nights)-1]
	counts := map[string]int{
		"fixed": len(s.Resolved), "retired": len(s.Retired), "not reproduced": len(s.NotReproduced),
	}
	for _, f := range s.distinct() {
		at := slices.IndexFunc(last.Failures, f.sameAs)
		switch {
		case f.Since == "" && f.Accepted == "":
			counts["new"]++
		case f.Since == "":
			counts["now accepted"]++
		case at < 0:
			counts["seen again"]++
		case f.Accepted != "" && last.Failures[at].Accepted == "":
			counts["now accepted"]++
		case f.Accepted == "" && last.Failures[at].Accepted != "":
			counts["no longer accepted"]++
		}
	}
	var parts []string
	for _, what := range []string{
		"new", "seen again", "no longer accepted", "now accepted", "fixed", "retired", "not reproduced",
	} {
		parts = appendCount(parts, counts[what], what)
	}
	if parts == nil {
		parts = []string{"none new, none fixed"}
	}
	label := fmt.Sprintf("Failures since %s (%s)", last.Date, last.Word())
	return report.Paragraph{Label: label, Text: textfmt.List(parts) + "."}
}

// sameAs matches failures of two nightly runs. Those of earlier releases have no names.
func (f *Failure) sameAs(other Failure) bool {
	if f.Name != "" && other.Name != "" {
		return f.Name == other.Name
	}
	return slices.ContainsFunc(Keys(&other), f.key().Same)
}

// recent returns the earlier nightly runs that belong to the trend.
func recent(nights []*Summary) []*Summary { return slices.Clip(nights[max(0, len(nights)-trend+1):]) }

func (s *Summary) trendLine(nights []*Summary) report.Paragraph {
	if len(nights) == 0 {
		return report.Paragraph{Label: "Trend", Text: "there is no earlier nightly run to compare with."}
	}
	all := append(recent(nights), s)
	marks := xslices.Map(all, func(n *Summary) string { return report.Verdict(n.Word()).Mark() })
	held := xslices.Count(all, func(n *Summary) bool { return n.ExitStatus() == tally.Held })
	text := fmt.Sprintf("%s (%d of %d held; the latest is last)", strings.Join(marks, " "), held, len(all))
	return report.Paragraph{Label: "Trend", Text: text}
}

// testedLine counts only the settings, claims and faults for which a run gave an answer.
func (s *Summary) testedLine() report.Paragraph {
	var stages, settings, claims, faults []string
	for _, st := range s.Stages {
		if runs := st.total().Runs; runs > 0 {
			stages = append(stages, textfmt.Plural(runs, label.WorldTag(st.Name)+" run"))
		}
	}
	if stages == nil {
		return report.Paragraph{}
	}
	onlyAccepted := s.onlyAccepted()
	for o, e := range s.evidence().Evidence {
		masked := onlyAccepted && e.Held == 0
		if e.Need == 0 || !e.Decided() || masked {
			continue
		}
		settings, claims = xslices.AppendNew(settings, o.Setting), xslices.AppendNew(claims, string(o.Claim))
		if o.Fault != ledger.NoFault {
			faults = xslices.AppendNew(faults, o.Fault)
		}
	}
	text := textfmt.List(stages) + "."
	if claims != nil {
		text = fmt.Sprintf("%s, %s and %s of fault, in %s", textfmt.Plural(len(settings), "setting"),
			textfmt.Plural(len(claims), "claim"), textfmt.Plural(len(faults), "kind"), text)
	}
	if s.Commit != "" {
		text = "commit " + s.Commit + "; " + text
	}
	return report.Paragraph{Label: "Tested", Text: text}
}

// omissionsLine names the largest things that were not tested.
func (s *Summary) omissionsLine() report.Paragraph {
	names := s.evidence().Untested()
	if names == nil { // as in summaries of earlier releases
		names = s.Skipped
	}
	if names == nil {
		return report.Paragraph{}
	}
	return report.Paragraph{Label: "Not tested", Text: ledger.Largest(names, 170) + "."}
}

// nextLine advises a budget if some runs lacked time. A failure that is not accepted has its own command.
func (s *Summary) nextLine() report.Paragraph {
	forTime := func(o ledger.Omission) bool { return o.Obstacle == "" }
	if s.Enough == 0 || (len(s.Failures) > 0 && !s.onlyAccepted()) {
		return report.Paragraph{}
	}
	if !slices.ContainsFunc(s.evidence().Missing(), forTime) {
		return report.Paragraph{Label: "Next", Text: "to read the report, run " + results.JoinCommand(results.CommandWith("serve"))}
	}
	if len(s.Doubts) > 0 {
		return report.Paragraph{Label: "Next", Text: "to make the runs that a verdict needs, " + raiseTo(s.Enough) + "."}
	}
	return report.Paragraph{Label: "Next", Text: "to make every planned run, " + raiseTo(s.Enough) + "."}
}
