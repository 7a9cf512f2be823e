package hunt

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/hunt/internal/view"
)

// Expected counts the runs in which a log pattern appeared that should appear in some run, or in
// which an assertion was satisfied. An assertion that must always hold counts whenever it is evaluated.
type Expected struct {
	// Pattern is the log pattern, or the message of the assertion.
	Pattern string `json:"pattern"`
	// Assertion is the kind of the assertion. It is empty for a log pattern.
	Assertion harness.AssertionKind `json:"assertion,omitempty"`
	Runs      int                   `json:"runs"`
}

// expectedIn counts one run.
func expectedIn(a *harness.Account) (all []Expected) {
	if a.Logs != nil {
		for _, m := range a.Logs.Expect {
			all = append(all, Expected{Pattern: m.Pattern, Runs: min(m.Lines, 1)})
		}
	}
	if a.Assertions == nil {
		return all
	}
	for _, x := range a.Assertions.All {
		e := Expected{Pattern: x.Message, Assertion: x.Kind}
		if x.Passed != nil || x.Violated() {
			e.Runs = 1
		}
		if x.Kind != harness.AssertUnreachable {
			all = append(all, e)
		}
	}
	return all
}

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
