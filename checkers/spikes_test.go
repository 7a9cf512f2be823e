package checkers

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func TestALatencySpikeExplainsOnlyCallsThatWaitedForIt(t *testing.T) {
	const ms = int64(time.Millisecond)
	during := []harness.LatencySpike{{From: 995 * ms, To: 1105 * ms}}

	for name, c := range map[string]struct {
		failedAfter int64
		spikes      []harness.LatencySpike
		faults      []history.Fault
		want        Verdict
	}{
		"timeout":        {100 * ms, during, nil, Unknown},
		"no spike":       {100 * ms, nil, nil, Broken},
		"earlier spike":  {100 * ms, []harness.LatencySpike{{From: 900 * ms, To: 1010 * ms}}, nil, Broken},
		"prompt refusal": {1 * ms, during, nil, Broken},
		"during a fault": {100 * ms, during, []history.Fault{{Kind: "clock", Start: 900 * ms, End: 1200 * ms}}, Broken},
	} {
		h := &history.History{Keys: []string{"k"}, Errors: []string{""}, Faults: c.faults}
		for call := int64(0); call < 4000*ms; call += 200 * ms {
			h.Ops = append(h.Ops, history.Op{F: history.Read, Outcome: history.OK, Out: history.Nil, Call: call, Return: call + ms})
		}
		failed := &h.Ops[5]
		failed.Outcome = history.Fail
		failed.Return = failed.Call + c.failedAfter

		in := Input{History: h, Account: &harness.Account{Nodes: 1, OpTimeout: 200 * time.Millisecond, Spikes: c.spikes}}
		r := AvailableWith(AvailabilityOptions{Default: 1})(in, Budget{})
		require.Equal(t, c.want, r.Verdict, "%s: %s", name, r.Reason)
	}
}
