package gotest

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/campaign/accepted"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

// suggestions returns the entries for a run as it is.
func (k *test) suggestions(r *failedRun) *accepted.Suggestions {
	s := new(accepted.Suggestions)
	s.Add(k.unaccepted(r))
	return s
}

// unaccepted returns a run with the findings that fail the test and need a new entry.
func (k *test) unaccepted(r *failedRun) accepted.Run {
	needsNone := func(f ledger.Finding) bool { return k.expects(f) || r.EntryToExtend(f) != nil }
	findings := slices.DeleteFunc(slices.Clone(r.Open), needsNone)
	return accepted.Run{Spec: r.Spec, Findings: findings, Logged: r.Logged}
}

// suggest shows the entries that would accept the reported failure, and those of the other failing runs.
func (k *test) suggest(s *accepted.Suggestions, others []failedRun) {
	k.Helper()
	var runs []accepted.Run
	for i := range others {
		runs = append(runs, k.unaccepted(&others[i]))
	}
	s.AddOthers(runs)

	if lines := s.Lines(); lines != nil {
		k.Logf("to accept this failure for now, add to %s:\n%s", accepted.File, strings.Join(lines, "\n"))
	}
}
