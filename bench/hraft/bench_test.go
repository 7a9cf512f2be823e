package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/dev/testutil/cputime"
	"github.com/assay-chaos/assay/results/experiment"
)

// withCommand is the store with the clients of the command, because a benchmark does not call assay.Test.
type withCommand struct{ System }

func (withCommand) Clients() program.Program {
	return program.Program{Package: "github.com/assay-chaos/assay/bench/hraft"}
}

// BenchmarkRun reports the speed of runs like those of a hunt, and of nearly idle ones.
func BenchmarkRun(b *testing.B) {
	of := *subject
	of.Settings = []assay.Setting{{Name: "linearizable", System: withCommand{}, Survives: assay.Minority}}
	for _, load := range []struct {
		name, faults string
		rate         float64
		burst        int
	}{{"hunt", "kill,partition", 8, 20}, {"idle", "none", 1, 0}} {
		b.Run(load.name, func(b *testing.B) {
			s := experiment.Default(&of, experiment.Program)
			s.Setting, s.Nemesis, s.Rate, s.Burst = "linearizable", load.faults, load.rate, load.burst
			s.SetDuration(16 * time.Second)
			run := func() time.Duration {
				s.Seed++
				out, err := experiment.Execute(b.Context(), s, experiment.Options{Cover: &program.Cover{}})
				require.NoError(b, err)
				return time.Duration(out.Run.History.End())
			}
			run() // builds and loads the programs
			var virtual time.Duration
			cpu := cputime.Spent(func() {
				for b.Loop() {
					virtual += run()
				}
			})
			b.ReportMetric(virtual.Seconds()/cpu.Seconds(), "virtual-s/cpu-s")
		})
	}
}
