package program

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/cputime"
)

// BenchmarkStart starts worlds of programs that are built and loaded, until all nodes serve.
func BenchmarkStart(b *testing.B) {
	cfg := Config{System: kv{}, Nodes: 3}
	memory := 0
	start := func() {
		w, err := Start(b.Context(), cfg)
		require.NoError(b, err)
		memory = w.nodes[0].Memory()
		require.NoError(b, w.Close(b.Context()))
		cfg.Seed++
	}
	start() // builds and loads them
	cpu := cputime.Spent(func() {
		for b.Loop() {
			start()
		}
	})
	b.ReportMetric(cpu.Seconds()/float64(b.N), "cpu-s/start")
	b.ReportMetric(float64(memory)/1e6, "MB/node")
}
