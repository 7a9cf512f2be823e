package conformance

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/suites/conformance/witness"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/workloads"
)

const oneWay = 30 * time.Millisecond

var twoZones = harness.Zones{
	{Name: "east", Nodes: []int{0, 1}, Clients: true, RoundTrips: map[string]time.Duration{"west": 2 * oneWay}},
	{Name: "west", Nodes: []int{2}, RoundTrips: map[string]time.Duration{"east": 2 * oneWay}},
}

func TestZones(t *testing.T) {
	for _, a := range arms {
		t.Run(a.name, func(t *testing.T) {
			s := a.stage(t, 3, *seed, nil)
			network := s.world.(harness.ZoneWorld).WideArea()
			require.NoError(t, network.SetDelays(s.ctx, twoZones.Delays()))
			crossing := []harness.Link{{From: 0, To: 2}, {From: 2, To: 0}, {From: 1, To: 2}, {From: 2, To: 1}}
			requireDelay := func(want time.Duration) {
				s.burst()
				for _, l := range crossing {
					s.between(want, s.whole(l).transits()[0], want+prompt)
				}
			}
			requireDelay(oneWay)
			s.requireGoodLinks(without(s.links(), crossing))

			slow := &nemesis.Link{Links: crossing}
			slow.Impairment = harness.Impairment{Effect: harness.LinkDelay, Share: 1, Delay: oneWay}
			s.under(slow, func() { requireDelay(2 * oneWay) })
			requireDelay(oneWay)

			require.NoError(t, s.apply(slow, quiet/2))
			s.pass(quiet)
			s.under(&nemesis.Kill{Targets: []int{2}}, func() {})
			s.await(2)
			requireDelay(oneWay)

			asked := s.now()
			s.tell(2, look)
			require.GreaterOrEqual(t, s.now().Sub(asked), 2*oneWay)

			transits, err := network.Transits(s.ctx)
			require.NoError(t, err)
			for l := range twoZones.Delays() {
				s.between(oneWay, transits[l].Shortest, oneWay+prompt)
				require.Zero(t, transits[l].Bypassed, "%v", l)
			}
			require.GreaterOrEqual(t, transits[crossing[0]].Messages, uint64(4*witness.BurstLength))
		})
	}
}

// hasty is a world that applies only a share of each delay between zones.
type hasty struct {
	harness.World
	network hastyNetwork
}

func (w hasty) WideArea() harness.WideArea { return w.network }

type hastyNetwork struct {
	harness.WideArea
	share float64
}

func (n hastyNetwork) SetDelays(ctx context.Context, delays map[harness.Link]time.Duration) error {
	if n.share == 0 {
		return nil
	}
	for l := range delays {
		delays[l] = time.Duration(n.share * float64(delays[l]))
	}
	return n.WideArea.SetDelays(ctx, delays)
}

func TestZonesWithoutTheirDelayAreUnknown(t *testing.T) {
	for share, want := range map[float64]checkers.Verdict{
		0: checkers.Unknown, 0.5: checkers.Unknown, 1: checkers.Held,
	} {
		w := arms[0].open(t, clusterFor(3, *seed, nil))
		out, err := trial.Run(t.Context(), harness.Test{
			Name: t.Name(), Seed: *seed, System: system{}, Zones: twoZones,
			Workload: workloads.Register(workloads.RegisterOptions{Keys: 1, Rate: 200}),
			Clients:  6, OpTimeout: time.Second, Before: time.Second, During: time.Second, Recovery: time.Second,
		}, trial.Options{
			Claims: []checkers.Claim{checkers.NoCrash},
			Start: func(context.Context) (harness.World, error) {
				return hasty{w, hastyNetwork{w.(harness.ZoneWorld).WideArea(), share}}, nil
			},
		})
		require.NoError(t, err)
		require.Equal(t, want, out.Verdict, out.Story())
	}
}
