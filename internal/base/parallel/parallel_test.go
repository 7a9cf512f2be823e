package parallel

import (
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMapKeepsTheOrder(t *testing.T) {
	for workers := range 6 {
		require.Equal(t, []int{0, 1, 4, 9}, Map(4, workers, func(i int) int { return i * i }))
	}
}

func TestTasksOfAllMayWaitForEachOther(t *testing.T) {
	var started sync.WaitGroup
	started.Add(3)
	results := All(3, func(i int) int {
		started.Done()
		started.Wait()
		return i
	})
	require.Equal(t, []int{0, 1, 2}, results)
}
