package hunt

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/confidence"
	"github.com/assay-chaos/assay/internal/campaign/hunt/internal/view"
	"github.com/assay-chaos/assay/internal/domain/label"
)

// Text returns the whole report, in lines of a width.
func (r *Report) Text(width int) string { return r.describe(new(Page)).Text(width) }

// Summary returns what a terminal shows of a hunt that has a page.
func Summary(r *Report, width int) string { return r.describe(new(Page)).Summary(width) }

// describe returns the content of the summary, the text and the page.
func (r *Report) describe(p *Page) *view.Hunt {
	t, part := r.Total(), ""
	if r.Shard.Of > 1 {
		part = fmt.Sprintf(", shard %d/%d", r.Shard.Index, r.Shard.Of)
	}
	setting := label.Setting(r.Subject, r.Setting)
	v := &view.Hunt{
		Verdict:   r.Word(),
		Subject:   r.Subject,
		Setting:   setting,
		Title:     fmt.Sprintf("%s (%s, seed %d%s)", r.Quorums.Label(setting), label.WorldTag(r.World), r.Seed, part),
		Size:      t.size(),
		Answer:    r.answer(t),
		Doubts:    r.gaps(),
		Remarks:   r.remarks(t),
		Method:    r.methodText(t),
		Causes:    r.causes(p),
		Stopped:   r.over(),
		Reached:   r.crashPointText(t),
		Uncounted: t.uncountedList(),
		Build:     r.Assay.String(),
	}
	l := r.Ledger()
	if t.Failures == nil {
		v.Doubts = l.Doubts()
		v.Remedies = l.Remedies()
	}
	v.Remarks = append(v.Remarks, standingText(l)...)
	v.Remarks = append(v.Remarks, l.Excuses()...)
	if r.evidence != nil {
		v.Ledger = l
	}
	if r.evidence != nil && !v.Stopped {
		v.Omissions, v.Untested = l.Omissions(), l.Untested()
	}
	t.describeExpected(v)
	t.describeClaims(v)
	r.describeBounds(v, t)
	if _, alone := r.namesCrashPoints(); !alone {
		r.describeScenarios(v, t)
		r.describeFaults(v, t)
	}
	r.describeCoverage(v)
	v.Gaps = slices.DeleteFunc(v.Gaps, func(g view.Gap) bool { return len(g.Items) == 0 })
	return v
}

// size describes how much a hunt has run. Probes are not among its runs, although one may have ended it.
func (t *Tally) size() string {
	if t.Runs == 0 && t.Failures != nil {
		return "0 runs, because a probe failed before the first"
	}
	return textfmt.Plural(t.Runs, "run") + ", " + textfmt.Plural(t.Ops, "operation")
}

func (r *Report) answer(t *Tally) string {
	var broken []string
	for _, f := range r.Violations() {
		broken = xslices.AppendNew(broken, string(f.Claim))
	}
	for _, c := range t.claims() { // a failure names only one of the claims that its run broke
		if t.Claims[c].Broken > 0 && broken != nil {
			broken = xslices.AppendNew(broken, string(c))
		}
	}
	switch {
	case t.onlyExpected():
		return "Broken as expected: " + textfmt.List(broken)
	case broken != nil:
		return "Broken: " + textfmt.List(broken)
	case t.Failures != nil:
		return "A run could not be carried out"
	case r.Doubts() != nil:
		return "No claim was broken, but too little was tested"
	}
	return "all " + textfmt.Plural(len(t.Claims), "claim")
}

// remarks returns the sentences that qualify the verdict.
func (r *Report) remarks(t *Tally) (sentences []string) {
	if r.Known != nil {
		sentences = append(sentences, fmt.Sprintf(
			"Known failures were run first: %d of %d failed again. They keep their own nodes and load.",
			len(r.Regressions), len(r.Known)))
	}
	if l := t.Leaders; t.Failures == nil && l.Targeted > 0 && l.Changes == 0 {
		sentences = append(sentences, "No failover was tested: the leader never changed under "+
			textfmt.Plural(l.Targeted, "fault")+" aimed at it.")
	}
	return slices.Concat(sentences, t.unpromisedText(), r.Notes)
}

// methodText returns sentences on how the runs were chosen and checked.
func (r *Report) methodText(t *Tally) (sentences []string) {
	say := func(format string, args ...any) { sentences = append(sentences, fmt.Sprintf(format, args...)) }
	say("%s tested enough to count. The hunt saw %s.",
		textfmt.Plural(t.Tested, "run"), textfmt.Plural(len(r.Behaviours), "distinct behaviour"))
	if t.CrossCheck.Keys > 0 {
		say("%s.", t.CrossCheck)
	}
	if r.Inherited != nil {
		say("The corpus had %s of earlier hunts.", textfmt.Plural(r.Inherited.Runs, "run"))
	}
	if t.Strikes+t.Mutants > 0 && r.ofServers() {
		say("Guided by rare code and log lines: %s.", textfmt.Plural(t.Mutants+t.Strikes, "run"))
	} else if t.Mutants > 0 {
		say("Guided: %s and %s; %s close to a violation.", textfmt.Plural(t.Mutants, "mutated run"),
			textfmt.Plural(t.Strikes, "targeted run"), textfmt.Counted(t.Exposed, "run was", "runs were"))
	} else if t.Strikes > 0 {
		say("Guided: %s; %s close to a violation.",
			textfmt.Plural(t.Strikes, "targeted run"), textfmt.Counted(t.Exposed, "run was", "runs were"))
	}
	return append(sentences, t.measuredText()...)
}

// measuredText returns sentences on the timings of a real system, and on its leader.
func (t *Tally) measuredText() (sentences []string) {
	if t.Timings.Start > 0 {
		text := "The fastest start took " + seconds(t.Timings.Start)
		if t.Timings.Failover > 0 {
			text += ", and a failover about " + seconds(t.Timings.Failover)
		}
		sentences = append(sentences, text+".")
	}
	if t.Episodes > 0 {
		sentences = append(sentences, textfmt.Plural(t.Episodes, "fault")+" took effect and healed in the counted runs.")
	}
	if l := t.Leaders; l.Runs > 0 {
		sentences = append(sentences, fmt.Sprintf("%s; %s aimed at the leader.",
			textfmt.Plural(l.Changes, "leader change"), textfmt.Counted(l.Targeted, "fault was", "faults were")))
	}
	return sentences
}

func (t *Tally) describeClaims(v *view.Hunt) {
	undecided := view.Gap{Title: "Claims that no run decided", Noun: "claim"}
	if len(t.Claims) > 0 {
		v.Claims = view.Table{{"claim", "held", "unknown", "broken"}}
	}
	for _, c := range t.claims() {
		a := t.Claims[c]
		v.Claims = append(v.Claims,
			[]string{string(c), textfmt.Count(a.Held), textfmt.Count(a.Unknown), textfmt.Count(a.Broken)})
		if a.Unknown > 0 {
			v.ClaimNotes = append(v.ClaimNotes, fmt.Sprintf("%s was undecided in %s; the first reason: %s.",
				c, textfmt.Plural(a.Unknown, "run"), a.Why))
		}
		if a.Held+a.Broken == 0 {
			undecided.Items = append(undecided.Items, string(c))
		}
	}
	v.Gaps = append(v.Gaps, undecided)
}

// describeBounds adds the informative bounds to the table of claims.
func (r *Report) describeBounds(v *view.Hunt, t *Tally) {
	bounds := r.Thoroughness()
	if bounds == nil {
		return
	}
	var unbounded []string
	column, weakest := []string{"rate at most"}, 0.0
	for _, c := range t.claims() {
		if p, ok := bounds.Rates[c]; ok && confidence.Informative(p) {
			column, weakest = append(column, confidence.Percent(p)), max(weakest, p)
		} else {
			column, unbounded = append(column, "—"), append(unbounded, string(c))
		}
	}
	if confidence.Informative(bounds.Novelty) {
		v.Method = append(v.Method, "The probability that another random run shows new behaviour is at most "+
			confidence.Percent(bounds.Novelty)+" (95 % confidence).")
	}
	if weakest == 0 {
		return
	}
	for i, cell := range column {
		v.Claims[i] = append(v.Claims[i], cell)
	}
	v.ClaimNotes = append(v.ClaimNotes, "The rates bound how often a claim may still break, with 95 % confidence. They are based on "+
		textfmt.Plural(bounds.Drawn, "random run")+", including those of scenarios, and apply to that mix.")
	if v.Causes != nil || v.Doubts != nil {
		return
	}
	v.Bound = "A claim may still break in up to " + confidence.Percent(weakest) + " of random runs (95 % confidence)."
	if unbounded != nil {
		v.Bound += " That excludes " + textfmt.List(unbounded) + ", which too few runs decided."
	}
}
