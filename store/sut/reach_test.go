package sut_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/cputime"
	"github.com/assay-chaos/assay/internal/garbage"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

// specOf returns a short simulated run of what theory promises, with some flags of assay run.
func specOf(t testing.TB, args string) experiment.Spec {
	s := experiment.Default(sut.Subject(), experiment.Sim)
	s.Setting, s.Rate, s.Seed, s.Promised = "abd", 200, 1, true
	s.SetDuration(8 * time.Second)
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	s.Flags(flags)
	require.NoError(t, flags.Parse(strings.Fields(args)))
	s.MakeRoom()
	return s
}

func TestReachChangesNothing(t *testing.T) {
	run := func(reach bool) (string, []string) {
		out, err := experiment.Execute(t.Context(), specOf(t, "--nemesis all"), experiment.Options{Reach: reach})
		require.NoError(t, err)
		return out.Hash, out.Reached
	}
	plain, none := run(false)
	hash, reached := run(true)
	_, again := run(true)
	require.Nil(t, none)
	require.Equal(t, plain, hash)
	require.Equal(t, reached, again)
	require.True(t, slices.IsSorted(reached))
	require.Subset(t, reached, []string{"mark:write-back", "order:put>record>stored", "near:write/read<4ms"})
	require.NotContains(t, reached, "mark:ballot-lost")
}

// A run of 5 nodes, 10 virtual seconds and about 200 operations under all faults, judged.
func BenchmarkJudgedRuns(b *testing.B) {
	defer garbage.LetWait()() // as a hunt does; GOGC=100 shows the runs without
	for _, name := range []string{"abd", "caspaxos", "abd+reach"} {
		b.Run(name, func(b *testing.B) {
			setting, reach := strings.CutSuffix(name, "+reach")
			s := specOf(b, "--nodes 5 --duration 10s --rate 20 --nemesis all --setting "+setting)
			b.ReportAllocs()
			spent := cputime.Spent(func() {
				for range b.N {
					s.Seed++
					_, err := experiment.Execute(b.Context(), s, experiment.Options{Reach: reach})
					require.NoError(b, err)
				}
			})
			b.ReportMetric(float64(b.N)/spent.Seconds(), "runs/cpu-s")
		})
	}
}
