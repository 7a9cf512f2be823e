package harness

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/property"
)

// Two faults may wait for the same node.
func TestAwaitedNodes(t *testing.T) {
	var y readiness
	for _, node := range []int{2, 1, 2} {
		y.begin(node)
	}
	y.record(Rejoin{Node: 2})
	require.Equal(t, []int{1, 2}, y.awaited())
	y.record(Rejoin{Node: 2})
	y.record(Rejoin{Node: 1})
	require.Empty(t, y.awaited())
}

func TestSpread(t *testing.T) {
	for _, c := range []struct{ places, nodes, want []int }{
		{[]int{0, 1, 2, 0, 1, 2}, []int{0, 1, 2}, []int{0, 1, 2, 0, 1, 2}},
		{[]int{0, 1, 2, 0, 1, 2}, []int{0, 2}, []int{0, 0, 2, 0, 2, 2}},
		{[]int{0, 0, 2, 0, 2, 2}, []int{0, 2, 3}, []int{0, 0, 2, 3, 2, 3}},
		{[]int{0, 1, 2, 0, 1, 2}, []int{0, 2, 3}, []int{0, 3, 2, 0, 3, 2}},
		{[]int{0}, []int{1, 2, 3}, []int{1}},
	} {
		places := slices.Clone(c.places)
		spread(places, c.nodes)
		require.Equal(t, c.want, places, "%v among %v", c.places, c.nodes)
	}
}

// Everybody has a node that is there, no node has two workers more than another,
// and nobody moves without need.
func TestSpreadIsEven(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		places := rapid.SliceOfN(rapid.IntRange(0, 6), 1, 30).Draw(t, "places")
		nodes := rapid.SliceOfNDistinct(rapid.IntRange(0, 9), 1, 8, rapid.ID).Draw(t, "nodes")
		slices.Sort(nodes)
		before := slices.Clone(places)
		spread(places, nodes)
		load := map[int]int{}
		for _, n := range places {
			load[n]++
		}
		most, least := 0, len(places)
		for _, n := range nodes {
			most, least = max(most, load[n]), min(least, load[n])
			delete(load, n)
		}
		if len(load) > 0 || most > least+1 {
			t.Fatalf("%v among %v: %v", before, nodes, places)
		}
		for w, n := range places {
			if n != before[w] && slices.Contains(nodes, before[w]) && !slices.ContainsFunc(nodes, func(n int) bool { return !slices.Contains(before, n) }) &&
				!slices.ContainsFunc(before, func(n int) bool { return !slices.Contains(nodes, n) }) && even(before, nodes) {
				t.Fatalf("worker %d moved from %d to %d, for nothing: %v among %v", w, before[w], n, before, nodes)
			}
		}
	})
}

func even(places, nodes []int) bool {
	var load []int
	for _, n := range nodes {
		k := 0
		for _, p := range places {
			if p == n {
				k++
			}
		}
		load = append(load, k)
	}
	return slices.Max(load) <= slices.Min(load)+1
}

type clientCut struct{ Fault }

func (clientCut) Partition() *history.Partition {
	return &history.Partition{Links: []Link{{From: Clients, To: 0}}}
}

func TestUnreadClockIsIdleOnlyBesideAFaultOnClients(t *testing.T) {
	var l episodeList
	skew, cut := l.add(Episode{Traits: SkewsClock}, 0), l.add(Episode{Fault: clientCut{}}, 0)
	skew.started = 10
	require.False(t, l.wasIdle(skew, ErrIdle), "before the partition")
	cut.due.Store(20)
	require.True(t, l.wasIdle(skew, ErrIdle))
	require.False(t, l.wasIdle(skew, errors.New("wrong offset")))
	skew.started = 30
	require.False(t, l.wasIdle(skew, ErrIdle), "after the partition")
}

func TestFences(t *testing.T) {
	type faults = []history.Fault
	on := func(kind string, nodes ...int) history.Fault { return history.Fault{Kind: kind, Nodes: nodes} }
	cut := func(links ...Link) history.Fault {
		return history.Fault{Kind: "partition", Partition: &history.Partition{Links: links}}
	}
	both := []Link{{From: 0, To: 1}, {From: 2, To: 0}}
	lossy := func(share float64) history.Fault {
		link := struct {
			Fault
			Impairment
		}{Impairment: Impairment{Effect: LinkLoss, Share: share}}
		return asCut(link, history.Fault{Kind: "link", Impaired: both})
	}
	// The faults last from 10 s to 20 s, and the question is about node 0.
	const before, early, during, justAfter, after = 9000, 10_100, 15_000, 20_500, 22_000
	for name, c := range map[string]struct {
		faults faults
		millis time.Duration
		want   Fence
	}{
		"skewed":                     {faults{on("clock", 0)}, early, FenceClock},
		"before a skew":              {faults{on("clock", 0)}, before, ""},
		"just after a skew":          {faults{on("clock", 0)}, justAfter, FenceClock},
		"long after a skew":          {faults{on("clock", 0)}, after, ""},
		"one peer is skewed":         {faults{on("clock", 1)}, during, ""},
		"the only live peer is":      {faults{on("clock", 1), on("kill", 2)}, early, FenceClock},
		"isolated":                   {faults{cut(both...)}, early, FenceIsolation},
		"rejoining":                  {faults{cut(both...)}, justAfter, ""},
		"in the majority":            {faults{cut(both[0])}, during, ""},
		"without clients":            {faults{cut(both[0], Link{From: history.Clients, To: 0})}, during, ""},
		"impaired links":             {faults{lossy(0.2)}, during, ""},
		"links that lose everything": {faults{lossy(1)}, during, FenceIsolation},
		"peers have just stopped":    {faults{on("kill", 1, 2)}, early, ""},
		"peers stay away":            {faults{on("kill", 1), on("pause", 2)}, during, FenceIsolation},
		"starting in a total outage": {faults{on("kill", 0, 1, 2)}, during, ""},
	} {
		var l fenceLog
		for _, f := range c.faults {
			f.Start = int64(10 * time.Second)
			l.begin(f, 0, []int{0, 1, 2})(int64(20 * time.Second))
		}
		at := int64(c.millis * time.Millisecond)
		require.Equal(t, c.want, l.of(0, at, nil), name)
		require.Empty(t, l.of(0, at, []Fence{c.want}), name)
	}
}

func TestOnlyAChosenExitIsOrderly(t *testing.T) {
	require.True(t, orderly(Crash{Status: 1, Log: "FATAL: the clock is wrong\n"}))
	for _, c := range []Crash{
		{Panicked: true},
		{Status: 2, Log: "panic: no peers\n"},
		{Status: 134, Signal: 6},
		{Status: 101, Log: "thread 'main' panicked at src/main.rs:2:5:\n"},
		{Status: 1, Log: "Traceback (most recent call last):\n"},
	} {
		require.False(t, orderly(c), "%+v", c)
	}
}
