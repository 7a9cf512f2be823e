package simstore_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/simstore"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/workloads"
)

// calm and busy are loads: a few keys at a moderate rate, and one key as fast
// as the clients can. sets is as calm, with compare-and-sets.
var (
	calm = registers(3, 150)
	busy = registers(1, 2000)
	sets = workloads.CASRegister(workloads.CASRegisterOptions{RegisterOptions: workloads.RegisterOptions{Keys: 3, Rate: 150}})
)

// fit gives a load that is as another one, for clients of a profile.
func fit(p simstore.Profile, load harness.Workload) harness.Workload {
	if p.Causal() {
		return workloads.Siblings(workloads.SiblingsOptions{RegisterOptions: workloads.RegisterOptions{Keys: len(load.Keys), Window: 2, OpsPerKey: 60, Rate: 150}})
	}
	return load
}

// run runs a test of a profile under the faults of a nemesis list, with every
// key on every node.
func run(t testing.TB, profile string, nodes int, load harness.Workload, faults string, seed uint64) *harness.Result {
	t.Helper()
	p, err := simstore.ProfileByName(profile)
	require.NoError(t, err)
	return runSystem(t, simstore.New(p.For(nodes)), nodes, load, faults, seed)
}

// runSystem runs a test of a store of so many nodes.
func runSystem(t testing.TB, system sim.System, nodes int, load harness.Workload, faults string, seed uint64) *harness.Result {
	t.Helper()
	specs, err := nemesis.Parse(faults)
	require.NoError(t, err)
	const during = 10 * time.Second
	episodes, err := nemesis.Schedule(seed, specs, nodes, during)
	require.NoError(t, err)
	w, err := sim.New(sim.Config{System: system, Nodes: nodes, Seed: seed})
	require.NoError(t, err)
	ctx := context.Background()
	res, err := harness.Run(ctx, harness.Test{
		Name: t.Name(), Seed: seed, System: system,
		Workload:  load,
		Faults:    episodes,
		Clients:   2 * nodes,
		OpTimeout: time.Second,
		Before:    500 * time.Millisecond, During: during, Recovery: time.Second,
		Settle: 2 * time.Second,
	}, w, harness.Options{})
	require.NoError(t, err)
	require.NoError(t, w.Close(ctx))
	require.Len(t, res.History.Faults, len(episodes))
	for _, f := range res.History.Faults {
		require.True(t, f.Effect.OK, "seed %d: %s %s did not bite: %s", seed, f.Kind, f.Detail, f.Effect.Evidence)
		require.True(t, f.Recovery.OK, "seed %d: %s %s did not heal: %s", seed, f.Kind, f.Detail, f.Recovery.Evidence)
	}
	return res
}

// registers reads and writes unique values, half and half.
func registers(keys int, rate float64) harness.Workload {
	w := harness.Workload{Name: "register"}
	var parts []gen.Part
	for k := range int32(keys) {
		w.Keys = append(w.Keys, string('a'+k))
		parts = append(parts,
			gen.Weight(1, gen.Repeat(gen.Op{F: history.Read, Key: k})),
			gen.Weight(1, gen.Unique(gen.Repeat(gen.Op{F: history.Write, Key: k}))))
	}
	w.Generator = gen.Rate(rate, gen.Mix(parts...))
	return w
}

// verdict says whether the run was linearizable.
func verdict(t testing.TB, res *harness.Result) checkers.Verdict {
	t.Helper()
	ok := 0
	for i := range res.History.Ops {
		if res.History.Ops[i].Outcome == history.OK {
			ok++
		}
	}
	require.Greater(t, ok, 300, "too few operations succeeded to judge anything")
	v := checkers.LinearizableWith(checkers.Options{})(checkers.Input{History: res.History}, checkers.Budget{Time: time.Minute})
	require.NotEqual(t, checkers.Unknown, v.Verdict, v.Reason)
	return v.Verdict
}

const everything = "partition,kill,pause,clock"

// untimely are faults under which things happen too early, too late or not at all.
const untimely = "link:delay,link:loss,link:reorder,clock:timer-drift,clock:timer-jump"

// What theory promises is kept under the faults that it allows.
func TestStrongProfilesHold(t *testing.T) {
	for _, c := range []struct {
		profile string
		nodes   int
		load    harness.Workload
		faults  string
		seeds   uint64
	}{
		{"abd", 3, calm, everything, 20},
		{"abd", 5, calm, everything, 20},
		{"abd", 3, busy, everything, 5},
		{"caspaxos", 3, sets, everything, 20},
		{"abd", 3, calm, "disk:bitflip,kill,partition", 10},
		{"abd", 5, calm, "disk:bitflip,disk:slow", 5},
		{"caspaxos", 3, sets, "disk:bitflip,kill,partition", 10},
		{"caspaxos", 3, sets, "disk:bitflip,disk:slow,clock", 5},
		{"caspaxos", 5, sets, everything, 10},
		{"caspaxos", 3, busy, everything, 5},
		{"abd", 3, calm, untimely, 10},
		{"caspaxos", 3, sets, untimely, 10},
		{"write-one-read-all", 3, calm, everything, 10},
		{"majority-lww-writeback", 3, busy, "partition,kill,pause", 5},
	} {
		for seed := range testsize.Pick(c.seeds/5, c.seeds) {
			got := verdict(t, run(t, c.profile, c.nodes, c.load, c.faults, seed))
			require.Equal(t, checkers.Held, got, "%s, %d nodes, %s, seed %d", c.profile, c.nodes, c.faults, seed)
		}
	}
}

// The settings that promise less must be found out.
func TestWeakProfilesAreBroken(t *testing.T) {
	for _, c := range []struct {
		profile string
		load    harness.Workload
		faults  string
	}{
		{"one-one", calm, ""},
		{"read-one-write-all", calm, ""},
		{"majority-lww", calm, "clock"},
		{"majority-lww-writeback", calm, "clock"},
		{"majority-query-tag", busy, "partition"},
		{"abd-nofsync", calm, "kill"},
	} {
		t.Run(c.profile, func(t *testing.T) {
			const seeds = 100
			for seed := range uint64(seeds) {
				if verdict(t, run(t, c.profile, 3, c.load, c.faults, seed)) == checkers.Broken {
					t.Logf("broken with seed %d", seed)
					return
				}
			}
			t.Errorf("none of %d seeds showed that it is not linearizable", seeds)
		})
	}
}

// Replicas that are left alone come to agree if they compare themselves, whatever
// has happened; read repair alone leaves what nobody reads.
func TestConvergence(t *testing.T) {
	// Keys are left alone after some operations, so that reads cannot do it.
	load := workloads.Register(workloads.RegisterOptions{Keys: 30, Window: 2, OpsPerKey: 60, Rate: 150})
	for _, p := range simstore.Profiles() {
		diverged := 0
		for seed := range uint64(3) {
			res := runSystem(t, simstore.New(p), p.Nodes(), fit(p, load), "partition,kill,pause", seed)
			if res.Settled < 0 {
				diverged++
			}
			require.NotEmpty(t, res.Replicas)
			require.True(t, slices.ContainsFunc(res.Replicas[0], func(r harness.Replica) bool { return r.Present }), "%s holds nothing", p.Name)
		}
		if p.AntiEntropy > 0 {
			require.Zero(t, diverged, p.Name)
		} else {
			require.NotZero(t, diverged, p.Name)
		}
	}
}

// A run is a function of the test and the seed.
func TestRunsAreDeterministic(t *testing.T) {
	testsize.Long(t)
	seen := make(map[[32]byte]uint64)
	for seed := range uint64(100) {
		p := simstore.Profiles()[seed%uint64(len(simstore.Profiles()))]
		first := runSystem(t, simstore.New(p), p.Nodes(), fit(p, calm), everything, seed).History.Hash()
		require.Equal(t, first, runSystem(t, simstore.New(p), p.Nodes(), fit(p, calm), everything, seed).History.Hash(), "%s, seed %d", p.Name, seed)
		require.NotContains(t, seen, first, "seeds %d and %d gave one history", seed, seen[first])
		seen[first] = seed
	}
}

// BenchmarkSimABD is a run without faults, of clients that are always busy, with
// its history recorded. Setting up and settling are not counted.
func BenchmarkSimABD(b *testing.B) {
	p, err := simstore.ProfileByName("abd")
	require.NoError(b, err)
	system := simstore.New(p)
	w, err := sim.New(sim.Config{System: system, Nodes: 3, Seed: 1})
	require.NoError(b, err)
	load := registers(5, 1)
	load.Generator = gen.Limit(b.N, gen.Mix(
		gen.Weight(1, gen.Func(func(c gen.Context) gen.Op { return gen.Op{F: history.Read, Key: int32(c.Seed % 5)} })),
		gen.Weight(1, gen.Unique(gen.Func(func(c gen.Context) gen.Op { return gen.Op{F: history.Write, Key: int32(c.Seed % 5)} })))))
	ctx := context.Background()
	completed := 0
	last := func(e *history.Event) bool { // or the rest of the hour would be counted
		if e.Done {
			completed++
		}
		return completed == b.N
	}
	b.ReportAllocs()
	b.ResetTimer()
	res, err := harness.Run(ctx, harness.Test{
		Name: "bench", Seed: 1, System: system, Workload: load,
		Clients: 30, OpTimeout: time.Second,
		Before: time.Millisecond, During: time.Hour, Recovery: time.Millisecond,
		Settle: time.Second,
	}, w, harness.Options{Observe: last})
	b.StopTimer()
	require.NoError(b, err)
	require.Equal(b, b.N, len(res.History.Ops))
	seconds := b.Elapsed().Seconds()
	b.ReportMetric(float64(b.N)/seconds, "ops/s")
	b.ReportMetric(float64(w.Stats().Delivered)/seconds, "messages/s")
	require.NoError(b, w.Close(ctx))
}
