package nemesis_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/simstore"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/workloads"
)

// undergo runs a store under load and one fault, from 0.2 s to 1.2 s, and gives what
// was recorded of the fault. Disks that lie lose their power meanwhile.
func undergo(t *testing.T, profile string, f harness.Fault) history.Fault {
	t.Helper()
	p, err := simstore.ProfileByName(profile)
	require.NoError(t, err)
	system := simstore.New(p.For(3))
	w, err := sim.New(sim.Config{System: system, Nodes: 3, Seed: 1, Net: sim.NetConfig{MayDuplicate: true}})
	require.NoError(t, err)
	episodes := []harness.Episode{{At: 200 * time.Millisecond, For: time.Second, Fault: f}}
	if strings.HasPrefix(f.String(), "lying") { // a wrapper hides the type
		episodes = append(episodes, harness.Episode{At: 500 * time.Millisecond, For: 50 * time.Millisecond, Fault: &nemesis.Power{Kill: nemesis.Kill{Targets: f.Nodes()}}})
	}
	res, err := harness.Run(t.Context(), harness.Test{
		Name: t.Name(), Seed: 1, System: system,
		Workload:  workloads.Register(workloads.RegisterOptions{Keys: 2, Rate: 1000}),
		Faults:    episodes,
		Clients:   6,
		OpTimeout: 200 * time.Millisecond,
		Before:    200 * time.Millisecond, During: 1500 * time.Millisecond, Recovery: 200 * time.Millisecond,
		Settle: time.Second,
	}, w, harness.Options{})
	require.NoError(t, err)
	require.NoError(t, w.Close(context.WithoutCancel(t.Context())))
	require.Len(t, res.History.Faults, len(episodes))
	return res.History.Faults[0]
}

// Every fault is noticed by a system that has something to do.
func TestFaultsAreFelt(t *testing.T) {
	for _, name := range slices.Sorted(maps.Keys(cases())) {
		t.Run(name, func(t *testing.T) {
			f := undergo(t, "abd", cases()[name]())
			for i, p := range []history.Proof{f.Effect, f.InForce, f.Recovery} {
				step := []string{"applied", "in force", "healed"}[i]
				require.True(t, p.OK, "not proved: %s: %s", step, p.Evidence)
				t.Log(step + ": " + p.Evidence)
			}
		})
	}
}

// planted is a fault in a world with a bug, which only the fault sees.
type planted struct {
	harness.Fault
	bug   func(harness.World) harness.World
	world harness.World
}

func (p *planted) in(w harness.World) harness.World {
	if p.world == nil {
		p.world = p.bug(w)
	}
	return p.world
}

func (p *planted) Apply(ctx context.Context, w harness.World, lease time.Duration) error {
	return p.Fault.Apply(ctx, p.in(w), lease)
}

func (p *planted) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	return p.Fault.ProveApplied(ctx, p.in(w))
}

func (p *planted) ProveInForce(ctx context.Context, w harness.World) (string, error) {
	return p.Fault.ProveInForce(ctx, p.in(w))
}

func (p *planted) Heal(ctx context.Context, w harness.World) error {
	return p.Fault.Heal(ctx, p.in(w))
}

func (p *planted) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	return p.Fault.ProveHealed(ctx, p.in(w))
}

// onlyProbes is a world whose faults are seen by its probes, and by nobody else.
type onlyProbes struct {
	harness.World
	cut   []harness.Link
	clock harness.Clock
	disk  harness.Disk
}

func (o *onlyProbes) Cut(_ context.Context, _ string, links []harness.Link, _ time.Duration) error {
	o.cut = links
	return nil
}

func (o *onlyProbes) Restore(context.Context, string) error {
	o.cut = nil
	return nil
}

func (o *onlyProbes) Probe(ctx context.Context, links []harness.Link) ([]bool, error) {
	arrived, err := o.World.Probe(ctx, links)
	for i, l := range links {
		arrived[i] = arrived[i] && !slices.Contains(o.cut, l)
	}
	return arrived, err
}

func (o *onlyProbes) SetClock(_ context.Context, _ int, c harness.Clock, _ time.Duration) error {
	o.clock = c
	return nil
}

func (o *onlyProbes) ClockOffset(context.Context, int) (offset, within time.Duration, err error) {
	return o.clock.Offset, 0, nil
}

func (o *onlyProbes) SetDisk(_ context.Context, _ int, d harness.Disk, _ time.Duration) error {
	o.disk = d
	return nil
}

func (o *onlyProbes) ProbeDisk(ctx context.Context, node int) (harness.DiskProbe, error) {
	p, err := o.World.ProbeDisk(ctx, node)
	p.Disk, p.Sync = o.disk, p.Sync+o.disk.Delay
	if o.disk.Rot > 0 {
		p.Spoiled = int(o.Now() / int64(time.Millisecond))
	}
	return p, err
}

// A fault that only the probes see is none.
func TestFaultsThatOnlyProbesSee(t *testing.T) {
	for _, name := range []string{"partition one", "partition one-way", "clock jump", "slow disks", "bitflip", "zero", "lying disks"} {
		t.Run(name, func(t *testing.T) {
			f := undergo(t, "abd", &planted{Fault: cases()[name](), bug: func(w harness.World) harness.World { return &onlyProbes{World: w} }})
			require.False(t, f.Effect.OK && f.InForce.OK, "%s", f.InForce.Evidence)
			t.Log(f.Effect.Evidence)
		})
	}
}

// shortened is a fault that ends long before its time.
type shortened struct {
	harness.Fault
	after time.Duration // after its effect was proved
	again time.Duration // it is made once more so much later; 0: it is not
}

func (s *shortened) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	evidence, err := s.Fault.ProveApplied(ctx, w)
	w.Go(context.WithoutCancel(ctx), func(ctx context.Context) {
		if w.Sleep(ctx, s.after) != nil || s.Fault.Heal(ctx, w) != nil || s.again == 0 || w.Sleep(ctx, s.again) != nil {
			return
		}
		for _, n := range s.Nodes() {
			switch s.Kind() {
			case "pause":
				_ = w.Pause(ctx, n, time.Minute)
			case "kill":
				_ = w.Kill(ctx, n, time.Minute)
			case "power":
				_ = w.LosePower(ctx, []int{n}, harness.LoseAny, time.Minute)
			}
		}
	})
	return evidence, err
}

// A fault that has ended before its time was not in force, whether that was right after
// its proof or half-way, and also if it is back when that is proved again.
func TestFaultsThatEndEarlyAreNoticed(t *testing.T) {
	for name, make := range cases() {
		for _, s := range []shortened{{after: 0}, {after: 400 * time.Millisecond}, {after: 300 * time.Millisecond, again: 200 * time.Millisecond}} {
			kind := make().Kind()
			if s.again > 0 && !slices.Contains([]string{"pause", "kill", "power"}, kind) {
				continue
			}
			t.Run(name+" after "+s.after.String()+" again "+s.again.String(), func(t *testing.T) {
				s.Fault = make()
				f := undergo(t, "abd", &s)
				require.True(t, f.Effect.OK, f.Effect.Evidence)
				require.False(t, f.InForce.OK, f.InForce.Evidence)
				t.Log(f.InForce.Evidence)
			})
		}
	}
}

// keeping is a world whose nodes find everything on their disks.
type keeping struct{ harness.World }

func (k keeping) Felt(ctx context.Context, node int) (harness.Felt, error) {
	f, err := k.World.Felt(ctx, node)
	f.Lost = 0
	return f, err
}

// sparing is a world whose losses of power take nothing away of what is written for a trial.
type sparing struct{ harness.World }

func (s sparing) ProbeDisk(ctx context.Context, node int) (harness.DiskProbe, error) {
	p, err := s.World.ProbeDisk(ctx, node)
	p.Spared++
	return p, err
}

// unplugged is a world whose kills take the power too.
type unplugged struct{ harness.World }

func (u unplugged) Kill(ctx context.Context, node int, lease time.Duration) error {
	return u.LosePower(ctx, []int{node}, harness.LoseAny, lease)
}

// A loss of power has to take something away, and a kill must not.
func TestKillIsNoLossOfPower(t *testing.T) {
	all := cases()["power all"]
	f := undergo(t, "abd-nofsync", &planted{Fault: all(), bug: func(w harness.World) harness.World { return keeping{w} }})
	require.False(t, f.Recovery.OK)
	require.Contains(t, f.Recovery.Evidence, "none of them was ever lost")
	f = undergo(t, "abd", &planted{Fault: all(), bug: func(w harness.World) harness.World { return sparing{w} }})
	require.False(t, f.Recovery.OK)
	require.Contains(t, f.Recovery.Evidence, "the power loss had no effect")
	f = undergo(t, "abd-nofsync", &planted{Fault: cases()["kill all"](), bug: func(w harness.World) harness.World { return unplugged{w} }})
	require.False(t, f.Recovery.OK)
	require.Contains(t, f.Recovery.Evidence, "as in a power loss")
}

// blind is a world that cannot see what the system meets.
type blind struct{ harness.World }

func (b blind) Traffic(context.Context, []harness.Link) ([]harness.Traffic, error) {
	return nil, errBlind
}

func (b blind) Felt(context.Context, int) (harness.Felt, error) { return harness.Felt{}, errBlind }

var errBlind = fmt.Errorf("blind: %w", errors.ErrUnsupported)

// Where the world has probes only, they stand.
func TestProbesStandWhereNothingElseIsSeen(t *testing.T) {
	for name, make := range cases() {
		t.Run(name, func(t *testing.T) {
			f := undergo(t, "abd", &planted{Fault: make(), bug: func(w harness.World) harness.World { return blind{w} }})
			if name == "lying disks" {
				require.False(t, f.InForce.OK, "no probe shows a lie")
				return
			}
			require.True(t, f.Effect.OK && f.InForce.OK && f.Recovery.OK, "%+v", f)
			if f.Kind == "partition" {
				require.Contains(t, f.InForce.Evidence, "by probes only")
			}
		})
	}
}
