package hunt

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/util/textfmt"
)

// Expected counts the runs in which a log pattern appeared that should appear in some run.
type Expected struct {
	Pattern string `json:"pattern"`
	Runs    int    `json:"runs"`
}

// expectedIn counts one run.
func expectedIn(logs *harness.LogScan) (all []Expected) {
	if logs == nil {
		return nil
	}
	for _, m := range logs.Expect {
		all = append(all, Expected{m.Pattern, min(m.Lines, 1)})
	}
	return all
}

func (t *Tally) addExpected(later []Expected) {
	for _, x := range later {
		if i := slices.IndexFunc(t.Expected, func(y Expected) bool { return y.Pattern == x.Pattern }); i >= 0 {
			t.Expected[i].Runs += x.Runs
		} else {
			t.Expected = append(t.Expected, x)
		}
	}
}

// expectedText returns a sentence for each pattern that appeared in so many runs, and one that names
// those that never did.
func expectedText(all []Expected, runs int) (sentences []string) {
	var unseen []string
	for _, x := range all {
		if x.Runs == 0 {
			unseen = append(unseen, "`"+x.Pattern+"`")
			continue
		}
		sentences = append(sentences, fmt.Sprintf("Expected log pattern `%s`: seen in %s of %s.", x.Pattern, textfmt.Count(x.Runs), textfmt.Plural(runs, "run")))
	}
	if unseen != nil {
		sentences = append(sentences, fmt.Sprintf("Expected in the logs, but never seen in %s: %s.", textfmt.Plural(runs, "run"), textfmt.List(unseen)))
	}
	return sentences
}
