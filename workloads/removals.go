package workloads

import (
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// setWithRemovals is [Set] for a store whose clients perform history.Remove, which takes the place of a register's
// delete.
//
// Every other key has only a few elements, which are added and removed again and again, so that concurrent changes of
// one element are common. The elements of the remaining keys are unique, and each is removed at most once, so that a
// read shows which change it reflects.
func setWithRemovals(o RegisterOptions) Layered {
	o.setDefaults()
	return Layered{Workload: harness.Workload{
		Name: "set", Type: harness.TypeSet, Keys: o.WriteOnce.names("s", o.Keys),
		Generator: gen.Rate(o.Rate, &removals{register: register{o: &o}}),
	}}
}

const (
	// fewElements is how many elements a contended key has.
	fewElements = 3
	// removable is how many of the latest unique elements are candidates for a removal.
	removable = 24
)

type removals struct {
	register
	// recent is a ring of additions. An element of 0 marks an empty place.
	recent [removable]addition
	added  int
}

type addition struct {
	key, worker int32
	element     history.Value
	repeated    bool // its client has added it a second time
}

// Next implements [gen.Generator].
func (g *removals) Next(c gen.Context) (gen.Op, gen.State, gen.Generator) {
	op, state, plain := g.register.Next(c)
	if state != gen.Ready {
		return op, state, g
	}
	next := *g
	next.register = *plain.(*register)

	r := c.Rand(1)
	contended := op.Key%2 == 0 && !g.o.writtenOnce(op.Key)
	switch {
	case op.F == history.Read:
		op.F = history.ReadAll
	case contended:
		// Half of the changes remove, or the elements would be present nearly all the time.
		op.F = [...]history.F{history.Add, history.Remove}[r.IntN(2)]
		op.Arg = history.Value(1 + r.IntN(fewElements))
	case op.F == history.Write:
		op.F = history.Add
		next.recent[g.added%removable] = addition{key: op.Key, worker: int32(op.Worker), element: op.Arg}
		next.added++
	default:
		next.remove(c, &op, &r)
	}
	return op, gen.Ready, &next
}

// remove makes op the removal of a unique element, or its second addition, or a read if there is none.
func (g *removals) remove(c gen.Context, op *gen.Op, r *gen.Rand) {
	chosen := &g.recent[r.IntN(min(max(g.added, 1), removable))]
	if chosen.element == 0 {
		op.F = history.ReadAll
		return
	}

	op.Key = chosen.key
	op.Arg = chosen.element

	// The client that has added an element has certainly seen it, so its removal must take effect.
	adder := int(chosen.worker)
	byAdder := c.Idle.Has(adder) && (chosen.repeated || r.IntN(2) == 0)
	if byAdder {
		op.Worker = adder
	}

	// A set may give each addition a tag, and a removal has to cancel all of them.
	if byAdder && !chosen.repeated && r.IntN(2) == 0 {
		op.F = history.Add
		chosen.repeated = true
		return
	}

	op.F = history.Remove
	chosen.element = 0
}

// Update implements [gen.Generator].
func (g *removals) Update(gen.Context, gen.Completion) gen.Generator { return g }
