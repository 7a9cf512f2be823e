package main

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/results/experiment"
)

// simulated is the store with the clients of the command: this program has tests in it.
type simulated struct{ System }

func (simulated) Clients() program.Program {
	return program.Program{Package: "github.com/assay-chaos/assay/examples/primarybackup"}
}

// Whole runs: three nodes that are killed, started again and cut off, and 200 operations in 10
// seconds, which are virtual time in the world of programs. Two run at a time on two cores.

func BenchmarkRun(b *testing.B)             { benchmarkRun(b, experiment.Program) }
func BenchmarkRunInContainers(b *testing.B) { benchmarkRun(b, experiment.Docker) }

func benchmarkRun(b *testing.B, world string) {
	of := *subject
	of.Settings = []assay.Setting{{Name: "failover", System: simulated{}}}
	s := experiment.Default(&of, world)
	s.Setting, s.Nemesis, s.Rate, s.Claims = "failover", "kill,partition", 20, []checkers.Claim{checkers.Linearizable}
	s.SetDuration(10 * time.Second)
	run := func(seed uint64) {
		s := s
		s.Seed = seed
		_, err := experiment.Execute(b.Context(), s, experiment.Options{})
		require.NoError(b, err)
	}
	run(0) // builds the programs
	b.ResetTimer()
	var seed atomic.Uint64
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			run(seed.Add(1))
		}
	})
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "runs/s")
}
