package conformance

import (
	"context"
	"flag"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/workloads"
)

var seed = flag.Uint64("seed", 1, "of the faults and of the worlds")

// stageOne draws a fault, and starts a cluster for it.
func (a arm) stageOne(t *testing.T, v variant) (*scene, harness.Fault) {
	episodes := v.draw(t, *seed)
	t.Log(episodes[0].Fault)
	return a.stage(t, v.size(), *seed, episodes), episodes[0].Fault
}

func TestFelt(t *testing.T) {
	forEach(t, arm.samples, func(t *testing.T, a arm, v variant) {
		if !a.can(v) {
			episodes := v.draw(t, *seed)
			err := nemesis.Check(a.open(t, clusterFor(v.size(), *seed, episodes)), episodes)
			require.ErrorContains(t, err, "does not support the fault")
			require.NotRegexp(t, "(unknown|no such) capability", err.Error(), "a refusal says why")
			t.Log(err)
			return
		}
		s, f := a.stageOne(t, v)
		v.body(s, f)
		s.requireHealthy()
	})
}

func TestNotFelt(t *testing.T) {
	forEach(t, arm.leads, func(t *testing.T, a arm, v variant) {
		out := a.run(t, v, func(w harness.World) harness.World { return inert{w} })
		require.Equal(t, checkers.Unknown, out.Verdict, out.Story())
		record := out.Run.History.Faults[0]
		require.False(t, record.Effect.OK && record.InForce.OK && record.Recovery.OK, "%+v", record)
		if a.real {
			return // a busy machine can starve a run, and feel like a fault
		}
		out = a.run(t, v, func(w harness.World) harness.World { return w })
		require.Equal(t, checkers.Held, out.Verdict, "the same run with a fault that bites: %s", out.Result(checkers.Tested).Reason)

		s, f := a.stageOne(t, v)
		s.world = inert{s.world}
		require.True(t, s.objects(func() { v.body(s, f) }), "the body passes without the fault")
	})
}

// run runs the witnesses under a load and one fault, and judges whether that tested anything.
func (a arm) run(t *testing.T, v variant, wrap func(harness.World) harness.World) *trial.Outcome {
	episodes := v.draw(t, *seed)
	if lie, ok := episodes[0].Fault.(*nemesis.LyingDisk); ok { // nothing else shows it
		outage := &nemesis.Power{Kill: nemesis.Kill{Targets: lie.Targets}, Loss: harness.LoseUnsynced}
		episodes = append(episodes, harness.Episode{At: episode / 2, For: episode / 4, Fault: outage})
	}
	c := clusterFor(v.size(), *seed, episodes)
	a.needs(t, c)
	out, err := trial.Run(t.Context(), harness.Test{
		Name: t.Name(), Seed: *seed, System: system{}, Faults: episodes,
		Workload: workloads.Register(workloads.RegisterOptions{Keys: 1, Rate: 200}),
		Clients:  2 * v.size(), OpTimeout: episode / 4,
		Before: episode / 2, During: 2 * episode, Recovery: episode / 2,
	}, trial.Options{Start: func(ctx context.Context) (harness.World, error) {
		w, err := a.start(ctx, c)
		return wrap(w), err
	}})
	require.NoError(t, err)
	return out
}

// inert is a world that says yes to every fault and does nothing. A new mechanism needs its
// method here, or TestNotFelt fails.
type inert struct{ harness.World }

func (inert) Cut(context.Context, string, []harness.Link, time.Duration) error         { return nil }
func (inert) Kill(context.Context, int, time.Duration) error                           { return nil }
func (inert) Start(context.Context, int) error                                         { return nil }
func (inert) Wipe(context.Context, int) error                                          { return nil }
func (inert) LosePower(context.Context, []int, harness.PowerLoss, time.Duration) error { return nil }
func (inert) Pause(context.Context, int, time.Duration) error                          { return nil }
func (inert) Suspend(context.Context, int, time.Duration) error                        { return nil }
func (inert) SetLimit(context.Context, int, harness.Limit, time.Duration) error        { return nil }
func (inert) SetClock(context.Context, int, harness.Clock, time.Duration) error        { return nil }
func (inert) SetDisk(context.Context, int, harness.Disk, time.Duration) error          { return nil }

func (inert) SetLink(context.Context, harness.Link, harness.Impairment, time.Duration) error {
	return nil
}

func (inert) Terminate(context.Context, int, time.Duration, time.Duration) (harness.Ending, error) {
	return harness.Ending{How: "exited", Signalled: true}, nil
}

func (inert) AlterDisk(context.Context, int, harness.Alteration) (harness.Damage, error) {
	return harness.Damage{}, nil
}

func (inert) TakeDiskHits(context.Context, int) (harness.DiskHits, error) {
	return harness.DiskHits{}, nil
}
