package planner

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCombinationsMissFewerPairsThanRandomChoices(t *testing.T) {
	const factors, levels, rows = 8, 4, 32
	missed := func(rowAt func(turn int) []int) int {
		seen := map[[4]int]bool{}
		for turn := range rows {
			row := rowAt(turn)
			for i := range row {
				for j := range i {
					seen[[4]int{i, j, row[i], row[j]}] = true
				}
			}
		}
		return factors*(factors-1)/2*levels*levels - len(seen)
	}
	all := slices.Repeat([]Factor{FactorOf([]int{0, 1, 2, 3})}, factors)
	for seed := range uint64(10) {
		rng := rand.New(rand.NewPCG(seed, 0))
		byChance := missed(func(int) (row []int) {
			for range factors {
				row = append(row, rng.IntN(levels))
			}
			return row
		})
		covering := missed(func(turn int) []int { return Combination(all, seed, turn) })
		t.Logf("%d pairs missed, and %d by random choices", covering, byChance)
		require.Less(t, 3*covering, byChance)
	}
}

func TestCombinationsKeepTheWeights(t *testing.T) {
	factors := []Factor{FactorOf([]string{"a", "b", "a", "a"}), FactorOf([]int{1, 2, 3})}
	counts := make([]int, 4)
	for turn := range 2 * rowsPerArray {
		counts[Combination(factors, 1, turn)[0]]++
	}
	require.InDeltaSlice(t, []int{72, 24, 0, 0}, counts, 4)
}
