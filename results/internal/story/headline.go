package story

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/optext"
	"github.com/assay-chaos/assay/results/rundir"
)

const spuriousCASFailure checkers.Code = "spurious-cas-failure"

// Headline returns the line that summarizes a result. For a broken claim it starts with a sentence
// that names the anomaly. For other results, and those stored without a code, it is the reason.
func Headline(run *rundir.Run, r *checkers.Result) string {
	if r.Verdict != checkers.Broken {
		return textfmt.Printable(r.Reason)
	}
	t := Tell(run, r, mostStorySteps, 0)
	return t.Headline()
}

// Describe returns the sentence and the steps of a claim's violation, if the run has one. The steps include all
// faults of a shrunk run, and otherwise those near the violation.
func Describe(run *rundir.Run, c checkers.Claim) (d rundir.Description) {
	if run.Verdicts == nil {
		return d
	}
	r := checkers.ResultOf(run.Verdicts.Results, c)
	if r.Verdict != checkers.Broken || run.History == nil {
		return run.Verdicts.Descriptions[c]
	}
	t := Tell(run, &r, mostStorySteps, mostStoryFaults)
	if r.Rate != nil && len(t.Steps) > 0 && t.summary == "" && t.aboutData() && r.Claim != checkers.Converges {
		// The reason would repeat the steps, after a rate that means little for one run.
		t.summary = fmt.Sprintf("%s of %s broke %s", textfmt.Count(r.Rate.Broken),
			textfmt.Plural(r.Rate.Of, r.Rate.What), ClaimText(c))
	}
	d.Sentence = t.sentence()

	t.number(run, xslices.AppendNew(t.faults, activeAtCrash(run, &r)...))
	for _, s := range t.Sequence {
		if !run.History.Untimed {
			s.Text = s.When + ": " + s.Text
		}
		d.Steps = append(d.Steps, s.Text)
	}
	if t.Frames != nil {
		d.Steps = append(d.Steps, "The node crashed in "+strings.Join(t.Frames, ", called by ")+".")
	}
	if ShowsAtEnd(&r) && t.Ending != "" {
		d.Steps = append(d.Steps, t.Ending)
	}
	for _, h := range habitsOf(run, &r) {
		d.Steps = append(d.Steps, h.String())
	}
	return d
}

// summarized reports whether the steps have a summary that can replace the checker's reason. That of a spurious failure
// names the option for stores that allow it.
func (t *Telling) summarized() bool {
	r := t.Result
	return t.summary != "" && r.Code != "" && !r.Informational && r.Code != spuriousCASFailure
}

// sentence names the anomaly.
func (t *Telling) sentence() string {
	r, reason := t.Result, textfmt.Printable(t.Result.Reason)
	if r.Code == "" {
		return reason
	}
	name := textfmt.Printable(r.Code.Name())
	if t.backwards {
		name = "reads went backwards"
	}
	first, size := utf8.DecodeRuneInString(name)
	name = string(unicode.ToUpper(first)) + name[size:]
	if t.summarized() {
		return name + ": " + t.summary + when(r.ByProgramOrder, optext.ByProgramOrder) + "."
	}
	if i := r.Isolation; i != nil && len(i.Anomalies) > 0 && strings.EqualFold(string(i.Anomalies[0].Name), string(r.Code)) {
		reason = strings.TrimPrefix(reason, string(i.Anomalies[0].Name)+": ") // the name is not repeated
	}
	return name + ": " + strings.TrimSuffix(reason, ".") + "."
}

// Headline names the anomaly in one sentence, followed by how often it occurred.
func (t *Telling) Headline() string {
	r, line := t.Result, t.sentence()
	switch {
	case !t.summarized():
		return line
	case r.Lost > 0:
		line += " " + textfmt.Plural(r.Lost, "acknowledged write") + " lost."
	case r.Rate != nil && r.Rate.Of > 1:
		line += fmt.Sprintf(" This affected %s of %s.",
			textfmt.Count(r.Rate.Broken), textfmt.Plural(r.Rate.Of, textfmt.Printable(r.Rate.What)))
	}
	if t.Anomaly != nil {
		line += levels(r.Isolation)
	}
	return line
}
