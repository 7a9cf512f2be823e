package campaign

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// The default load of tests, hunts and nightly runs in real time. Two cores sustain it on several clusters, and the
// bursts put operations in flight at every node when a fault begins or ends.
const lightRate, lightBurst = 100, 4

// lightSimulatedRate is lower, because simulated programs have more faults per second, and so more bursts.
const lightSimulatedRate = 40

// LightenLoad applies that load to servers, unless the user or the subject has set a rate.
func LightenLoad(s *experiment.Spec, pinned []string) {
	world := experiment.WorldNamed(s.World)
	if world.StateMachines || slices.Contains(pinned, "rate") || s.Rate != world.Campaign.Rate {
		return
	}
	if !slices.Contains(pinned, "burst") {
		s.Burst = lightBurst
	}
	if buffersWrites(*s) {
		return
	}
	s.Rate = lightRate
	if world.Simulated {
		s.Rate = lightSimulatedRate
	}
}

// buffersWrites reports whether a setting keeps acknowledged writes only as long as its processes live. A light load
// may not fill its buffers between two restarts, and a power loss would then reach no data.
func buffersWrites(s experiment.Spec) bool {
	promises := func(claim checkers.Claim, faults string) bool {
		s.Nemesis = faults
		d, err := s.Deployed()
		return err == nil && d.Expect(claim).Holds
	}
	for _, claim := range []checkers.Claim{checkers.NoLostWrites, checkers.FreshReads, checkers.Linearizable} {
		if promises(claim, "partition") && !promises(claim, "kill") {
			return true
		}
	}
	return false
}
