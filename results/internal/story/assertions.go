package story

import (
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// assertions returns the lines about the nodes' assertions that no claim reports: the expectations,
// and those that were not reached.
func assertions(a *harness.Account) (lines []string) {
	if a == nil || a.Assertions == nil {
		return nil
	}
	var satisfied, unsatisfied, unreached, diskErrors []string
	avoided := 0
	for _, x := range a.Assertions.All {
		switch {
		case x.Kind.Expectation() && x.Passed != nil:
			satisfied = append(satisfied, x.Message)
		case x.Kind.Expectation():
			unsatisfied = append(unsatisfied, x.Message)
		case x.DiskError:
			diskErrors = append(diskErrors, x.Message)
		case x.Reached():
		case x.Kind == harness.AssertUnreachable:
			avoided++
		default:
			unreached = append(unreached, x.Message)
		}
	}
	list := func(title string, messages []string) {
		if messages != nil {
			lines = append(lines, title+": "+textfmt.CodeList(messages, 8)+".")
		}
	}
	list("Assertions satisfied", satisfied)
	list("Assertions not satisfied in this run", unsatisfied)
	list("Assertions not evaluated in this run", unreached)
	list("Unreachable assertions reached under an injected disk error, which do not count", diskErrors)
	if avoided > 0 {
		lines = append(lines, fmt.Sprintf("The nodes avoided %s.", textfmt.Plural(avoided, "unreachable assertion")))
	}
	return lines
}
