package gotest

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/campaign/accepted"
)

// suggestions returns the entries for a run as it is.
func (k *test) suggestions(r *failedRun) *accepted.Suggestions {
	s := new(accepted.Suggestions)
	s.Add(k.unaccepted(r))
	return s
}

// unaccepted returns a run with the findings that fail the test.
func (k *test) unaccepted(r *failedRun) accepted.Run {
	findings := slices.DeleteFunc(slices.Clone(r.Open), k.expects)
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
