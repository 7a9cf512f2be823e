package weak

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/eventual"
	"github.com/assay-chaos/assay/harness/history"
)

// A healthy bank must be decided, however many transfers timed out.
func TestManyOpenTransfersAreDecided(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for range 300 {
		balances := make(history.List, 5)
		found, open, share := slices.Clone(balances), make([]transfer, 1+r.IntN(300)), r.Float64()
		for i := range open {
			accounts := r.Perm(len(balances))
			amount := history.Value(1 + r.IntN(5))
			open[i] = transferOf(&history.Op{Arg: history.Accounts(accounts[0], accounts[1]), Arg2: amount})
			if r.Float64() < share {
				open[i].apply(found, 1)
			}
		}
		require.Equal(t, eventual.Possible, reaches(balances, open, found), "%d transfers", len(open))
	}
}

func TestManyOpenTransfersDoNotExplainEverythingInRange(t *testing.T) {
	open := slices.Repeat([]transfer{{0, 1, 2}, {0, 1, -2}}, 20)
	require.Equal(t, eventual.Impossible, reaches(history.List{9, 11}, open, history.List{10, 10}))
}
