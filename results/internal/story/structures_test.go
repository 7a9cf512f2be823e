package story

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestStoriesOfStructures(t *testing.T) {
	type ops = []history.Op
	acquire, release := history.Op{F: history.Acquire}, history.Op{F: history.Release}
	for _, c := range []struct {
		opts checkers.Options
		ops  ops
		last string
	}{
		{checkers.Options{Model: "queue"}, ops{{F: history.Enqueue, Arg: 7}, {F: history.Dequeue, Out: history.Nil}},
			"client 1 dequeued nothing, although client 0 had already enqueued 7"},
		{checkers.Options{Model: "stack"}, ops{{F: history.Push, Arg: 7}, {F: history.Pop, Out: 7}, {F: history.Pop, Out: 7}},
			"client 2 popped 7, as did client 1"},
		{checkers.Options{Model: "log"}, ops{{F: history.Send, Arg: 7}, {F: history.Send, Arg: 8}},
			"client 1 sent 8 to offset 0, an offset that client 0 also got"},
		{checkers.Options{Model: "log"}, ops{{F: history.Send, Arg: 7}, {F: history.Poll, Arg2: 5, Out: history.Nil}},
			"client 1 polled [] from offset 0, although client 0 had already sent 7 to offset 0"},
		{checkers.Options{Model: "max-register"}, ops{{F: history.Raise, Arg: 8}, {F: history.Raise, Arg: 7}, {F: history.Read, Out: 7}},
			"client 2 read 7, although client 0 had already raised it to 8"},
		{checkers.Options{Model: "semaphore", Permits: 2}, ops{acquire, release, acquire, acquire, acquire}, "client 4 acquired"},
	} {
		for i := range c.ops {
			o := &c.ops[i]
			o.Call, o.Return, o.Process, o.Node, o.Outcome = int64(i)*1e7, int64(i)*1e7+5e6, int32(i), -1, history.OK
		}
		run := &rundir.Run{History: &history.History{Keys: []string{"k"}, Ops: c.ops}}
		r := checkers.CheckModel(run.History, c.opts.Model, c.opts, checkers.Budget{})
		steps, because := Violation(run, &r)
		require.Equal(t, c.last, steps[len(steps)-1].Text)
		require.Empty(t, because, "circles are those of registers")
		require.Contains(t, ViolationStory(run, &r, 200), "but  "+c.opts.Rule())
	}
}
