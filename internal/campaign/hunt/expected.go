package hunt

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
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

// expectedText returns a sentence for each pattern that appeared in so many runs, and one that names
// those that never did. The sentences about assertions follow.
func expectedText(all []Expected, runs int) (sentences []string) {
	var unseen []string
	for _, x := range all {
		if x.Assertion != "" {
			continue
		}
		if x.Runs == 0 {
			unseen = append(unseen, "`"+x.Pattern+"`")
			continue
		}
		sentences = append(sentences, fmt.Sprintf("Expected log pattern `%s`: seen in %s of %s.",
			x.Pattern, textfmt.Count(x.Runs), textfmt.Plural(runs, "run")))
	}
	if unseen != nil {
		sentences = append(sentences, fmt.Sprintf("Expected in the logs, but never seen in %s: %s.",
			textfmt.Plural(runs, "run"), textfmt.List(unseen)))
	}
	return append(sentences, assertionsText(all, runs)...)
}

// listedAssertions is how many assertions a sentence names.
const listedAssertions = 20

// assertionsText counts the satisfied assertions, and names those that no run satisfied or evaluated.
func assertionsText(all []Expected, runs int) (sentences []string) {
	var unsatisfied, unreached []string
	satisfied := 0
	for _, x := range all {
		switch {
		case x.Assertion.Expectation() && x.Runs > 0:
			satisfied++
		case x.Assertion.Expectation():
			unsatisfied = append(unsatisfied, x.Pattern)
		case x.Assertion != "" && x.Runs == 0:
			unreached = append(unreached, x.Pattern)
		}
	}
	if satisfied > 0 {
		sentences = append(sentences, fmt.Sprintf("Sometimes and reachable assertions satisfied by some run: %s of %s.",
			textfmt.Count(satisfied), textfmt.Count(satisfied+len(unsatisfied))))
	}
	list := func(never string, messages []string) {
		if slices.Sort(messages); messages != nil {
			sentences = append(sentences, fmt.Sprintf("Assertions never %s in %s: %s.",
				never, textfmt.Plural(runs, "run"), textfmt.CodeList(messages, listedAssertions)))
		}
	}
	list("satisfied", unsatisfied)
	list("evaluated", unreached)
	return sentences
}
