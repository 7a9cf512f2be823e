package campaign

import (
	"github.com/assay-chaos/assay/internal/base/workpool"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// The runs of a campaign are the jobs of a pool; see package workpool.
type (
	Pool     = workpool.Pool
	Job      = workpool.Job
	Delivery = workpool.Delivery
)

// PoolFor returns the pool for a world. Runs in real time would slow each other down, so they get
// one worker.
func PoolFor(world string, jobs int) Pool {
	if !experiment.Simulated(world) {
		jobs = 1
	}
	return Pool{Jobs: jobs}
}

// Each returns a source of the given jobs.
func Each(jobs []Job) func() Job { return workpool.Each(jobs) }
