package system

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSortLatencies(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for shift := range 65 {
		l := make([]int64, 100+r.IntN(400))
		for i := range l {
			l[i] = int64(r.Uint64() >> shift)
		}
		want := slices.Sorted(slices.Values(l))
		sortLatencies(l)
		require.Equal(t, want, l)
	}
}
