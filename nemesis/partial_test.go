package nemesis_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
)

// partial is a world that leaves the disk of n2 alone.
type partial struct{ harness.World }

func (p partial) SetDisk(ctx context.Context, node int, d harness.Disk, lease time.Duration) error {
	if node == 2 {
		return nil
	}
	return p.World.SetDisk(ctx, node, d, lease)
}

func (p partial) AlterDisk(ctx context.Context, node int, a harness.Alteration) (harness.Damage, error) {
	if node == 2 {
		return harness.Damage{}, nil
	}
	return p.World.AlterDisk(ctx, node, a)
}

func TestEachDiskHasToBeStruck(t *testing.T) {
	both := []int{0, 2}
	for _, fault := range []harness.Fault{
		&nemesis.Amnesia{Targets: both, Bytes: 100},
		&nemesis.LyingDisk{Targets: both},
		&nemesis.Bitflip{Others: both[1:], Every: time.Second},
	} {
		f := undergo(t, "abd", &planted{Fault: fault, bug: func(w harness.World) harness.World { return partial{w} }})
		require.False(t, f.InForce.OK, f.InForce.Evidence)
		require.Contains(t, f.InForce.Evidence, "n2")
	}
}

// reporting is a world that tells of links, limits and crashes what a test wants.
type reporting struct {
	harness.World
	carried  harness.Carried
	pressure harness.Pressure
	crashes  []harness.Crash
}

func (r reporting) Carried(context.Context, harness.Link) (harness.Carried, error) {
	return r.carried, nil
}
func (r reporting) Pressure(context.Context, int) (harness.Pressure, error)         { return r.pressure, nil }
func (r reporting) Crashes(context.Context) ([]harness.Crash, error)                { return r.crashes, nil }
func (reporting) SetLimit(context.Context, int, harness.Limit, time.Duration) error { return nil }

// prove applies a fault, and returns what a proof has against it a second later.
func (r reporting) prove(t *testing.T, f harness.Fault, proof func(context.Context, harness.World) (string, error)) error {
	r.World = world(t)
	r.carried.Since = r.Now()
	return r.Await(t.Context(), func(ctx context.Context) error {
		require.NoError(t, f.Apply(ctx, r, time.Minute))
		require.NoError(t, r.Sleep(ctx, time.Second))
		_, err := proof(ctx, r)
		return err
	})
}

func TestLinksThatDoTooLittle(t *testing.T) {
	for want, c := range map[string]harness.Carried{
		"more than the rate allows": {Impairment: harness.Impairment{Effect: harness.LinkRate, Share: 1, Rate: 800_000}, Late: 1, Bytes: 150_000},
		"messages have arrived":     {Impairment: harness.Impairment{Effect: harness.LinkCorrupt, Share: 0.5}, Lost: 1, Rejected: 1},
		"were not late":             {Impairment: harness.Impairment{Effect: harness.LinkDelay, Share: 1, Delay: time.Second}, Late: 1},
		"have bypassed":             {Impairment: harness.Impairment{Effect: harness.LinkReorder, Share: 0.5, Delay: time.Second}, Overtaken: 1, Bypassed: 1},
		"did not notice":            {Impairment: harness.Impairment{Effect: harness.LinkCorrupt, Share: 0.01}, Lost: 1},
	} {
		c.Sent, c.Arrived = 1000, 999
		f := &nemesis.Link{Links: []harness.Link{{From: 0, To: 1}}, Impairment: c.Impairment}
		require.ErrorContains(t, reporting{carried: c}.prove(t, f, f.ProveInForce), want, want)
	}
}

func TestLinkThatLosesTooMuch(t *testing.T) {
	f := &nemesis.Link{Links: []harness.Link{{From: 0, To: 1}}, Impairment: harness.Impairment{Effect: harness.LinkLoss, Share: 0.1}}
	w := reporting{carried: harness.Carried{Impairment: f.Impairment, Sent: 1000, Arrived: 700, Lost: 300}}
	require.ErrorContains(t, w.prove(t, f, f.ProveInForce), "more than the requested share")
}

func TestShortageHasToBeMetAndLifted(t *testing.T) {
	f := &nemesis.Shortage{Targets: []int{1}, Limit: harness.Limit{Of: harness.Memory, Share: 0.5}}
	met := reporting{pressure: harness.Pressure{Limit: f.Limit, Hits: 1}}
	require.NoError(t, met.prove(t, f, f.ProveInForce))
	require.ErrorContains(t, met.prove(t, f, f.ProveHealed), "still has")

	lifted := reporting{pressure: harness.Pressure{Hits: 1}}
	require.ErrorContains(t, lifted.prove(t, f, f.ProveInForce), "n1 has")

	// Crashes of another node, of an earlier episode, and for another reason.
	unmet := reporting{pressure: harness.Pressure{Limit: f.Limit}, crashes: []harness.Crash{
		{Node: 0, At: 1e9, OutOf: harness.Memory}, {Node: 1, At: -1, OutOf: harness.Memory}, {Node: 1, At: 1e9},
	}}
	require.ErrorContains(t, unmet.prove(t, f, f.ProveInForce), "no node noticed")
}

// A node that is down again after its restart has no excuse but damage to its own files.
func TestOnlyOwnDamageExcuses(t *testing.T) {
	for crash, excused := range map[harness.Crash]bool{{Node: 1, Damaged: true}: true, {Node: 0, Damaged: true}: false, {Node: 1}: false} {
		f := &nemesis.Kill{Targets: []int{1}}
		err := reporting{crashes: []harness.Crash{crash}}.prove(t, f, func(ctx context.Context, w harness.World) (string, error) {
			require.NoError(t, f.Heal(ctx, w))
			require.NoError(t, w.Kill(ctx, 1, time.Minute))
			return f.ProveHealed(ctx, w)
		})
		require.Equal(t, excused, err == nil, "%+v: %v", crash, err)
	}
	require.False(t, harness.Felt{Lost: 1}.Betrayed(), "an honest loss of power is no damage")
	require.False(t, harness.Felt{IgnoredSyncs: 1}.Betrayed(), "nor is a lie that has cost nothing")
}

func TestHealedLinkWithMessagesOnTheirWay(t *testing.T) {
	f := &nemesis.Link{Links: []harness.Link{{From: 0, To: 1}}, Impairment: harness.Impairment{Effect: harness.LinkLoss, Share: 1}}
	var evidence string
	require.NoError(t, reporting{carried: harness.Carried{Sent: 3, Arrived: 1}}.prove(t, f, func(ctx context.Context, w harness.World) (_ string, err error) {
		evidence, err = f.ProveHealed(ctx, w)
		return evidence, err
	}))
	require.Contains(t, evidence, "3 messages on these links none was affected, and 1 arrived unharmed so far")
}
