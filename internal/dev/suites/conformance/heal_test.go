package conformance

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/suites/conformance/witness"
	"github.com/assay-chaos/assay/nemesis"
)

func TestLeaseEnds(t *testing.T) {
	forEach(t, func(a arm, v variant) bool { return a.can(v) && a.samples(v) && v.heals() }, func(t *testing.T, a arm, v variant) {
		s, f := a.stageOne(t, v)
		s.requireGoodDisks(s.members) // something to lose
		require.NoError(t, s.apply(f, episode))
		s.pass(episode + quiet)
		s.awaitHealthy()
	})
}

// awaitHealthy is requireHealthy for a world that heals by itself, which in real time may be late.
func (s *scene) awaitHealthy() {
	for end := s.now().Add(s.patience); !s.world.Cooperative() && s.now().Before(end); s.pass(quiet) {
		if !s.objects(s.requireHealthy) {
			return
		}
	}
	s.requireHealthy()
}

// Unlike a schedule, this lets faults meet on one node or link. They cannot prove themselves
// then, but they must heal.
func TestOverlaps(t *testing.T) {
	for _, a := range arms {
		sequences := a.sequences
		if nightly {
			sequences = 10 * max(sequences, 1)
		}
		for i := range sequences {
			t.Run(fmt.Sprintf("%s/seed=%d", a.name, *seed+i), func(t *testing.T) { overlap(t, a, *seed+i) })
		}
	}
}

func overlap(t *testing.T, a arm, seed uint64) {
	const nodes, faults = 3, 10
	rng := rand.New(rand.NewPCG(seed, 0))
	var due []harness.Episode
	for len(due) < faults {
		if v := variants[rng.IntN(len(variants))]; a.can(v) && v.heals() {
			v.nodes = nodes
			due = append(due, v.draw(t, rng.Uint64())...)
		}
	}
	s := a.stage(t, nodes, seed, due)
	s.requireGoodDisks(s.members)
	var inForce []harness.Fault
	for len(due)+len(inForce) > 0 {
		// The more are in force, the likelier one is healed.
		if i := rng.IntN(len(inForce) + min(len(due), 4)); i < len(inForce) {
			t.Log("heal", inForce[i].Kind(), inForce[i])
			s.heal(inForce[i])
			inForce = slices.Delete(inForce, i, i+1)
		} else {
			f := due[0].Fault
			if p, ok := f.(*nemesis.Partition); ok {
				p.ID = fmt.Sprint(len(due)) // each is the first of its schedule
			}
			err := s.apply(f, forever)
			t.Log("apply", f.Kind(), f, err)
			require.NotErrorIs(t, err, context.DeadlineExceeded)
			require.True(t, err == nil || meets(f, inForce), "nothing was in its way: %v", err)
			due, inForce = due[1:], append(inForce, f) // one that has failed is healed too
		}
		s.pass(time.Duration(rng.Int64N(int64(3 * witness.Period))))
	}
	s.requireHealthy()
	for _, node := range s.members {
		if s.world.Supports(harness.CanChooseLoss) == nil { // else no disk has lied
			require.True(t, s.durable(node, control), "n%d", node)
		}
	}
	crashes, err := s.world.Crashes(s.ctx)
	require.NoError(t, err)
	require.Empty(t, slices.DeleteFunc(crashes, harness.Crash.Excused))
}

// meets reports whether a fault has a node in common with any of the others.
func meets(f harness.Fault, others []harness.Fault) bool {
	return slices.ContainsFunc(others, func(o harness.Fault) bool { return len(without(f.Nodes(), o.Nodes())) < len(f.Nodes()) })
}

// A graceful stop is the step of a fault that lasts for as long as the node wants.
func TestHealingGoesFirst(t *testing.T) {
	stop := named("kill:stop")
	for _, a := range arms {
		if a.can(stop) && a.samples(stop) {
			t.Run(a.name, func(t *testing.T) { healWhileStopping(t, a) })
		}
	}
}

func healWhileStopping(t *testing.T, a arm) {
	node := []int{0}
	episodes := []harness.Episode{
		{Fault: &nemesis.SlowDisk{Targets: node, Delay: 2 * prompt}},
		{Fault: &nemesis.Clock{Targets: node, Offset: time.Hour}},
		{Fault: &nemesis.Shortage{Targets: node, Limit: harness.Limit{Of: harness.Descriptors, Spare: 32}}},
		{Fault: &nemesis.Link{Links: []harness.Link{{From: 1, To: 0}}, Impairment: harness.Impairment{Effect: harness.LinkLoss, Share: share}}},
		{Fault: nemesis.NewPartition("cut", "one-way", []int{0, 1})},
	}
	s := a.stage(t, 2, *seed, episodes)
	for _, e := range episodes {
		require.NoError(t, s.apply(e.Fault, forever))
	}
	s.tell(0, witness.Request{Op: witness.Linger})
	var stopped atomic.Bool
	stop := &nemesis.Kill{Targets: node, Grace: 2 * s.patience}
	s.world.Go(s.ctx, func(ctx context.Context) {
		_ = stop.Apply(ctx, s.world, forever) // it ends with the test
		stopped.Store(true)
	})
	s.eventually(func() error { return unless(s.ask(0, read(witness.Farewell)).Err == "", "n0 has not got SIGTERM") })
	for _, e := range episodes {
		s.heal(e.Fault)
		require.False(t, stopped.Load(), "the healing of %s has waited", e.Fault.Kind())
	}
	s.requireHealthy()
}
