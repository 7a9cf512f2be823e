package ledger

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAbortedRunsDidNotLackTime(t *testing.T) {
	var l Ledger
	scope := Scope{World: "local", Setting: "only"}
	l.Plan(Series{Scope: scope}, Plan{Planned: 2})
	l.Plan(Part(scope, Feature, "deletes"), Plan{Obstacle: "the subject has none"})
	require.Contains(t, Sentences(l.Missing()), "all runs, for lack of time")

	l.Abort()
	want := []string{"all runs, because an error ended the runs", "deletes, because the subject has none"}
	require.ElementsMatch(t, want, Sentences(l.Missing()))
}
