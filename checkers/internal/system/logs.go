package system

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// HasForbiddenLogs reports whether a run had log patterns that must never match.
func HasForbiddenLogs(a *harness.Account) bool { return a.Logs != nil && len(a.Logs.Never) > 0 }

// CheckNoForbiddenLog checks that no log line matched a forbidden pattern. The detail of a violation
// is the first listed pattern that matched, so that it does not depend on timing. The claim is
// unknown if a log is incomplete or a node logged nothing, because that node may log to a file.
func CheckNoForbiddenLog(in verdict.Input, _ verdict.Budget) verdict.Result {
	res := verdict.Result{Claim: verdict.NoForbiddenLog, Key: -1}
	a := in.Account
	if a == nil || !HasForbiddenLogs(a) {
		res.Code, res.Reason = code.Unsuitable, "the run had no forbidden log patterns: add them to the setting, or use --log-never"
		return res
	}
	matched := slices.DeleteFunc(slices.Clone(a.Logs.Never), func(m harness.LogMatches) bool { return m.First == nil })
	lines, silent := 0, -1
	if len(a.Logs.Lines) < a.Nodes {
		silent = len(a.Logs.Lines)
	}
	for node, n := range slices.Backward(a.Logs.Lines) {
		if lines += n; n == 0 && (node < a.Nodes || slices.Contains(a.Members, node)) {
			silent = node
		}
	}
	switch {
	case len(matched) > 0:
		res.Verdict, res.Code, res.Detail, res.Reason = verdict.Broken, code.ForbiddenLogLine, matched[0].Pattern, forbiddenLines(matched)
		for _, m := range matched {
			res.Violations += m.Lines
		}
	case a.Logs.Unread != "":
		res.Code, res.Reason = code.NoEvidence, "the logs could not be read completely: "+a.Logs.Unread
	case lines == 0:
		res.Code, res.Reason = code.NoEvidence, "no node logged anything: only the standard output and error are read"
	case silent >= 0:
		res.Code, res.Reason = code.NoEvidence, fmt.Sprintf("node %d logged nothing: only the standard output and error are read", silent)
	default:
		res.Verdict = verdict.Held
		res.Reason = fmt.Sprintf("%s, and no match of %s", textfmt.Plural(lines, "log line"), textfmt.Plural(len(a.Logs.Never), "pattern"))
	}
	return res
}

// forbiddenLines describes the first line of the first pattern, and names the other patterns.
func forbiddenLines(matched []harness.LogMatches) string {
	m := matched[0]
	text := fmt.Sprintf("node %d logged `%s` %s, which matches `%s`", m.First.Node, textfmt.Clip(m.First.Text, 300), intoRun(m.First.At), m.Pattern)
	if m.Lines > 1 {
		text += fmt.Sprintf(" (the first of %s on %s)", textfmt.Plural(m.Lines, "line"), textfmt.Plural(len(m.Nodes), "node"))
	}
	var others []string
	for _, m := range matched[1:] {
		others = append(others, "`"+m.Pattern+"`")
	}
	if others != nil {
		text += "; other lines match " + textfmt.List(others)
	}
	return text
}

// intoRun describes a time on the history's clock, which may precede the load.
func intoRun(at int64) string {
	if at < 0 {
		return view.Span(-at) + " before the load began"
	}
	return "at " + view.Clock(at)
}
