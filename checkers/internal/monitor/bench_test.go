package monitor

import (
	"flag"
	"math/rand/v2"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
)

var benchOps = flag.Int("ops", 10_000_000, "how many operations a history of BenchmarkMonitors has")

// usual returns a history with about ten operations in flight and 1 % of unknown outcome.
func (s structure) usual(ops int) Input {
	in := s.input(load{ops: ops, overlap: 10, unknown: 0.01, dropped: 0.5}.history(s, rand.New(rand.NewPCG(1, 1))))
	in.Witness = false
	return in
}

// allocated judges a right history and returns all bytes that it took, for each operation.
func allocated(t testing.TB, in Input) float64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	r := monitors[in.Options.Model].Decide(in)
	runtime.ReadMemStats(&after)
	require.Equal(t, verdict.Held, r.Verdict, r.Why)
	return float64(after.TotalAlloc-before.TotalAlloc) / float64(in.Len())
}

func BenchmarkMonitors(b *testing.B) {
	for _, s := range structures {
		if s.variant != "" {
			continue
		}
		b.Run(s.name(), func(b *testing.B) {
			in := s.usual(*benchOps)
			for b.Loop() {
				b.ReportMetric(allocated(b, in), "B/operation")
			}
		})
	}
}

func TestMonitorsTakeAtMost100BytesAnOperation(t *testing.T) {
	for _, s := range structures {
		if s.variant == "" {
			require.LessOrEqual(t, allocated(t, s.usual(50_000)), 100.0, s.name())
		}
	}
}
