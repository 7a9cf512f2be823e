package txn

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/verdict"
)

func TestClassify(t *testing.T) {
	for _, c := range []struct {
		name  verdict.AnomalyName
		edges int
		want  code.Code
		order string
	}{
		{verdict.G1c, 2, code.G1c, ""},
		{verdict.G2Item, 2, code.WriteSkew, ""},
		{verdict.G2Item, 3, code.G2Item, ""},
		{verdict.GSingle + "-realtime", 2, code.GSingle, "realtime"},
		{verdict.G0 + "-process", 2, code.G0, "process"},
		{verdict.GarbageRead, 0, code.UnwrittenValue, ""},
	} {
		got, order := classify(verdict.Anomaly{Name: c.name, Cycle: make([]verdict.Edge, c.edges)})
		require.Equal(t, c.want, got, c.name)
		require.Equal(t, c.order, order, c.name)
	}
}
