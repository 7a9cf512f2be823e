package campaign

import (
	"cmp"
	"os"
	"strings"
	"sync"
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

// mostClusters is the default limit on the concurrent runs of a process in real time. Each needs one of an engine's few subnets.
const mostClusters = 12

// machine is shared by all campaigns of the process, such as parallel tests.
var machine = sync.OnceValue(func() *workpool.Gate { return workpool.NewGate(workpool.ByLoad(), mostClusters) })

// PoolFor returns the pool for a world. In real time, jobs is only a limit: the load of the machine decides.
func PoolFor(world string, jobs int) Pool {
	w := experiment.WorldNamed(world)
	switch {
	case w.Simulated:
		return Pool{Jobs: jobs}
	case w.Containers && remoteEngine(): // its load cannot be measured here
		jobs = cmp.Or(jobs, 1)
	}
	return Pool{Jobs: cmp.Or(jobs, mostClusters), Gate: machine()}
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
