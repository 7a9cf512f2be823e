package system

import (
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// HasInvariants reports whether a run had invariants.
func HasInvariants(a *harness.Account) bool { return len(a.Invariants) > 0 }

// CheckInvariants checks that no invariant had a conflict. The detail of a violation is the name of
// the first listed invariant that had one. The claim is unknown if an invariant compared nothing, or
// could never read one of its nodes.
func CheckInvariants(in verdict.Input, _ verdict.Budget) verdict.Result {
	res := verdict.Result{Claim: verdict.Invariants, Key: -1}
	if in.Account == nil || !HasInvariants(in.Account) {
		res.Code, res.Reason = code.Unsuitable, "the run had no invariants: add them to the setting"
		return res
	}
	var conflicts, held []string
	for _, x := range in.Account.Invariants {
		if x.Conflict == nil {
			continue
		}
		if conflicts = append(conflicts, x.Name+": "+conflictText(x.Conflict)); res.Detail == "" {
			res.Detail = x.Name
		}
	}
	if conflicts != nil {
		res.Verdict, res.Code, res.Violations, res.Reason = verdict.Broken, code.BrokenInvariant, len(conflicts), strings.Join(conflicts, "; ")
		return res
	}
	for _, x := range in.Account.Invariants {
		if res.Code, res.Reason = undecidedInvariant(&x); res.Code != "" {
			return res
		}
		held = append(held, fmt.Sprintf("%s: %s in %s", x.Name, textfmt.Plural(x.Compared, "comparison"), textfmt.Plural(x.Readings, "reading")))
	}
	res.Verdict, res.Reason = verdict.Held, strings.Join(held, "; ")
	return res
}

// undecidedInvariant returns why an invariant without a conflict has not held, or an empty code.
func undecidedInvariant(x *harness.InvariantRecord) (code.Code, string) {
	switch {
	case x.Panic != "":
		return code.CheckerError, x.Name + ": " + x.Panic
	case len(x.Unread) > 0:
		return code.NoEvidence, strings.TrimSuffix(fmt.Sprintf("%s: node %d could never be read: %s", x.Name, x.Unread[0], x.Error), ": ")
	case x.Compared == 0:
		return code.NoEvidence, fmt.Sprintf("%s: no two facts could be compared in %s; the nodes must report facts with the same keys", x.Name, textfmt.Plural(x.Readings, "reading"))
	}
	return "", ""
}

func conflictText(c *harness.Conflict) string {
	had := func(f harness.Fact) string {
		return fmt.Sprintf("`%s` on node %d %s", textfmt.Clip(f.Value, 200), f.Node, intoRun(f.At))
	}
	text := fmt.Sprintf("`%s` was %s, but %s", textfmt.Clip(c.Later.Key, 200), had(c.Earlier), had(c.Later))
	if c.Reason != "" {
		text += ": " + c.Reason
	}
	return text
}
