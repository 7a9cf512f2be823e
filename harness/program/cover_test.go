package program

import (
	"fmt"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// callsOf returns the number of calls of a function in counts.
func callsOf(c *Cover, counts []uint64, function string) (n int) {
	for i, b := range c.Blocks {
		if b.Entry && b.Function == function {
			n += int(counts[i])
		}
	}
	return n
}

func TestCountingDoesNotChangeTheRun(t *testing.T) {
	cover, calls := &Cover{}, 0
	trace := &Calls{Pattern: regexp.MustCompile(`^main\.put$`), Take: func(Call) { calls++ }}
	want := chaos(t, Config{Seed: 1}).Hash()
	require.Equal(t, want, chaos(t, Config{Seed: 1, Cover: cover}).Hash())
	require.Equal(t, want, chaos(t, Config{Seed: 1, Calls: trace}).Hash())
	require.Positive(t, calls)
	require.Equal(t, calls, callsOf(cover, cover.Counts, "main.put"))

	// A memory limit is relative to this size.
	plain, counted := start(t, Config{Nodes: 1}), start(t, Config{Nodes: 1, Cover: &Cover{}})
	require.Equal(t, plain.nodes[0].Memory(), counted.nodes[0].Memory())
}

// script writes to node 0 in the seconds 0, 1 and 2 of the history, each time to another process, and
// to node 1 in second 2.
func script(t *testing.T, cfg Config) {
	cfg.Nodes, cfg.Spares = 2, 1
	c := start(t, cfg)
	origin := c.Now()
	c.StartHistory(origin)
	await := func(second time.Duration) { c.pass(second*time.Second - time.Duration(c.Now()-origin)) }
	require.NoError(t, c.put(0, "a", "1"))
	require.NoError(t, c.Kill(t.Context(), 0, 100*time.Millisecond))
	await(1)
	require.NoError(t, c.put(0, "a", "2"))
	require.NoError(t, c.put(0, "a", "3"))
	require.NoError(t, c.LosePower(t.Context(), []int{0}, harness.LoseAny, 100*time.Millisecond))
	await(2)
	require.NoError(t, c.put(0, "a@node1", "4"))
	require.Error(t, c.put(1, "exit", ""))
	require.NoError(t, c.Close(t.Context()))
}

func TestCover(t *testing.T) {
	testsize.Long(t)
	for _, x := range []struct {
		since, until time.Duration
		puts, starts [3]int
	}{
		{0, 0, [3]int{4, 2, 0}, [3]int{3, 1, 0}},
		{time.Second, 0, [3]int{3, 2, 0}, [3]int{1, 0, 0}},
		{0, time.Second, [3]int{1, 0, 0}, [3]int{2, 1, 0}},
		{time.Second, 2 * time.Second, [3]int{2, 0, 0}, [3]int{1, 0, 0}},
	} {
		t.Run(fmt.Sprint(x.since, x.until), func(t *testing.T) {
			c := &Cover{Since: x.since, Until: x.until}
			script(t, Config{Cover: c})
			for node, counts := range c.Nodes {
				require.Equal(t, x.puts[node], callsOf(c, counts, "main.put"), "node %d", node)
				require.Equal(t, x.starts[node], callsOf(c, counts, "main.main"), "node %d", node)
			}
			require.Equal(t, x.puts[0]+x.puts[1], callsOf(c, c.Counts, "main.put"))
			require.Zero(t, callsOf(c, c.Counts, "main.system.Open"), "only the clients run it")
		})
	}
	_, err := Start(t.Context(), Config{System: kv{}, Nodes: 1, Cover: &Cover{Since: 2, Until: 1}})
	require.ErrorContains(t, err, "Since must not be negative or after Until")
}

func TestCalls(t *testing.T) {
	var got [3][]string
	script(t, Config{Calls: &Calls{Pattern: regexp.MustCompile(`^main\.(serve|file)$`), Take: func(c Call) {
		when := "before"
		if c.At >= 0 {
			when = c.At.Truncate(time.Second).String()
		}
		if c.Function == "main.serve" || c.Caller == "main.put" { // The readiness check also calls file.
			got[c.Node] = append(got[c.Node], fmt.Sprint(when, " ", c.Function, " from ", c.Caller))
		}
	}}})
	require.Equal(t, [3][]string{
		{
			"before main.serve from main.main", "0s main.file from main.put", "0s main.serve from main.main",
			"1s main.file from main.put", "1s main.file from main.put", "1s main.serve from main.main",
		},
		{"before main.serve from main.main", "2s main.file from main.put"},
	}, got)
}
