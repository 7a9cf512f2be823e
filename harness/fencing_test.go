package harness

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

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
