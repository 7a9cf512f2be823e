package planner

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/run/trial"
)

func TestOnlyIntactFormsAreUsed(t *testing.T) {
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
		"changed":               {[]history.Op{written, read(history.Garbage)}, 7, "changes them"},
		"changed on a replica":  {[]history.Op{written, read(7)}, history.Garbage, "changes them"},
		"absent reads as empty": {[]history.Op{written, read(0)}, 7, "changes them"},
	} {
		run := &harness.Result{
			Account: &harness.Account{ValueForms: true},
			History: &history.History{Ops: c.ops}, Replicas: [][]harness.Replica{{{Present: true, Value: c.replica}}},
		}
		r := &Result{Outcome: &trial.Outcome{Run: run}}
		r.Spec.Values = "empty"
		require.Regexp(t, c.want, whyNotIntact(r), name)
	}
}

func TestClientThatIgnoresFormsTestsNone(t *testing.T) {
	run := &harness.Result{Account: new(harness.Account), History: new(history.History)}
	require.Contains(t, whyNotIntact(&Result{Outcome: &trial.Outcome{Run: run}}), "only numbers")
}
