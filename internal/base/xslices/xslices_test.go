package xslices

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
)

func odd(n int) bool { return n%2 == 1 }

func TestResults(t *testing.T) {
	s := []int{4, 3, 2, 3, 1}
	square := func(n int) int { return n * n }

	require.Equal(t, []int{4, 3, 2, 3, 1, 5}, AppendNew(s, 2, 5, 5))
	require.Equal(t, []int{0, 1, 2, 3, 4}, SortedSet(s, []int{4, 0}))
	require.Equal(t, []string{"4", "3", "2", "3", "1"}, Map(s, strconv.Itoa))
	require.Equal(t, []int{3, 3, 1}, Filter(s, odd))
	require.Equal(t, []int{2, 1}, Without(s, 3, 4))
	require.Equal(t, []int{3, 3, 1}, Intersect(s, []int{1, 3, 7}))
	require.Equal(t, []int{3, 3, 1, 4, 2}, MatchingFirst(s, odd))
	require.Equal(t, [][]int{{4, 2}, {3, 3, 1}}, GroupBy(s, odd))
	require.Equal(t, 3, Find(s, odd))
	require.Equal(t, 3, Count(s, odd))
	require.Equal(t, 39, Sum(s, square))
	require.Equal(t, 16, Max(s, square))

	require.Equal(t, []int{4, 3, 2, 3, 1}, s, "the argument is unchanged")
}

func TestAnEmptyResultIsNil(t *testing.T) {
	even, empty := []int{2}, []int{}
	for _, result := range [][]int{
		SortedSet(empty), Filter(even, odd), Without(even, 2), Intersect(even, empty), MatchingFirst(empty, odd),
	} {
		require.Nil(t, result)
	}
	require.Nil(t, Map(empty, odd))
	require.Zero(t, Find(even, odd))
}

func TestAppendNewLeavesASharedArrayAlone(t *testing.T) {
	whole := []int{1, 2}
	require.Equal(t, []int{1, 3}, AppendNew(whole[:1], 3))
	require.Equal(t, []int{1, 2}, whole)
}

func TestFindOrAppend(t *testing.T) {
	s := []int{2}
	*FindOrAppend(&s, 1, odd) += 10
	*FindOrAppend(&s, 1, odd) += 10
	require.Equal(t, []int{2, 21}, s)
}
