package system

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func TestOnlyRunningNodesMustServe(t *testing.T) {
	fault := func(kind string, node int, end int64) []history.Fault {
		return []history.Fault{{Kind: kind, Nodes: []int{node}, Start: 200, End: end}}
	}
	crash := func(c harness.Crash) *harness.Account {
		c.Node = 1
		c.At = 200
		return &harness.Account{Crashes: []harness.Crash{c}}
	}
	starting := &harness.Account{Rejoins: []harness.Rejoin{{Node: 1, From: 300, To: 600}}}
	idle := &harness.Account{Planned: []harness.PlannedFault{{ID: new(0), Idle: true}}}
	cut := func(from, to int) []history.Fault {
		faults := fault("partition", 1, 600)
		faults[0].Partition = &history.Partition{Among: []int{0, 1}, Links: []history.Link{{From: from, To: to}}}
		return faults
	}
	delayed := fault("link", 1, 600)
	delayed[0].Impaired = []history.Link{{From: history.Clients, To: 1}}
	remaining := func(members ...int) *harness.Account {
		return &harness.Account{Members: members, Planned: []harness.PlannedFault{{ID: new(0), Traits: harness.RemovesNode}}}
	}

	// Node 1 fails every request from 200 to 600.
	var ops []history.Op
	for i := range int64(100) {
		o := history.Op{F: history.Read, Node: int16(i % 2), Call: 10 * i, Return: 10*i + 1, Outcome: history.OK}
		if o.Node == 1 && o.Call >= 200 && o.Call < 600 {
			o.Outcome = history.Fail
		}
		ops = append(ops, o)
	}

	for name, c := range map[string]struct {
		faults  []history.Fault
		account *harness.Account
		want    verdict.Verdict
	}{
		"killed":                   {fault("kill", 1, 600), nil, verdict.Held},
		"powered off":              {fault("power", 1, 600), nil, verdict.Held},
		"paused":                   {fault("pause", 1, 600), nil, verdict.Held},
		"starting":                 {fault("kill", 1, 300), starting, verdict.Held},
		"out of memory":            {fault("resource", 1, 600), crash(harness.Crash{OutOf: "memory"}), verdict.Held},
		"ended by its disk":        {fault("disk", 1, 600), crash(harness.Crash{DiskError: "EIO"}), verdict.Held},
		"cut from the clients":     {cut(history.Clients, 1), nil, verdict.Held},
		"its replies are lost":     {cut(1, history.Clients), nil, verdict.Held},
		"its clients are delayed":  {delayed, nil, verdict.Held},
		"removed":                  {fault("leave", 1, 300), remaining(0), verdict.Held},
		"its removal failed":       {fault("leave", 1, 300), remaining(0, 1), verdict.Broken},
		"cut from a peer":          {cut(0, 1), nil, verdict.Broken},
		"another node is cut off":  {cut(history.Clients, 0), nil, verdict.Broken},
		"partitioned":              {fault("partition", 1, 600), nil, verdict.Broken},
		"fenced":                   {fault("partition", 1, 600), crash(harness.Crash{Fenced: "quorum"}), verdict.Broken},
		"crashed":                  {fault("disk", 1, 600), crash(harness.Crash{}), verdict.Broken},
		"running on a bad disk":    {fault("disk", 1, 600), nil, verdict.Broken},
		"another node was killed":  {fault("kill", 0, 600), nil, verdict.Broken},
		"the kill did not happen":  {fault("kill", 1, 600), idle, verdict.Broken},
		"refuses after a kill":     {fault("kill", 1, 300), nil, verdict.Broken},
		"refuses after a shortage": {fault("resource", 1, 300), crash(harness.Crash{OutOf: "memory"}), verdict.Broken},
	} {
		in := verdict.Input{History: &history.History{Keys: []string{"x"}, Ops: ops, Faults: c.faults}, Account: c.account}
		r := AvailableWith(AvailabilityOptions{})(in, verdict.Budget{})
		require.Equal(t, c.want, r.Verdict, "%s: %s", name, r.Reason)
	}
}
