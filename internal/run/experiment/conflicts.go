package experiment

import (
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// conflictStride separates the values of one conflict from the values of the load, which count up from 1.
const conflictStride = 100_000_000

// mostConflicting bounds the changes of one conflict. Three can be on different sides of any partition.
const mostConflicting = 3

// conflicts repeats each change of a key that is written once at other nodes, at the same instant. Nothing overwrites
// such a conflict, so the replicas keep any disagreement about its winner. Simultaneous writes also get equal
// timestamps from clocks that count on from one time.
type conflicts struct {
	load      gen.Generator
	firstOnce int32
	nodes     int
	// adds means that the load adds amounts, which need not differ.
	adds bool
	// removes means that one client removes the element that another is adding.
	removes bool

	first gen.Op
	left  int // the changes that have yet to follow first
}

func (g conflicts) Next(c gen.Context) (op gen.Op, state gen.State, _ gen.Generator) {
	// Consecutive clients are at consecutive nodes.
	for g.left > 0 {
		n := g.left
		g.left--
		if worker := (g.first.Worker + n) % c.Workers; c.Idle.Has(worker) {
			return g.rival(worker, n, c.Time), gen.Ready, g
		}
	}

	op, state, g.load = g.load.Next(c)
	if state == gen.Ready && op.Key >= g.firstOnce && (op.F == history.Write || op.F == history.Add) {
		g.first = op
		g.left = min(g.nodes, c.Workers, mostConflicting) - 1
	}
	return op, state, g
}

// rival returns the nth further change of a conflict.
func (g conflicts) rival(worker, n int, now int64) gen.Op {
	op := g.first
	op.Worker = worker
	op.Time = now

	if g.removes && n == 1 {
		op.F = history.Remove
	} else if !g.adds {
		op.Arg += history.Value(n * conflictStride)
	}
	return op
}

func (g conflicts) Update(c gen.Context, done gen.Completion) gen.Generator {
	g.load = g.load.Update(c, done)
	return g
}
