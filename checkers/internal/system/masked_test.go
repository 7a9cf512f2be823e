package system

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func TestMaskedFaults(t *testing.T) {
	links := []history.Link{{From: 1, To: 0}, {From: 1, To: 2}}
	skew := history.Fault{Kind: "clock", Nodes: []int{1}, Start: 100, End: 200}
	cut := history.Fault{Kind: "partition", Partition: &history.Partition{Links: links}, Start: 100, End: 200}
	delay := history.Fault{Kind: "link", Impaired: links, Start: 100, End: 200}
	kill := func(end int64, nodes ...int) history.Fault {
		return history.Fault{ID: 1, Kind: "kill", Nodes: nodes, Start: 50, End: end}
	}
	write := func(node int16, at int64) history.Op {
		return history.Op{F: history.Write, Outcome: history.OK, Node: node, Call: at, Return: at + 1}
	}

	for name, c := range map[string]struct {
		fault, other history.Fault
		writes       []history.Op
		ready        int64 // when the nodes of the other fault had restarted
		masked       bool
	}{
		"skew without a quorum":      {fault: skew, other: kill(300, 0, 2), masked: true},
		"skew during a slow restart": {fault: skew, other: kill(60, 0, 2), ready: 300, masked: true},
		"skew after a restart":       {fault: skew, other: kill(60, 0, 2), ready: 70},
		"skew with a quorum":         {fault: skew, other: kill(300, 0), writes: []history.Op{write(1, 150)}},
		"skew of an isolated node":   {fault: skew, other: cut, writes: []history.Op{write(1, 10), write(0, 150)}, masked: true},
		"skew behind a proxy":        {fault: skew, other: kill(300, 2), writes: []history.Op{write(0, 150)}},
		"cut around a dead node":     {fault: cut, other: kill(300, 1), masked: true},
		"cut that outlasts a crash":  {fault: cut, other: kill(150, 1)},
		"cut with one live link":     {fault: cut, other: kill(300, 0)},
		"the same cut twice":         {fault: cut, other: cut},
		"delay of cut links":         {fault: delay, other: cut, masked: true},
		"crash of an isolated node":  {fault: kill(200, 1), other: cut},
	} {
		in := verdict.Input{
			History: &history.History{Faults: []history.Fault{c.fault, c.other}, Ops: c.writes},
			Account: &harness.Account{Rejoins: []harness.Rejoin{{Fault: 1, To: c.ready}}},
		}
		require.Equal(t, c.masked, maskOf(in, &in.History.Faults[0]) != "", name)
	}
}
