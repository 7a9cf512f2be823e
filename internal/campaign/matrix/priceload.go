package matrix

import (
	"math"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// priceLoad sizes the runs that measure costs.
type priceLoad struct {
	clients, keys int
	rate          float64 // the highest
	ops           float64 // to measure in one run
}

var (
	machineLoad = priceLoad{clients: 120, keys: 30, rate: 400, ops: 1200}
	// Servers limit their connections, often to 100.
	serverLoad = priceLoad{clients: 60, keys: 24, rate: 200, ops: 400}
)

const (
	// clientBackoff is the runner's longest pause after a failed operation.
	clientBackoff = 100 * time.Millisecond
	// A server is measured for long enough to replace a leader, but a slow one gets fewer operations.
	shortestServerWindow = 5 * time.Second
	longestServerWindow  = 30 * time.Second
)

// latencyFactor lengthens the cheap runs of state machines without a fault. Their latencies often differ by only
// a tenth.
const latencyFactor = 3

// priceBudget bounds the checks. A long outage leaves many unknown outcomes, which make a search expensive.
var priceBudget = checkers.Budget{Time: -1, Memory: 64 << 20, Work: campaign.RepeatableBudget.Work}

// priceSpec returns the spec of a row's cost runs, without a fault.
//
// In other runs, a client that waits for a timeout sends nothing, so a node that is cut off receives few
// writes and causes few stale reads. Here the clients take turns, at a rate that they can sustain even if
// every request times out. Each node then receives the same load, whatever the timeout.
func (c *Config) priceSpec(r *row) experiment.Spec {
	s, load := r.spec, serverLoad
	machines := experiment.WorldNamed(s.World).StateMachines
	if machines {
		load = machineLoad
	}
	s.Nemesis, s.Keys, s.ColdKeys, s.WriteOnce, s.Deletes = "", load.keys, false, 0, 0
	s.Claims, s.Checker, s.Budget = c.priceClaims(r), checkers.AssayEngine, priceBudget
	s.SetLateReads(false) // They would change the mix of reads and writes.

	chosenRate := slices.Contains(c.Pinned, "rate") || s.SettingDefaults().Rate > 0
	if !chosenRate || s.Rate == 0 || s.Rate > load.rate {
		s.Rate = load.rate
	}
	// Other workloads have no stale reads to count, and one that holds a lease cannot wait for its turn.
	s.InTurn = s.AimsAt(checkers.FreshReads)
	if s.InTurn && !slices.Contains(c.Pinned, "clients") {
		s.Clients = load.clients
	}
	s.Clients = (s.Clients + s.Nodes - 1) / s.Nodes * s.Nodes
	if s.InTurn {
		s.Rate = min(s.Rate, math.Ceil(float64(s.Clients)/(s.OpTimeout+clientBackoff).Seconds()))
	}

	window := time.Duration(math.Ceil(load.ops/s.Rate)) * time.Second
	if !machines {
		window = min(max(window, shortestServerWindow), longestServerWindow)
	}
	s.Before = s.OpTimeout + clientBackoff // the clients connect
	s.During = window + s.OpTimeout
	s.Recovery = min(s.Recovery, 2*s.Before)
	return s
}

// priceClaims returns the first claim of a row, the one that counts stale reads, and the promises that apply under
// any load.
func (c *Config) priceClaims(r *row) []checkers.Claim {
	calm := r.spec
	calm.Nemesis = ""
	promised := planner.Promises(&calm)

	claims := c.judged(r)
	first := claims[0]
	return slices.DeleteFunc(claims, func(claim checkers.Claim) bool {
		applies := promised(claim) && catalogue.AppliesToAnyLoad(claim)
		return !applies && claim != first && claim != checkers.FreshReads
	})
}
