package serve

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/label"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/serve/internal/triage"
)

// The most links, and the most names of one kind, on the card of a failure.
const mostLinks, mostNames = 20, 4

// card shows a failure by the latest of its occurrences that match the query.
type card struct {
	Link, Title, Where, Cause, Reason, Facts, Note, Command string
	Name, Commit                                            string
	Steps                                                   []string
	Evidence                                                []evidenceLine
	Examples                                                []triage.Source
	More                                                    int // examples that are left out
	runs                                                    int
}

type evidenceLine struct {
	Text string
	triage.Source
}

// asRuns describes an occurrence to the filters, once for each of its settings.
func asRuns(o *triage.Occurrence) []*found {
	f := found{Path: o.Path, When: o.When, Test: *o.Test, Verdict: "failed", anomalies: []string{o.Code().Name()}}
	for _, k := range o.Keys {
		if k.Claim != "" {
			f.Verdict, f.Broken = "broken", append(f.Broken, string(k.Claim))
		}
	}
	if f.Test.R == 0 || f.Test.W == 0 { // A failure without a run directory has an unresolved plan.
		f.Test.N = 0
	}
	own := f
	all := []*found{&own}
	f.Test.N = 0 // The quorums of the other settings were not recorded.
	for _, f.Test.Setting = range o.Settings {
		if f.Test.Setting != o.Test.Setting {
			other := f
			all = append(all, &other)
		}
	}
	return all
}

// newCard returns nil if no occurrence matches. The status and the dates never depend on the query.
func newCard(f *triage.Failure, q query) *card {
	var (
		c                 *card
		places, claims    []string
		faults, anomalies []string
	)
	for _, o := range slices.Backward(f.Occurrences) {
		matching := slices.DeleteFunc(asRuns(o), func(r *found) bool { return !q.matches(r) })
		if len(matching) == 0 {
			continue
		}
		if c == nil {
			c = &card{Link: o.Link, Title: title(o), Note: note(f), Name: o.Name, Commit: o.Commit, Steps: o.Steps,
				Reason: textfmt.Printable(textfmt.Clip(o.Reason, 300))}
			if f.Status < triage.Fixed {
				c.Command = o.Test.ReplayCommand()
			}
		}
		for _, r := range matching {
			places, claims = append(places, r.label()+" ("+label.WorldTag(r.Test.World)+")"), append(claims, r.Broken...)
		}
		faults = append(faults, strings.Split(results.FaultSummary(o.Test), ",")...)
		if o.Code() != "" && title(o) != c.Title {
			anomalies = append(anomalies, o.Code().Name())
		}
		if c.runs += o.Runs; len(c.Examples) < mostLinks {
			c.Examples = append(c.Examples, o.Source)
		} else {
			c.More++
		}
	}
	if c == nil {
		return nil
	}
	c.Where = fewNames(places)
	if t := f.Occurrences[0].Test; t.Subject != "" && t.Setting != label.Unnamed { // Otherwise the places name the subject.
		c.Where = t.Subject + ": " + c.Where
	}
	first, last := minute(f.Occurrences[0].When), minute(f.Occurrences[len(f.Occurrences)-1].When)
	if c.Facts = textfmt.Plural(c.runs, "run") + "; first seen " + first; last != first {
		c.Facts += ", last " + last
	}
	c.Cause = describeCause(claims, faults, anomalies)
	for _, e := range f.Evidence[:min(len(f.Evidence), mostLinks)] {
		c.Evidence = append(c.Evidence, evidenceLine{describeEvidence(e), e.Latest})
	}
	c.Evidence, c.Examples = slices.Compact(c.Evidence), slices.Compact(c.Examples)
	return c
}

// title names the anomaly as the run's page does. Results without a code are named by their claim.
func title(o *triage.Occurrence) string {
	name := []rune(textfmt.Printable(o.Code().Name()))
	if len(name) == 0 {
		return cmp.Or(string(o.Claim()), "The run failed")
	}
	return strings.ToUpper(string(name[0])) + string(name[1:])
}

func describeCause(claims, faults, otherAnomalies []string) string {
	text := "Failed"
	if len(claims) > 0 {
		text = "Broke " + fewNames(claims)
	}
	if faults = slices.DeleteFunc(faults, func(f string) bool { return f == "no fault" }); len(faults) > 0 {
		text += " under " + fewNames(faults)
	} else {
		text += " without random faults"
	}
	if len(otherAnomalies) > 0 {
		text += "; also seen as " + fewNames(otherAnomalies)
	}
	return textfmt.Printable(text) + "."
}

func fewNames(names []string) string {
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	if more := len(names) - mostNames; more > 1 {
		names = append(names[:mostNames], fmt.Sprint(more, " more"))
	}
	return textfmt.List(names)
}

// note explains the status of a failure that is not fixed.
func note(f *triage.Failure) string {
	switch {
	case f.Status >= triage.Fixed:
	case f.Status == triage.Accepted:
		return "Accepted: " + textfmt.Printable(f.Occurrences[len(f.Occurrences)-1].Acceptance)
	case slices.ContainsFunc(f.Evidence, triage.Evidence.Suffices):
		return "It has not yet passed in every world, setting and N/R/W in which it failed."
	case f.Evidence != nil:
		return "The passes since then may be chance."
	case f.Returned:
		return "It returned after it had passed."
	case f.Status == triage.Known:
		return "No later pass of a comparable test is recorded."
	}
	return ""
}

func describeEvidence(e triage.Evidence) string {
	if e.Conclusive {
		return "A test that had failed passed with enough other seeds in"
	}
	if e.Simulated {
		return "A test that had failed passed with the same seed and faults in"
	}
	return fmt.Sprintf("A test that had failed in %d of %s passed in %s, most recently in",
		e.Failed, textfmt.Plural(e.Runs, "recorded run"), textfmt.Plural(e.Passes, "later run"))
}
