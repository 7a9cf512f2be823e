package story

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func TestRestarts(t *testing.T) {
	require.Nil(t, restarts(&harness.Account{}))
	require.Equal(t, []string{"3 restarts; the slowest node was ready after 2 s; after 1 of them, the node was not seen to be ready before the run ended."}, restarts(&harness.Account{Rejoins: []harness.Rejoin{
		{From: 1e9, To: 3e9}, {From: 1e9, To: 9e9, Error: "killed again"}, {From: 9e9, To: history.Never, Error: "refused"},
	}}))
}
