package experiment

import "github.com/assay-chaos/assay/harness/gen"

// inTurn gives the operations of a generator to the workers in rotation, and waits for a worker that is busy.
// A worker for which the generator has no operation loses its turn.
type inTurn struct {
	load gen.Generator
	turn int
}

// Next implements [gen.Generator].
func (t *inTurn) Next(c gen.Context) (gen.Op, gen.State, gen.Generator) {
	op, state, load := t.load.Next(c)
	if state != gen.Ready {
		return gen.Op{}, state, t
	}
	worker := c.First + t.turn%c.Workers
	if !c.Idle.Has(worker) {
		return gen.Op{}, gen.Pending, t
	}
	c.Idle = c.Idle.Within(worker, worker+1)
	own, state, afterOwn := t.load.Next(c)
	if state == gen.Ready && own.Time <= op.Time {
		op, load = own, afterOwn
	}
	return op, gen.Ready, &inTurn{load, t.turn + 1}
}

// Update implements [gen.Generator].
func (t *inTurn) Update(c gen.Context, d gen.Completion) gen.Generator {
	return &inTurn{t.load.Update(c, d), t.turn}
}
