package rerun

import (
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/confidence"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/failure"
)

const reportSchema = 1

// Conclusion is what the runs say about the failure.
type Conclusion string

// The conclusions. Only Gone is a pass.
const (
	StillOccurs Conclusion = "still-occurs"
	Rarer       Conclusion = "rarer"
	// Replaced means that the failure was not seen, but a different one was.
	Replaced Conclusion = "other-failure"
	Gone     Conclusion = "gone"
	// In the remaining cases nothing was broken, but that is weak evidence.
	TooFewRuns   Conclusion = "too-few-runs"
	NoBaseline   Conclusion = "no-baseline"
	TestedLittle Conclusion = "tested-too-little"
)

// Report is the result of a rerun.
type Report struct {
	Schema  int          `json:"schema"`
	Path    string       `json:"path"`
	Failure failure.Kind `json:"failure"`
	// Changes describes what differs from the stored run.
	Changes []string `json:"changes"`
	// StoredSeed is the class of the stored seed with the changes, and StoredSeedOthers has its different
	// failures. Both are empty in real time.
	StoredSeed       Class          `json:"stored_seed,omitempty"`
	StoredSeedOthers []failure.Kind `json:"stored_seed_others,omitempty"`
	// StoredSeedWhy is the reason if the stored seed is undecided.
	StoredSeedWhy string `json:"stored_seed_why,omitempty"`
	Changed       Count  `json:"changed"`
	// Unchanged is the baseline, and Baseline its source. NoBaseline says why there is none, although
	// something may have changed.
	Unchanged  *Count `json:"unchanged,omitempty"`
	Baseline   Source `json:"baseline,omitempty"`
	NoBaseline string `json:"no_baseline,omitempty"`
	// BaselineStored reports that this rerun has saved a baseline in the run directory.
	BaselineStored bool `json:"baseline_stored,omitempty"`
	// Chance is the probability of so few recurrences if the changes had no effect. It is 1 without a baseline.
	Chance      float64    `json:"chance"`
	Conclusion  Conclusion `json:"conclusion"`
	Interrupted bool       `json:"interrupted,omitempty"`
	// OutOfTime reports that the time limit has ended the rerun.
	OutOfTime bool `json:"out_of_time,omitempty"`
	// Unfinished counts the runs that were stopped by either, and Furthest is where the longest of them was.
	Unfinished int       `json:"unfinished,omitempty"`
	Furthest   *Position `json:"furthest_unfinished,omitempty"`
	// Saved is the directory of the first recurrence, or else of the first different failure.
	Saved string `json:"saved,omitempty"`
	// Ledger has the runs with the changes.
	Ledger ledger.Ledger `json:"ledger"`
}

// require enters the only obligation of a rerun.
func (r *Report) require(scope ledger.Scope) {
	o := ledger.Obligation{Scope: scope, Claim: r.Failure.Claim, Fault: ledger.StoredFaults}
	r.Ledger.Require(o, ledger.Required)
}

func (r *Report) conclude() {
	c, u := &r.Changed, r.Unchanged
	status := r.Ledger.Status()
	r.Chance = 1
	if u != nil {
		r.Chance = confidence.AsFew(c.Recurred, c.decided(), u.Recurred, u.decided())
	}
	switch recurred := c.Recurred > 0 || r.StoredSeed == Recurred; {
	case recurred && r.Chance < campaign.Significance:
		r.Conclusion = Rarer
	case recurred:
		r.Conclusion = StillOccurs
	case status == tally.Broken:
		r.Conclusion = Replaced
	case c.Runs == 0:
		r.Conclusion = TooFewRuns
	case status != tally.Held:
		r.Conclusion = TestedLittle
	case u == nil:
		r.Conclusion = NoBaseline
	case r.Chance < campaign.Significance && !r.Interrupted:
		r.Conclusion = Gone
	default:
		r.Conclusion = TooFewRuns
	}
}

// finish concludes after the last run.
func (r *Report) finish() {
	r.conclude()
	if r.Conclusion == NoBaseline || r.Conclusion == TooFewRuns {
		r.Ledger.Gap("the runs do not show that the failure has become rarer")
	}
	if r.Interrupted {
		r.Ledger.Interrupt()
	}
}

// needsMoreRuns reports whether the runs are too few for a conclusion, or for a later rerun to use as its baseline.
func (r *Report) needsMoreRuns() bool {
	if len(r.Changes) == 0 && r.Unchanged == nil && r.Conclusion == StillOccurs {
		return r.Changed.Recurred < campaign.FewestRecurrences && r.Changed.Passed > 0
	}
	return r.Conclusion == TooFewRuns
}

// ExitStatus returns the status of the command.
func (r *Report) ExitStatus() int {
	status := r.Ledger.Status()
	if status == tally.Failed { // the rerun itself was carried out
		return tally.Unknown
	}
	return status
}

// Text returns the report for people, wrapped to a width.
func (r *Report) Text(width int) string {
	var b strings.Builder
	row := func(label, text string) {
		b.WriteString(textfmt.Wrap(width, fmt.Sprintf("%-16s", label), textfmt.Spaces(16), textfmt.Printable(text)))
	}
	count := func(label string, c *Count, source string) {
		row(label+":", c.text()+source)
		for _, o := range c.Others {
			row("", fmt.Sprintf("%s broke %s", textfmt.Plural(o.Runs, "run"), o.Kind))
		}
		if c.Undecided > 0 {
			row("", fmt.Sprintf("%s not counted; the first: %s",
				textfmt.Plural(c.Undecided, "undecided run"), c.WhyUndecided))
		}
		if c.Failed > 0 {
			row("", fmt.Sprintf("%s could not be carried out; the first: %s", textfmt.Plural(c.Failed, "run"), c.WhyFailed))
		}
	}
	row("Failure:", r.Failure.String())
	switch {
	case len(r.Changes) > 0:
		row("Changes:", strings.Join(r.Changes, ", "))
	case r.StoredSeed != "":
		row("Changes:", "none; the stored seed has the same history")
	}
	if len(r.Changes) > 0 && r.StoredSeed != "" {
		row("Stored seed:", r.storedSeedText())
	}
	if len(r.Changes) > 0 {
		count("With changes", &r.Changed, "")
	} else {
		count("Other seeds", &r.Changed, "")
	}
	if r.Unchanged != nil {
		count("Unchanged", r.Unchanged, map[Source]string{EarlierBuild: ", with the cached programs",
			EarlierRerun: ", in an earlier rerun"}[r.Baseline])
	} else if r.NoBaseline != "" {
		row("Unchanged:", "unknown, because "+r.NoBaseline)
	}
	if r.Furthest != nil && (r.Interrupted || r.Changed.decided() == 0 || len(r.Furthest.Unready) > 0) {
		which := ","
		if r.Unfinished > 1 {
			which = ", the longest"
		}
		row("Unfinished:", fmt.Sprintf("%s%s stopped %s", textfmt.Plural(r.Unfinished, "run"), which, r.Furthest))
	}
	return b.String() + "\n" + textfmt.Wrap(width, "", "", r.conclusionText())
}

func (c *Count) text() string {
	if c.Rate == nil {
		return "no decided run"
	}
	text := textfmt.Count(c.Recurred) + " of " + textfmt.Plural(c.decided(), "run")
	if c.Recurred == 0 && !confidence.Informative(c.Rate.High) { // the interval is only an upper bound
		return text
	}
	return text + " (95 % interval: " + c.Rate.Interval() + ")"
}

func (r *Report) storedSeedText() string {
	switch r.StoredSeed {
	case Recurred:
		return "has the failure"
	case OtherFailure:
		return fmt.Sprint("breaks ", r.StoredSeedOthers[0], " instead")
	case Undecided:
		return "undecided: " + r.StoredSeedWhy
	}
	return "does not have the failure"
}

func (r *Report) conclusionText() string {
	c := &r.Changed
	notSeen := "The failure was not seen in " + textfmt.Plural(c.decided(), "run")
	if c.decided() == 0 && r.ExitStatus() != tally.Broken {
		return r.undecidedText()
	} else if c.decided() == 0 {
		notSeen = "The failure was not seen"
	}
	chance := "below 0.01 %"
	if r.Chance >= 0.0001 {
		chance = "of " + confidence.Percent(r.Chance)
	}
	switch r.Conclusion {
	case StillOccurs:
		if len(r.Changes) == 0 && r.BaselineStored {
			return "The failure still occurs. Its rate is stored in the run directory, for a rerun after a change."
		}
		return "The failure still occurs."
	case Rarer:
		return fmt.Sprintf("The failure is rarer, but still occurs. Without an effect of the changes, so few recurrences have a probability %s.", chance)
	case Replaced:
		return notSeen + ", but a different failure was."
	case Gone:
		otherwise := "rarer"
		if confidence.Informative(c.Rate.High) {
			otherwise = "occurs in " + c.Rate.Interval() + " of these runs"
		}
		return fmt.Sprintf("%s, which at the unchanged rate has a probability %s. It is gone, or %s.",
			notSeen, chance, otherwise)
	case TestedLittle:
		if c.Failed > 0 {
			return notSeen + ", but other runs could not be carried out, so it is unknown whether it is gone."
		}
		return fmt.Sprintf("%s, but %s runs were undecided (%s), so it is unknown whether it is gone.",
			notSeen, textfmt.Count(c.Undecided)+" of "+textfmt.Count(c.Runs), tally.Policy)
	case NoBaseline:
		return notSeen + ", but it may have been as rare before. To store the unchanged rate, go back to the code that failed " +
			"and run this command once without changes. Then restore your changes and run it again."
	}
	if r.Interrupted {
		return "Undecided: the rerun was interrupted. " + notSeen + ", which does not show that it is gone."
	}
	if !confidence.Informative(r.Chance) {
		return "Too few runs to tell. " + notSeen + ", which may be chance. " + r.advice()
	}
	return fmt.Sprintf("Too few runs to tell. %s, and so large a difference has a probability %s by chance. %s",
		notSeen, chance, r.advice())
}

// undecidedText is the conclusion if none of the other seeds was decided.
func (r *Report) undecidedText() string {
	why := "no run tested the claim"
	switch {
	case r.Changed.Runs > 0:
	case r.Interrupted:
		why = "the rerun was interrupted before a run with another seed had ended"
	case r.OutOfTime:
		why = "the time ran out before a run with another seed had ended"
	}
	text := "Undecided: " + why + ", so it is unknown whether the failure is gone."
	if r.StoredSeed == Passed {
		text += " The stored seed alone does not tell, because any change makes it a different run."
	}
	return text
}

// advice suggests how to get a conclusion.
func (r *Report) advice() string {
	switch u := r.Unchanged; {
	case u.Recurred == 0 && r.Baseline == EarlierRerun:
		return "The stored rate has no recurrence either: measure it with more --runs on the code that failed."
	case u.decided() == 0:
		return "No run without the changes was decided: give the rerun more time with --for."
	case u.Recurred == 0:
		return "It did not recur without the changes either: use more --runs, or search with the command hunt."
	default:
		return fmt.Sprintf("Try --runs %d.", max(2*r.Changed.Runs, (campaign.FewestRecurrences+3)*u.Runs/u.Recurred))
	}
}
