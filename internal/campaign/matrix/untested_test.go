package matrix

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

func TestUntestedNamesOtherFaultsAndWorlds(t *testing.T) {
	c := threeQuorums()
	c.Mixes = []Mix{MixOf("partition,clock")}
	rows, err := c.rows()
	require.NoError(t, err)

	inAimedRuns := ledger.Sum{Healed: map[string]ledger.Occurrences{"link": {Count: 1}}}
	require.Equal(t, []string{"kill, power, pause and disk faults (--nemesis)", "runs in containers (--world docker)"},
		c.untested(rows, inAimedRuns))
}
