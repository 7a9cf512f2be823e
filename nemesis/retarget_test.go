package nemesis_test

import (
	"bytes"
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/workloads"
)

// retired is a world in which node 1 has rejected its damaged files.
type retired struct{ harness.World }

func (retired) Crashes(context.Context) ([]harness.Crash, error) {
	return []harness.Crash{{Node: 1, Damaged: true}}, nil
}

// unwrapped gives the reference store the simulator itself, which it requires.
type unwrapped struct{ harness.System }

func (s unwrapped) Open(ctx context.Context, w harness.World, node int) (harness.Client, error) {
	return s.System.Open(ctx, w.(retired).World, node)
}

func (w retired) System() harness.System { return unwrapped{w.World.System()} }

func TestFaultsAvoidANodeThatHasStoppedForGood(t *testing.T) {
	specs, err := nemesis.Parse("kill,pause,power,clock,link:delay,disk:truncate")
	require.NoError(t, err)
	moved, skipped := map[string]bool{}, map[string]bool{}
	for seed := range uint64(12) {
		episodes, err := nemesis.Schedule(seed, specs, 3, 20*time.Second)
		require.NoError(t, err)
		w := retired{world(t)}
		w.Go(t.Context(), func(ctx context.Context) {
			require.NoError(t, w.Sleep(ctx, time.Second))
			require.NoError(t, w.Kill(ctx, 1, time.Hour))
		})
		res, err := harness.Run(t.Context(), harness.Test{
			Name: "retired", Seed: seed, System: w.System(), Faults: episodes, Clients: 3,
			Workload:  workloads.Register(workloads.RegisterOptions{Keys: 2, Rate: 50}),
			OpTimeout: 200 * time.Millisecond, Before: 2 * time.Second, During: 20 * time.Second, Settle: time.Second,
		}, w, harness.Options{})
		require.NoError(t, err)
		for i, p := range res.Account.Planned {
			if p.ID == nil {
				require.True(t, p.Idle, "%+v", p)
				skipped[p.Kind] = true
			} else if p.Detail != episodes[i].Fault.String() {
				require.NotContains(t, p.Nodes, 1)
				moved[p.Kind] = true
			}
		}
		for _, f := range res.History.Faults {
			if f.Kind == "kill" || f.Kind == "power" || f.Kind == "pause" { // these need no traffic
				require.True(t, f.Effect.OK && f.InForce.OK && f.Recovery.OK, "seed %d: %+v", seed, f)
			}
		}
	}
	require.Equal(t, map[string]bool{"kill": true, "pause": true, "power": true, "clock": true, "link": true}, moved)
	require.Equal(t, map[string]bool{"disk": true}, skipped)
}

func TestANamedTargetIsKept(t *testing.T) {
	specs, err := nemesis.Parse("kill:n1,pause")
	require.NoError(t, err)
	episodes, err := nemesis.Schedule(1, specs, 3, 20*time.Second)
	require.NoError(t, err)
	data, err := nemesis.Encode(episodes)
	require.NoError(t, err)
	stored, err := nemesis.Decode(data)
	require.NoError(t, err)
	for _, e := range append(episodes, stored...) {
		require.Equal(t, e.Fault.Kind() == "kill", e.Retarget == nil)
	}

	// Schedules of earlier releases lack the field, and must replay unchanged.
	released, err := nemesis.Decode(bytes.ReplaceAll(data, []byte(`"movable": true,`), nil))
	require.NoError(t, err)
	for _, e := range released {
		require.Nil(t, e.Retarget)
	}
}
