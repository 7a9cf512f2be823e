package program_test

import (
	"context"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/dev/testutil/cputime"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/subject"
)

// racy is the program in testdata/race with an argument.
type racy struct {
	direct
	mode string
}

func (racy) Program() program.Program { return program.Program{Package: "./testdata/race"} }

func (s racy) Container(int, []docker.Peer) docker.Container {
	return docker.Container{Cmd: []string{s.mode}, Ports: []int{80}}
}

func (racy) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return kv.New(swapper{client{w: w.(*program.World), node: node}}), nil
}

type swapper struct{ client }

func (c swapper) Swap(ctx context.Context, key, old, value string) (done bool, seen string, err error) {
	seen, err = c.do(ctx, http.MethodPost, key+"?old="+old, value)
	return seen == old, seen, err
}

// racySpec returns a run of 1,000 operations on one node, without faults.
func racySpec(mode string, preempt bool, seed int) experiment.Spec {
	settings := []subject.Setting{{Name: mode, System: racy{mode: mode}, CAS: true}}
	s := experiment.Default(&subject.Subject{Name: "race", Settings: settings, Workloads: []string{"cas-register"}}, experiment.Program)
	s.Setting, s.Workload, s.Nemesis, s.Claims = mode, "cas-register", "none", []checkers.Claim{checkers.Linearizable}
	s.Nodes, s.Clients, s.Keys, s.Rate, s.Preempt, s.Seed = 1, 12, 1, 200, preempt, uint64(seed)
	s.SetDuration(5 * time.Second)
	return s
}

func executeRacy(t testing.TB, s experiment.Spec, o experiment.Options) *trial.Outcome {
	out, err := experiment.Execute(t.Context(), s, o)
	require.NoError(t, err)
	return out
}

func TestPreemptionExposesARace(t *testing.T) {
	testsize.Long(t)
	verdict := func(mode string, preempt bool, seed int) checkers.Verdict {
		return executeRacy(t, racySpec(mode, preempt, seed), experiment.Options{}).Verdict
	}
	seed := 1
	for ; verdict("relocked", true, seed) != checkers.Broken; seed++ {
		require.Less(t, seed, 30, "no run is broken")
	}
	require.Equal(t, checkers.Held, verdict("relocked", false, seed))
	require.Equal(t, checkers.Held, verdict("locked", true, seed))
}

func TestPreemptionIsDeterministicAndStored(t *testing.T) {
	testsize.Long(t)
	s := racySpec("locked", true, 1)
	s.SetDuration(time.Second)
	out := executeRacy(t, s, experiment.Options{})
	require.Equal(t, out.Hash, executeRacy(t, s, experiment.Options{Cover: &program.Cover{}}).Hash)
	require.True(t, out.Record().Preempt)
	require.Contains(t, s.Command(), "--preempt")
	s.Preempt = false
	require.NotEqual(t, out.Hash, executeRacy(t, s, experiment.Options{}).Hash)
}

// BenchmarkPreemption reports how often a run finds each race, and what the run costs.
func BenchmarkPreemption(b *testing.B) {
	for _, mode := range []string{"locked", "relocked", "unlocked"} {
		for _, preempt := range []string{"off", "on"} {
			b.Run(mode+"/"+preempt, func(b *testing.B) {
				executeRacy(b, racySpec(mode, false, 0), experiment.Options{}) // builds and loads the program
				seed, broken := 0, 0
				cpu := cputime.Spent(func() {
					for b.Loop() {
						if seed++; executeRacy(b, racySpec(mode, preempt == "on", seed), experiment.Options{}).Verdict == checkers.Broken {
							broken++
						}
					}
				})
				b.ReportMetric(float64(broken)/float64(b.N), "broken/run")
				b.ReportMetric(cpu.Seconds()/float64(b.N), "cpu-s/run")
			})
		}
	}
}
