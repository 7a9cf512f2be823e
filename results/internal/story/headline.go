package story

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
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

// Headline names the anomaly in one sentence, followed by how often it occurred. It falls back on
// the checker's reason if no single step shows the anomaly.
func (t *Telling) Headline() string {
	r, reason := t.Result, textfmt.Printable(t.Result.Reason)
	if r.Code == "" {
		return reason
	}
	name := textfmt.Printable(r.Code.Name())
	first, size := utf8.DecodeRuneInString(name)
	name = string(unicode.ToUpper(first)) + name[size:]
	// The reason of a spurious failure names the option for stores that allow it.
	if t.summary == "" || r.Informational || r.Code == spuriousCASFailure {
		if i := r.Isolation; i != nil && len(i.Anomalies) > 0 && strings.EqualFold(string(i.Anomalies[0].Name), string(r.Code)) {
			reason = strings.TrimPrefix(reason, string(i.Anomalies[0].Name)+": ") // the name is not repeated
		}
		return name + ": " + strings.TrimSuffix(reason, ".") + "."
	}
	line := name + ": " + t.summary
	if r.ByProgramOrder {
		line += optext.ByProgramOrder
	}
	line += "."
	switch {
	case r.Lost > 0:
		line += " " + textfmt.Plural(r.Lost, "acknowledged write") + " lost."
	case r.Rate != nil:
		line += " " + textfmt.Printable(r.Rate.String()) + "."
	}
	if t.Anomaly != nil {
		line += levels(r.Isolation)
	}
	return line
}
