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
	return program.Program{Package: "github.com/assay-chaos/assay/examples/raft"}
}

// BenchmarkCover reports the CPU time of the same runs with and without coverage. They alternate, so
// that other load affects both alike.
func BenchmarkCover(b *testing.B) {
	of := *subject
	of.Settings = []assay.Setting{{Name: "index", System: withCommand{System{Reads: "index"}}, Survives: assay.Minority}}
	s := experiment.Default(&of, experiment.Program)
	s.Setting, s.Nemesis, s.Rate = "index", "kill,partition", 200
	s.SetDuration(5 * time.Second)
	run := func(cover *program.Cover) (cpu time.Duration, hash string) {
		cpu = cputime.Spent(func() {
			out, err := experiment.Execute(b.Context(), s, experiment.Options{Cover: cover})
			require.NoError(b, err)
			hash = out.Hash
		})
		return cpu, hash
	}
	run(nil) // These build the programs.
	run(&program.Cover{})
	var plain, counted time.Duration
	for b.Loop() {
		s.Seed++
		without, want := run(nil)
		with, got := run(&program.Cover{})
		require.Equal(b, want, got)
		plain, counted = plain+without, counted+with
	}
	b.ReportMetric(plain.Seconds()/float64(b.N), "plain-cpu-s/run")
	b.ReportMetric(counted.Seconds()/float64(b.N), "cover-cpu-s/run")
	b.ReportMetric(100*(float64(counted)/float64(plain)-1), "%overhead")
}
