package matrix

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/results"
)

func TestMatrixShowsStalenessAndAgreement(t *testing.T) {
	m, err := Run(t.Context(), pricedConfig("majority-lww", Quorums{N: 3, R: 1, W: 1}, Quorums{N: 3, R: 2, W: 2}))
	require.NoError(t, err)

	weak, strict := m.Setups[0].Lag, m.Setups[1].Lag
	require.InEpsilon(t, weak.Partition, *weak.Staleness, 0.25)
	require.Zero(t, *strict.Staleness)
	require.True(t, weak.Agreement.Agreed)
	require.True(t, strict.Agreement.Agreed)

	var table, page strings.Builder
	require.NoError(t, m.Table(&table, results.TableOptions{Width: 200}))
	require.Regexp(t, `max +agree\n.*stale +after\n`, table.String())
	require.NoError(t, m.HTML(&page, "."))
	require.Contains(t, page.String(), "How far replicas fall behind")
}
