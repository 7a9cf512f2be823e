package experiment

import (
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/workloads"
)

// needsLateReads reports whether the run measures how stale a read can be. A promise or a workload that does so counts
// even if the run checks other claims, so that a choice among the default claims does not change the history.
func (d *deployment) needsLateReads() bool {
	if d.given.scripted() {
		return false
	}
	if d.workload.Use == workloads.UsePosted {
		return true
	}
	return slices.Contains(d.given.Claims, checkers.BoundedStaleness) ||
		slices.Contains(d.matrixClaims(), checkers.BoundedStaleness)
}

// hasLateReads returns the value of Plan.LateReads for the run.
func (d *deployment) hasLateReads() bool {
	return d.given.LateReads || (!d.given.fixedLoad && d.needsLateReads())
}

// KeepLoad fixes whether the spec has late reads, so that a change of its claims leaves its history unchanged.
func (s *Spec) KeepLoad() {
	if d, err := s.deploy(); err == nil { // An invalid spec cannot run.
		s.SetLateReads(d.hasLateReads())
	}
}

// SetLateReads chooses whether the spec has late reads, whatever its claims are.
func (s *Spec) SetLateReads(on bool) {
	s.LateReads = on
	s.fixedLoad = true
}

// hasDefaultLateReads reports whether a command would give the spec the late reads that it has.
func (s *Spec) hasDefaultLateReads() bool {
	d, err := s.deploy()
	return err != nil || d.hasLateReads() == d.needsLateReads()
}

const (
	// lateReadEvery is the number of ordinary operations for each late read.
	lateReadEvery = 5
	// mostLateKeys is small, so that each key is read often at each node.
	mostLateKeys = 64
	// firstLateGap is the least time between the writes of two such keys, until there are too many.
	firstLateGap = int64(100 * time.Millisecond)
)

// lateReads adds reads of keys that the load may have left. A load uses a key for about a second and overwrites it
// often, so its own reads cannot show that a replica lags for longer. These keys are read until the run ends.
//
// Their writes are spread evenly over the run, so one follows soon after the start of any fault. Keys with an odd
// number are never chosen: a read may repair a key, which would hide that replicas do not converge by themselves.
type lateReads struct {
	load gen.Generator
	read history.F

	ordinary int     // operations since the last late read
	keys     []int32 // never changed
	gap      int64
	nextKey  int64 // the time from which a write adds its key
}

// The parts of a [gen.Op.Route].
const (
	ordinaryRoute = iota
	lateRoute
	routes
)

// lateStream is a random stream that no workload uses.
const lateStream = 0x6c617465

// Next implements [gen.Generator].
func (g *lateReads) Next(c gen.Context) (gen.Op, gen.State, gen.Generator) {
	next := *g
	if g.ordinary >= lateReadEvery && len(g.keys) > 0 && c.Idle.Count() > 0 {
		r := c.Rand(lateStream)
		op := gen.Op{F: g.read, Time: c.Time, Route: lateRoute}
		op.Worker = c.Idle.Nth(r.IntN(c.Idle.Count()))
		op.Key = g.keys[r.IntN(len(g.keys))]
		next.ordinary = 0
		return op, gen.Ready, &next
	}

	op, state, load := g.load.Next(c)
	if state != gen.Ready {
		return op, state, g
	}
	op.Route = op.Route*routes + ordinaryRoute
	next.load = load
	next.ordinary++
	return op, gen.Ready, &next
}

// Update implements [gen.Generator].
func (g *lateReads) Update(c gen.Context, d gen.Completion) gen.Generator {
	if d.Route%routes == lateRoute {
		return g
	}

	next := *g
	d.Route /= routes
	next.load = g.load.Update(c, d)

	written := d.Outcome == history.OK && !d.F.ReadOnly()
	if written && d.Key%2 == 0 && d.Return >= g.nextKey && !slices.Contains(g.keys, d.Key) {
		next.addKey(d.Key, d.Return)
	}
	return &next
}

// addKey adds a key that was written at a time. If there are too many, it first drops every second one.
func (g *lateReads) addKey(key int32, at int64) {
	if len(g.keys) == mostLateKeys {
		var half []int32
		for pair := range slices.Chunk(g.keys, 2) {
			half = append(half, pair[0])
		}
		g.keys = half
		g.gap *= 2
	}

	g.keys = append(slices.Clip(g.keys), key)
	g.nextKey = at + g.gap
}
