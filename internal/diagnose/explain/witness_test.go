package explain

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/domain/stacks"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestSelectServed(t *testing.T) {
	event := func(at int64, kind sim.EventKind, node int, ops ...int) results.TraceEvent {
		return results.TraceEvent{At: at, Kind: kind.String(), Node: node, Ops: ops, File: "log", Stack: 1}
	}
	write := rundir.Served{Op: 1, Since: 10, Until: 20, Nodes: []int{0, 2}}
	read := rundir.Served{Op: 2, Since: 40, Until: 50, Nodes: []int{1}}
	lost := write
	lost.Unsynced = true
	for name, c := range map[string]struct {
		more  []results.TraceEvent
		since time.Duration
		want  []rundir.Served
	}{
		"no power loss":          {nil, 0, []rundir.Served{write, read}},
		"before the window":      {nil, 30, []rundir.Served{read}},
		"all before the window":  {nil, 60, []rundir.Served{read}},
		"unsynced":               {[]results.TraceEvent{event(30, sim.EventPower, 0)}, 25, []rundir.Served{lost}},
		"synced after the reply": {[]results.TraceEvent{event(21, sim.EventSynced, 0, 2), event(30, sim.EventPower, 0)}, 0, []rundir.Served{lost}},
		"synced":                 {[]results.TraceEvent{event(15, sim.EventSynced, 0, 1), event(30, sim.EventPower, 0)}, 0, []rundir.Served{write, read}},
		"another node's power":   {[]results.TraceEvent{event(30, sim.EventPower, 1)}, 0, []rundir.Served{write, read}},
	} {
		t.Run(name, func(t *testing.T) {
			trace := &results.Trace{
				Events: append(c.more, event(10, sim.EventRequest, 0, 1), event(11, sim.EventWrite, 0, 1), event(12, sim.EventDeliver, 2, 1),
					event(20, sim.EventReply, 0, 1), event(40, sim.EventRequest, 1, 2), event(50, sim.EventReply, 1, 2), event(55, sim.EventRequest, 1, 3)),
				Stacks: []stacks.Stack{{{Function: "os.Write", Line: 3, Origin: stacks.Standard}, {Function: "main.put", Line: 7, Origin: stacks.Own}}},
			}
			trace.Sort()
			chosen, wrote := selectServed(trace, []int{3, 2, 1}, c.since)
			require.Equal(t, c.want, chosen)
			if c.want[0].Unsynced {
				require.Equal(t, map[string]int{"main.put": 7}, wrote)
			} else {
				require.Empty(t, wrote)
			}
		})
	}
}

func TestRankWithAWitness(t *testing.T) {
	blocks := []program.Block{
		{Function: "reacts", Line: 1},
		{Function: "decides", Line: 10}, {Function: "decides", Line: 12},
		{Function: "put", Line: 20, EndLine: 22},
		{Function: "get", Line: 30},
		{Function: "library", File: "lib@v1.0.0/a.go", Line: 40}, {Function: "library", File: "lib@v1.0.0/a.go", Line: 41},
		{Function: "elsewhere", Line: 50},
	}
	var counts tally
	for range 20 {
		counts.add(&program.Cover{Blocks: blocks, Counts: []uint64{9, 5, 9, 5, 5, 5, 5, 5}}, true)
		counts.add(&program.Cover{Blocks: blocks, Counts: []uint64{0, 5, 1, 5, 5, 5, 5, 5}}, false)
	}
	write := &program.Cover{Blocks: blocks, Nodes: [][]uint64{{0, 1, 1, 1, 0, 0, 0, 0}, {0, 0, 0, 0, 0, 0, 0, 1}}}
	read := &program.Cover{Blocks: blocks, Nodes: [][]uint64{{0, 0, 0, 0, 1, 1, 1, 0}}}
	var stale, lost witness
	stale.add(rundir.Served{Nodes: []int{0}}, write)
	stale.add(rundir.Served{Nodes: []int{0}}, read)
	lost.add(rundir.Served{Nodes: []int{0}, Unsynced: true}, write)
	lost.wrote = map[string]int{"put": 21}

	type row struct {
		function string
		line     int
		evidence rundir.Evidence
	}
	rows := func(counts *tally, w *witness) (got []row) {
		suspects, _ := rank(counts, w)
		for i, s := range suspects {
			require.Equal(t, i+1, s.Rank)
			got = append(got, row{s.Function, s.Line, s.Evidence})
		}
		return got
	}
	const served, wrote = rundir.RanServing, rundir.WroteUnsynced
	require.Equal(t, []row{{"decides", 12, served}, {"get", 30, served}, {"library", 40, served}, {"put", 20, served}, {"reacts", 1, ""}}, rows(&counts, &stale))
	require.Equal(t, []row{{"put", 21, wrote}, {"decides", 12, served}, {"reacts", 1, ""}}, rows(&counts, &lost))
	require.Equal(t, []row{{"put", 21, wrote}, {"decides", 10, served}}, rows(&tally{}, &lost), "without continuations")
}
