package simstore_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/cli/gctuning"
	"github.com/assay-chaos/assay/internal/dev/testutil/cputime"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/simstore"
)

// specOf returns a short simulated run of what theory promises, with some flags of assay run.
func specOf(t testing.TB, args string) experiment.Spec {
	s := experiment.Default(simstore.Subject(), experiment.Sim)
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
	defer gctuning.LetWait()() // as a hunt does; GOGC=100 shows the runs without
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

func exposuresOf(t *testing.T, args string) []harness.Exposure {
	out, err := experiment.Execute(t.Context(), specOf(t, args), experiment.Options{Reach: true})
	require.NoError(t, err)
	require.Greater(t, len(out.Run.History.Ops), 500)
	return out.Exposures
}

// Otherwise hunts would spend their guided runs on nothing.
func TestMajoritiesAreNeverExposed(t *testing.T) {
	for _, args := range []string{
		"--nemesis partition,power,kill,link,disk:slow",
		"--nemesis partition,power,kill,link,disk:slow --setting caspaxos --nodes 5",
		"--nemesis replace@1s,partition --nodes 4 --n 3 --op-timeout 200ms",
		"--nemesis pause --deletes 0.3 --with collect --op-timeout 200ms --keys 100",
		"--nemesis disk:bitflip,link",
		"--setting abd-nofsync --nemesis link", // what is written counts as durable there
		"--setting causal-siblings --nemesis link",
	} {
		require.Empty(t, exposuresOf(t, args), args)
	}
}

func TestOneCopyIsExposed(t *testing.T) {
	names := map[string]bool{}
	for _, x := range exposuresOf(t, "--w 1 --r 3 --rate 500 --keys 1 --claims linearizable") {
		names[x.Name] = true
		switch {
		case strings.Contains(x.Name, "heard"):
			require.Empty(t, slices.Concat(x.Holders, x.Unsynced, x.Others))
			continue
		case strings.Contains(x.Name, "synced"):
			require.NotEmpty(t, x.Unsynced, x.Name)
		default:
			require.Empty(t, x.Unsynced, x.Name)
		}
		require.Len(t, x.Holders, 1, x.Name)
		require.ElementsMatch(t, []int{0, 1, 2}, slices.Concat(x.Holders, x.Unsynced, x.Others))
	}
	require.ElementsMatch(t, []string{"copies:1 of 3 heard when told", "copies:1 of 3 synced when told", "copies:1 of 3 written when told",
		"copies:1 of 3 synced later", "copies:1 of 3 written later"}, slices.Collect(maps.Keys(names)))
}
