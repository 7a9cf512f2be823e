package cputime_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/cputime"
)

func TestSpent(t *testing.T) {
	sum := 0
	busy := cputime.Spent(func() {
		for i := range 1 << 28 {
			sum += i ^ sum
		}
	})
	idle := cputime.Spent(func() { time.Sleep(10 * time.Millisecond) })
	require.Positive(t, busy, sum)
	require.Less(t, idle, busy)
}
