package campaign

import (
	"cmp"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/workpool"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// The runs of a campaign are the jobs of a pool; see package workpool.
type (
	Pool     = workpool.Pool
	Job      = workpool.Job
	Delivery = workpool.Delivery
)

// mostClusters is the default limit on concurrent runs in real time. Each needs one of an engine's few subnets.
const mostClusters = 8

// PoolFor returns the pool for a world. In real time, jobs is only a limit: the load of the machine decides.
func PoolFor(world string, jobs int) Pool {
	w := experiment.WorldNamed(world)
	switch {
	case w.Simulated:
		return Pool{Jobs: jobs}
	case w.Containers && remoteEngine(): // its load cannot be measured here
		jobs = cmp.Or(jobs, 1)
	}
	return Pool{Jobs: cmp.Or(jobs, mostClusters), Gate: workpool.ByLoad()}
}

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
	s.Rate = lightRate
	if world.Simulated {
		s.Rate = lightSimulatedRate
	}
	if !slices.Contains(pinned, "burst") {
		s.Burst = lightBurst
	}
}

func remoteEngine() bool {
	host := os.Getenv("DOCKER_HOST")
	return host != "" && !strings.HasPrefix(host, "unix://")
}

// NominalTime returns the time that a run takes on any machine.
func NominalTime(s *experiment.Spec) time.Duration {
	if experiment.Simulated(s.World) {
		return 0
	}
	return s.Duration()
}
