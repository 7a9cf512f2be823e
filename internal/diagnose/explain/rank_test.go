package explain

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestRank(t *testing.T) {
	blocks := []program.Block{
		{Function: "callee", Line: 1, Entry: true},
		{Function: "decides", Line: 10, Entry: true}, {Function: "decides", Line: 12},
		{Function: "busier", Line: 20, Entry: true},
		{Function: "rarer", Line: 30, Entry: true},
		{Function: "same", Line: 40, Entry: true},
		{Function: "unused", Line: 50, Entry: true},
	}
	var counts tally
	for i := range uint64(20) {
		counts.add(&program.Cover{Blocks: blocks, Counts: []uint64{1 + i, 50, 1 + i, 300, 1, 7, 0}}, true)
		counts.add(&program.Cover{Blocks: blocks, Counts: []uint64{0, 50, 0, 100, 9, 7, 0}}, false)
		if suspects, _ := rank(&counts); i+1 < minCompared {
			require.Empty(t, suspects)
		}
	}
	suspects, executed := rank(&counts)
	require.Equal(t, 5, executed)
	var got [][]any
	for _, s := range suspects {
		got = append(got, []any{s.Rank, s.Function, s.Line, s.Score, s.Significant})
	}
	require.Equal(t, [][]any{{1, "decides", 12, 1.0, true}, {1, "callee", 1, 1.0, true}, {3, "busier", 20, 0.5, true}}, got)
}

func TestNoiseIsNotSignificant(t *testing.T) {
	r, blocks := rand.New(rand.NewPCG(1, 1)), make([]program.Block, 2000)
	for i := range blocks {
		blocks[i].Function = string(rune('a' + i))
	}
	var counts tally
	for run := range 30 {
		c := &program.Cover{Blocks: blocks}
		for range blocks {
			c.Counts = append(c.Counts, r.Uint64N(2))
		}
		counts.add(c, run%2 == 0)
	}
	suspects, executed := rank(&counts)
	require.Equal(t, len(blocks), executed)
	require.Empty(t, suspects)
}

func TestContrastUsesTheClosestSourcesThatYieldBothOutcomes(t *testing.T) {
	for name, c := range map[string]struct {
		// Every nth continuation of the sources same, other, none and after fails; 0 means none.
		nth  [4]int
		used [4]bool
		runs int
	}{
		"luck":             {[4]int{2, 0, 0, 1}, [4]bool{true}, 60},
		"rare luck":        {[4]int{0, 0, 0, 1}, [4]bool{true, false, false, true}, 60},
		"one target":       {[4]int{1, 3, 0, 1}, [4]bool{true, true}, 60},
		"any target":       {[4]int{1, 1, 0, 1}, [4]bool{true, true, true}, 60},
		"everything fails": {[4]int{1, 1, 1, 1}, [4]bool{true, true, true}, 28},
	} {
		t.Run(name, func(t *testing.T) {
			var s [4]rundir.Source
			nth := map[*rundir.Source]int{&s[0]: c.nth[0], &s[1]: c.nth[1], &s[2]: c.nth[2], &s[3]: c.nth[3]}
			k := contrast{forFailing: []*rundir.Source{&s[0], &s[3]}, forPassing: []*rundir.Source{&s[0], &s[1], &s[2]}}
			for source := k.next(); source != nil && k.failing+k.passing < 60; source = k.next() {
				n := nth[source]
				k.add(source, n > 0 && (source.Failing+source.Passing)%n == 0)
			}
			require.Equal(t, c.runs, k.failing+k.passing)
			for i := range s {
				require.Equal(t, c.used[i], s[i].Failing+s[i].Passing > 0, "source %d", i)
			}
			if c.runs == 60 {
				require.InDelta(t, k.failing, k.passing, 2)
			}
		})
	}
}
