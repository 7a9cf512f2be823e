package weak

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// laggingSet has an addition of 1, and then a read at each node. Only the node given has the element.
func laggingSet(current int16) *history.History {
	const ms = 1e6
	h := &history.History{Keys: []string{"x"}, Lists: []history.List{{}, {1}}}
	h.Ops = []history.Op{
		{F: history.Add, Arg: 1, Call: 0, Return: 1 * ms, Outcome: history.OK},
		{F: history.ReadAll, Process: 1, Node: 0, Call: 5 * ms, Return: 6 * ms, Outcome: history.OK},
		{F: history.ReadAll, Process: 2, Node: 1, Call: 8 * ms, Return: 9 * ms, Outcome: history.OK},
	}
	h.Ops[1+current].Out = 1
	return h
}

func TestStaleLastReadIsNoLoss(t *testing.T) {
	has := []harness.Replica{{Present: true, Values: history.List{1}}}
	lacks := []harness.Replica{{}}
	run := &harness.Account{}
	cutShort := &harness.Account{CutShort: harness.WaitReplicas}

	for name, c := range map[string]struct {
		account *harness.Account
		reads   [][]harness.Replica
		want    verdict.Verdict
	}{
		"it is read in the end":     {run, [][]harness.Replica{has, has}, verdict.Held},
		"one node still lags":       {run, [][]harness.Replica{has, lacks}, verdict.Held},
		"no node has it":            {run, [][]harness.Replica{lacks, lacks}, verdict.Broken},
		"a node did not answer":     {run, [][]harness.Replica{nil, lacks}, verdict.Unknown},
		"the run did not wait":      {cutShort, [][]harness.Replica{lacks, lacks}, verdict.Unknown},
		"the run has no final read": {run, nil, verdict.Unknown},
		"an import":                 {nil, nil, verdict.Broken},
	} {
		r := CheckSets(verdict.Input{History: laggingSet(0), Account: c.account, FinalReads: c.reads}, verdict.Budget{})
		require.Equal(t, c.want, r.Verdict, "%s: %s", name, r.Reason)
	}
}

func TestElementMissingAtOneNodeIsNotStable(t *testing.T) {
	s := MeasureSets(laggingSet(1))
	require.Equal(t, 1, s.Missing)
	require.Zero(t, s.Stable+s.Lost+s.StableLatency.N)
	require.Equal(t, 4.0, s.MissingLatency.Max)
}
