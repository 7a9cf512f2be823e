package hunt

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/coverage"
	"github.com/assay-chaos/assay/internal/campaign/hunt/internal/view"
)

// Expected counts the runs in which a log pattern appeared, or in which an assertion was satisfied. Its fields are
// Pattern, Assertion (the kind, or empty for a log pattern) and Runs.
type Expected = coverage.Expected

func (t *Tally) addExpected(later []Expected) {
	for _, x := range later {
		if i := slices.IndexFunc(t.Expected, func(y Expected) bool { return y.Pattern == x.Pattern && y.Assertion == x.Assertion }); i >= 0 {
			t.Expected[i].Runs += x.Runs
		} else {
			t.Expected = append(t.Expected, x)
		}
	}
}

// describeExpected adds the log patterns and assertions that the hunt did and did not reach.
func (t *Tally) describeExpected(v *view.Hunt) {
	var unseen, unsatisfied, unevaluated []string
	satisfied, runs := 0, textfmt.Plural(t.Runs, "run")
	for _, x := range t.Expected {
		switch {
		case x.Assertion == "" && x.Runs > 0:
			v.Reached = append(v.Reached,
				fmt.Sprintf("Expected log pattern `%s`: seen in %s of %s.", x.Pattern, textfmt.Count(x.Runs), runs))
		case x.Assertion == "":
			unseen = append(unseen, x.Pattern)
		case x.Assertion.Expectation() && x.Runs > 0:
			satisfied++
		case x.Assertion.Expectation():
			unsatisfied = append(unsatisfied, x.Pattern)
		case x.Runs == 0:
			unevaluated = append(unevaluated, x.Pattern)
		}
	}
	if satisfied > 0 {
		v.Reached = append(v.Reached, fmt.Sprintf("Sometimes and reachable assertions satisfied by some run: %s of %s.",
			textfmt.Count(satisfied), textfmt.Count(satisfied+len(unsatisfied))))
	}
	slices.Sort(unsatisfied)
	slices.Sort(unevaluated)
	v.Gaps = append(v.Gaps,
		view.Gap{Title: "Assertions never satisfied in " + runs, Items: unsatisfied},
		view.Gap{Title: "Assertions never evaluated in " + runs, Items: unevaluated},
		view.Gap{Title: "Expected in the logs, but never seen in " + runs, Items: unseen})
}
