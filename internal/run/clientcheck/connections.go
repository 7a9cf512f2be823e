package clientcheck

import (
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// A server with a bounded pool of workers gives one to each open connection, even to an idle one. Further clients,
// and the run's own checks of readiness, would wait for ever, and the store would be blamed for an outage.

const (
	// The bounds on the connections that are counted. Each exceeds what the aimed runs of its worlds open.
	mostSimulatedConnections = 192
	mostRealConnections      = 48
	// countingTime bounds a count on the cluster of a run, whose clients may be distant.
	countingTime = 3 * time.Second
	// countTolerance allows for the connections that other nodes open between two counts.
	countTolerance = 2
)

// shortConnectors are the drivers that can do without idle connections. Their connections are also cheap.
var shortConnectors = []string{"http", "redis"}

// connectionLimit returns how many open connections the attempt's node serves, or 0 if it has found no limit.
func (a *attempt) connectionLimit(ctx context.Context) int {
	served := a.readBack || a.onlyCounts()
	if !served || !slices.Contains(shortConnectors, a.last.raw.Driver) {
		return 0
	}

	first := a.countConnections(ctx)
	if first == 0 || a.world.Sleep(ctx, poll) != nil {
		return 0
	}

	// A passing error does not recur at the same count, and a server that leaks its workers serves nobody now.
	second := a.countConnections(ctx)
	if max(first, second)-min(first, second) > countTolerance {
		return 0
	}
	return min(first, second)
}

// countConnections opens clients until one is not served, and returns the number of the others. It returns 0 if all
// were served.
func (a *attempt) countConnections(ctx context.Context) int {
	most := mostRealConnections
	if a.Disposable {
		most = mostSimulatedConnections
	}

	end := a.world.Now() + int64(countingTime)
	for served := 0; served < most && (a.Disposable || a.world.Now() < end); served++ {
		holder := *a
		if holder.open(ctx) != nil {
			return served
		}
		defer holder.close(ctx)

		if holder.invoke(ctx, history.Op{F: a.Read}).err != nil {
			return served
		}
	}
	return 0
}
