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
