package pictures

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/stacks"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

// A node whose clock is behind writes 7 with an old version: the others keep what they have.
func TestSpacetime(t *testing.T) {
	const wall, s = int64(1e18), int64(1e9)
	told := []int{0}
	run := &rundir.Run{
		Test: rundir.Test{Plan: rundir.Plan{Nodes: 2, Clients: 1}},
		History: &history.History{Keys: []string{"k"}, Ops: []history.Op{
			{F: history.Write, Arg: 7, Call: 10 * s, Return: 20 * s, Outcome: history.OK, Out: history.Nil, Node: 0},
		}},
		Trace: &rundir.Trace{Key: 0, Ops: told, Wall: wall, Events: []rundir.TraceEvent{
			{At: 8 * s, Kind: "held", Node: 1, Peer: -1, Label: "4", Version: "1000000008000000000.1"},
			{At: 9 * s, Kind: "deliver", Node: 0, Peer: 1, ID: 1, Ops: told, Label: "sent before the trace begins"},
			{At: 10 * s, Kind: "ask", Node: 0, Peer: 0, ID: 1, Ops: told, Label: "put 7"},
			{At: 11 * s, Kind: "request", Node: 0, Peer: 0, ID: 1, Ops: told, Label: "put 7"},
			{At: 11 * s, Kind: "send", Node: 0, Peer: 1, ID: 2, Ops: told, Label: "store 7", Version: "1000000003000000000.0"},
			{At: 11 * s, Kind: "send", Node: 0, Peer: 1, ID: 3, Ops: told, Label: "store 7"},
			{At: 12 * s, Kind: "send", Node: 0, Peer: 1, ID: 4, Label: "of somebody else, and changes nothing"},
			{At: 13 * s, Kind: "deliver", Node: 1, Peer: 0, ID: 2, Ops: told, Label: "store 7"},
			{At: 14 * s, Kind: "drop", Node: 1, Peer: 0, ID: 3, Ops: told, Label: "store 7", Note: "it is cut off"},
			{At: 15 * s, Kind: "deliver", Node: 1, Peer: 0, ID: 4},
			{At: 16 * s, Kind: "crash", Node: 1, Peer: -1},
			{At: 17 * s, Kind: "crash", Node: 9, Peer: -1}, // no such node
		}},
	}
	telling := &story.Telling{Result: &checkers.Result{Key: 0, Ops: told}, HasKey: true, Steps: []story.Step{{Op: 0}}}
	p := DrawSpacetime(run, telling)
	var texts []string
	for _, l := range p.Listed {
		texts = append(texts, l.Text)
	}
	require.Equal(t, []string{
		"node 1 holds 4 @8.000 s from 8.000000 s",
		"put 7: client 0 and node 0, 10.000000–11.000000 s",
		"store 7 @3.000 s from node 0 to node 1, 11.000000–13.000000 s (2 s)",
		"node 1 keeps 4 @8.000 s at 13.000000 s: the received version is older",
		"store 7 from node 0 to node 1, 11.000000–14.000000 s (3 s), lost: it is cut off",
		"node 1 killed at 16.000000 s",
	}, texts)
	require.Len(t, p.Arrows, 3)
	require.Len(t, p.Lines, 3, "a process and two nodes")
	require.True(t, p.ByClock)

	telling.Result.Ops = nil
	require.Nil(t, DrawSpacetime(run, telling), "the trace is of another violation")
}

func TestVersionsAreAsShortAsTellsThemApart(t *testing.T) {
	v := versionsOf(0, []rundir.TraceEvent{{Version: "8.2.77"}, {Version: "8.1.77"}, {Version: "9.1.77"}})
	require.Equal(t, "@8.2", v.text("8.2.77"))
	require.Equal(t, "", v.text(""))
	require.True(t, v.older("8.2.77", "10.1.77"))
	require.False(t, v.older("8.2.77", "8.1.77"), "nobody knows")
}

// Any entry of a vector may be the one that a node lacks.
func TestVersionVectorsAreWhole(t *testing.T) {
	const version = "n0:117 n1:2.40 n2:135"
	v := versionsOf(0, []rundir.TraceEvent{{Version: version}})
	require.True(t, v.vectors)
	require.Equal(t, "@"+version, v.text(version))
}

// A list that lost an element takes many operations to show it; two of them say why.
func TestMessagesOfManyOperations(t *testing.T) {
	told := &story.Telling{Result: &checkers.Result{Ops: []int{13, 17}}}
	for op := 10; op < 18; op++ {
		told.Steps = append(told.Steps, story.Step{Op: op, Number: op - 9})
	}
	require.Equal(t, []story.Step{{Op: 13, Number: 4}, {Op: 17, Number: 8}}, mainOps(told))
	told.Result.Ops = nil
	require.Equal(t, told.Steps[3:], mainOps(told), "the last")
}

func TestSpacetimeStacks(t *testing.T) {
	ops := []int{0}
	save := stacks.Stack{{Function: "os.(*File).Write", File: "/go/file.go", Line: 1, Origin: stacks.Standard}, {Function: "main.save", File: "/src/log.go", Line: 9, Origin: stacks.Own}}
	run := &rundir.Run{
		Test:    rundir.Test{Plan: rundir.Plan{Nodes: 2, Clients: 1}},
		History: &history.History{Keys: []string{"k"}, Ops: []history.Op{{F: history.Write, Call: 0, Return: 9e9, Outcome: history.OK}}},
		Trace: &rundir.Trace{Ops: ops, Stacks: []stacks.Stack{{{Function: "main.unused"}}, save}, Events: []rundir.TraceEvent{
			{At: 1e9, Kind: "write", Ops: ops, File: "/data/log", Offset: 512, Length: 7, Stack: 2},
			{At: 2e9, Kind: "synced", Ops: ops, File: "/data/log", Stack: 3}, // of a damaged file
			{At: 3e9, Kind: "send", Peer: 1, ID: 1, Ops: ops, Label: "append", Stack: 2},
			{At: 4e9, Kind: "deliver", Node: 1, ID: 1, Ops: ops},
		}},
	}
	p := DrawSpacetime(run, &story.Telling{Result: &checkers.Result{Ops: ops}, Steps: []story.Step{{Op: 0}}})
	require.Equal(t, []listed{
		{"node 0 writes 7 bytes to /data/log at offset 512, at 1.000000 s", 1},
		{"node 0: /data/log durable at 2.000000 s", 0},
		{"append from node 0 to node 1, 3.000000–4.000000 s (1 s)", 1},
	}, p.Listed)
	require.Equal(t, []string{save.String()}, p.Stacks)
	require.Equal(t, p.Listed[0].Text+"\nmain.save (log.go:9)", p.Marks[0].Title)
}
