package system

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// HasAssertions reports whether a node evaluated an assertion that must never fail, or may have.
func HasAssertions(a *harness.Account) bool {
	return a.Assertions != nil && (a.Assertions.Unread != "" || evaluatedAssertions(a.Assertions) > 0)
}

// evaluatedAssertions counts the assertions that were reached and must never fail.
func evaluatedAssertions(s *harness.AssertionScan) (n int) {
	for i := range s.All {
		if a := &s.All[i]; a.Reached() && !a.Kind.Expectation() && !a.DiskError {
			n++
		}
	}
	return n
}

// CheckAssertions checks that no assertion in the nodes' code was violated. The detail of a violation
// is the message of the earliest one, since later ones may be its consequences. The claim is unknown
// unless an assertion that could have failed was evaluated.
func CheckAssertions(in verdict.Input, _ verdict.Budget) verdict.Result {
	res := verdict.Result{Claim: verdict.Assertions, Key: -1, Code: code.NoEvidence}
	if in.Account == nil || in.Account.Assertions == nil {
		res.Reason = "no node reported an assertion: the server must use an Antithesis SDK, and be built with it enabled"
		return res
	}
	s := in.Account.Assertions
	switch first, evaluated := s.FirstViolated(), evaluatedAssertions(s); {
	case first != nil:
		res.Verdict, res.Code, res.Detail, res.Reason = verdict.Broken, code.FailedAssertion, first.Message, failedAssertion(first)
		var others []string
		for i := range s.All {
			if a := &s.All[i]; a.Violated() && a != first {
				others = append(others, a.Message)
			}
		}
		if res.Violations = 1 + len(others); others != nil {
			res.Reason += "; later failures: " + textfmt.CodeList(others, 5)
		}
	case s.Unread != "":
		res.Reason = "the assertions could not be read completely: " + s.Unread
	case evaluated == 0:
		res.Reason = fmt.Sprintf("no always assertion was evaluated, and no unreachable one was violated (%s known)", textfmt.Plural(len(s.All), "assertion"))
	default:
		res.Verdict, res.Code = verdict.Held, ""
		res.Reason = fmt.Sprintf("%s evaluated, and none failed", textfmt.Plural(evaluated, "assertion"))
	}
	return res
}

// failedAssertion describes the first failure of an assertion.
func failedAssertion(a *harness.Assertion) string {
	verb := "failed"
	if a.Kind == harness.AssertUnreachable {
		verb = "reached"
	}
	text := fmt.Sprintf("node %d %s the %s %s", a.Failed.Node, verb, a, intoRun(a.Failed.At))
	if len(a.FailedOn) > 1 {
		text += fmt.Sprintf(", as the first of %s", textfmt.Plural(len(a.FailedOn), "node"))
	}
	if a.Failed.Details != "" {
		text += ", with the details `" + textfmt.Clip(a.Failed.Details, 400) + "`"
	}
	return text
}
