package trial

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results"
)

func TestPhaseStats(t *testing.T) {
	const ms = time.Millisecond
	h := &history.History{Phases: []history.Phase{{Name: "faults", End: int64(time.Hour)}}}
	for i := range int64(100) {
		h.Ops = append(h.Ops, history.Op{Outcome: history.OK, Call: i, Return: i + (i+1)*int64(ms)})
	}
	h.Ops = append(h.Ops, history.Op{Outcome: history.Fail, Return: 1}, history.Op{Outcome: history.Info, Return: history.Never}, history.Op{Outcome: history.Info, Return: history.Never})
	require.Equal(t, results.PhaseStats{Phase: "faults", Group: "all", OK: 100, Fail: 1, Info: 2, P50: 50 * ms, P95: 95 * ms, P99: 99 * ms, Max: 100 * ms}, phaseStats(h)[0])
}
