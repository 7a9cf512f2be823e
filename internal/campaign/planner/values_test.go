package planner

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/run/trial"
)

func TestOnlyIntactFormsAreUsed(t *testing.T) {
	const timeout = 100
	unanswered := history.Op{F: history.Write, Outcome: history.Info, Return: timeout}
	written := history.Op{F: history.Write, Outcome: history.OK}
	refused := history.Op{F: history.Write, Outcome: history.Fail}
	read := func(v history.Value) history.Op { return history.Op{F: history.Read, Outcome: history.OK, Out: v} }

	for name, c := range map[string]struct {
		ops     []history.Op
		replica history.Value
		want    string
	}{
		"intact":                {[]history.Op{written, read(history.Nil), read(7)}, 7, "^$"},
		"refused":               {[]history.Op{refused, read(history.Nil)}, 7, "did not accept"},
		"no answer":             {[]history.Op{unanswered, read(history.Nil)}, 7, "^$"},
		"changed":               {[]history.Op{written, read(history.Garbage)}, 7, "changes empty values"},
		"changed on a replica":  {[]history.Op{written, read(7)}, history.Garbage, "changes empty values"},
		"absent reads as empty": {[]history.Op{written, read(0)}, 7, "changes empty values"},
	} {
		run := &harness.Result{
			Account: &harness.Account{ValueForms: true, OpTimeout: timeout},
			History: &history.History{Ops: c.ops}, Replicas: [][]harness.Replica{{{Present: true, Value: c.replica}}},
		}
		r := &Result{Outcome: &trial.Outcome{Run: run}}
		r.Spec.Values = "empty"
		require.Regexp(t, c.want, whyNotIntact(r), name)
	}
}

func TestClientThatIgnoresFormsTestsNone(t *testing.T) {
	run := &harness.Result{Account: new(harness.Account), History: &history.History{Ops: []history.Op{{F: history.Write, Outcome: history.OK}}}}
	require.Contains(t, whyNotIntact(&Result{Outcome: &trial.Outcome{Run: run}}), "only numbers")
}

func TestOnlyRepliesToReadsOfSuchValuesAreExcused(t *testing.T) {
	const timeout = 100
	write := history.Op{F: history.Write, Key: 1, Outcome: history.OK, Return: 1}

	for name, c := range map[string]struct {
		failure history.Op
		want    bool
	}{
		"malformed reply": {history.Op{F: history.Read, Key: 1, Call: 2, Return: 3}, true},
		"no reply":        {history.Op{F: history.Read, Key: 1, Call: 2, Return: 2 + timeout}, false},
		"another key":     {history.Op{F: history.Read, Key: 2, Call: 2, Return: 3}, false},
		"later writes":    {history.Op{F: history.Write, Key: 1, Call: 2, Return: 3}, false},
	} {
		c.failure.Outcome = history.Info
		h := &history.History{
			Ops:    []history.Op{write, c.failure, c.failure, c.failure},
			Phases: []history.Phase{{Name: history.PhaseRecovery}},
		}
		run := &harness.Result{Account: &harness.Account{OpTimeout: timeout}, History: h}

		require.Equal(t, c.want, cannotReturn(&Result{Outcome: &trial.Outcome{Run: run}}, []history.Op{write}), name)
	}
}
