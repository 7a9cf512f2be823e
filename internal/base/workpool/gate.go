package workpool

import (
	"sync"
	"time"
)

// A Meter measures the load of the machine.
type Meter interface {
	// Reset begins a new measurement.
	Reset()
	// Admits reports whether the machine has room for one job more than those that have run since the
	// previous call of either method.
	Admits(running int) bool
}

// gateInterval is the length of a measurement. A gate admits at most one job in each.
const gateInterval = 500 * time.Millisecond

// A Gate shares a machine among the pools that use it. Each pool may always run one job, so that none waits for
// another. The gate decides about further ones. It is safe for concurrent use.
type Gate struct {
	meter Meter
	limit int

	mu       sync.Mutex
	pools    map[*gatedRun]occupancy
	measured time.Time
}

// occupancy counts the jobs that have not ended.
type occupancy struct {
	running  int
	starting int // of those, the ones that have not called Steady
	alone    int // and the ones that have called Alone
}

// NewGate returns a gate that admits jobs while the meter does, up to a limit.
func NewGate(meter Meter, limit int) *Gate {
	return &Gate{meter: meter, limit: limit, pools: map[*gatedRun]occupancy{}}
}

func (g *Gate) report(pool *gatedRun, o occupancy) {
	g.mu.Lock()
	defer g.mu.Unlock()

	g.pools[pool] = o
	if o.running == 0 {
		delete(g.pools, pool)
	}
}

// admits reports whether a pool may start a further job. A pool whose own limit of jobs is higher raises the gate's.
func (g *Gate) admits(jobs int) bool {
	g.mu.Lock()
	defer g.mu.Unlock()

	var total occupancy
	for _, o := range g.pools {
		total.running += o.running
		total.starting += o.starting
		total.alone += o.alone
	}

	age := time.Since(g.measured)
	if age < gateInterval {
		return false
	}
	g.measured = time.Now()
	if age > 4*gateInterval { // Other work, such as a build, would count as that of the jobs.
		g.meter.Reset()
		return false
	}

	// A job that is starting may not have taken its memory yet.
	hasSeat := total.running < max(g.limit, jobs) && total.starting < memoryReserve && total.alone == 0
	return g.meter.Admits(total.running) && hasSeat
}

// drained reports whether no pool overlaps its jobs any more.
func (g *Gate) drained() bool {
	g.mu.Lock()
	defer g.mu.Unlock()

	for _, o := range g.pools {
		if o.running-o.alone > 1 {
			return false
		}
	}
	return true
}
