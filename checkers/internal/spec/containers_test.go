package spec

import (
	"math/rand/v2"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func init() {
	models := []string{checkers.ModelQueue, checkers.ModelStack, checkers.ModelPriorityQueue, checkers.ModelMultiset}
	for _, model := range models {
		insert, remove := history.Enqueue, history.Dequeue
		if model == checkers.ModelStack {
			insert, remove = history.Push, history.Pop
		}
		unanswered := datatypeOutcome(datatypeUpdate(remove, 0), history.Info)
		datatype{
			name: model, options: checkers.Options{Model: model},
			alphabet: append(datatypeOutcomes(datatypeUpdate(insert, 1), datatypeUpdate(insert, 2), unanswered),
				datatypeQueries(remove, history.Nil, 1, 2)...),
			endings: datatypeStates(nil, history.List{1}, history.List{history.Other, 2}),
			object:  func() datatypeObject { return &containerObject{model: model, insert: insert, remove: remove} },
		}.register(map[checkers.Claim]oracle{
			checkers.NoPhantoms:     containerPhantom,
			checkers.NoDuplicates:   containerDuplicate,
			checkers.NoLostElements: containerLostElement,
		}, containerLostWrite)
	}
}

type containerObject struct {
	model          string
	insert, remove history.F
	all            history.List // in the order of removal
}

func (c *containerObject) choose(r *rand.Rand, v history.Value) history.Op {
	if r.IntN(5) < 2 {
		return datatypeUpdate(c.insert, v)
	}
	return datatypeUpdate(c.remove, 0)
}

func (c *containerObject) apply(o *history.Op) history.List {
	switch {
	case o.F == history.Push:
		c.all = slices.Insert(c.all, 0, o.Arg)
	case o.F == history.Enqueue:
		c.all = append(c.all, o.Arg)
	case len(c.all) > 0:
		o.Out, c.all = c.all[0], c.all[1:]
	}
	if c.model == checkers.ModelPriorityQueue {
		slices.Sort(c.all)
	}
	return nil
}

func (c *containerObject) final() harness.Replica { return datatypeStates(c.all)[0] }

// containerRemovals returns the removals that returned a value.
func containerRemovals(in checkers.Input, v history.Value) []int {
	removals := datatypeOps(in, history.OK, history.Dequeue, history.Pop)
	return datatypeFilter(removals, func(op int) bool { return in.History.Ops[op].Out == v })
}

func containerPhantom(in checkers.Input) bool {
	for i, o := range in.History.Ops {
		if o.Out != history.Nil && len(datatypeSources(in, o.Out, i)) == 0 {
			return true
		}
	}
	return false
}

// containerDuplicate: several removals of one value have fewer sources between them.
func containerDuplicate(in checkers.Input) bool {
	for _, o := range in.History.Ops {
		if o.Out == history.Nil {
			continue
		}
		for _, removals := range datatypeSubsets(containerRemovals(in, o.Out)) {
			sources := map[int]bool{}
			for _, removal := range removals {
				for _, source := range datatypeSources(in, o.Out, removal) {
					sources[source] = true
				}
			}
			if len(removals) > max(1, len(sources)) {
				return true
			}
		}
	}
	return false
}

// containerDelivers reports whether each of some insertions can have a removal of its own.
func containerDelivers(ops []history.Op, insertions []int) bool {
	var removals []int
	for i, o := range ops {
		if o.F.Removes() && o.Outcome != history.Fail {
			removals = append(removals, i)
		}
	}
	return datatypeMatches(insertions, removals, func(insertion, removal int) bool {
		mayReturn := ops[removal].Outcome == history.Info || ops[removal].Out == ops[insertion].Arg
		return mayReturn && !precedes(ops, removal, insertion)
	})
}

// containerLostElement: an insertion before the last empty removal is never delivered, and the later
// removals do not suggest that the container was hiding elements.
func containerLostElement(in checkers.Input) bool {
	ops, empty := in.History.Ops, containerRemovals(in, history.Nil)
	if len(empty) == 0 {
		return false
	}
	drain := empty[len(empty)-1]
	before := func(op int) bool { return precedes(ops, op, drain) }
	due := datatypeFilter(datatypeOps(in, history.OK, history.Enqueue, history.Push), before)
	for _, insertion := range due {
		v := ops[insertion].Arg
		sources, removals := datatypeSources(in, v, len(ops)-1), containerRemovals(in, v)
		old := len(datatypeFilter(sources, before))
		late := len(datatypeFilter(removals, func(op int) bool { return precedes(ops, drain, op) }))
		if late > 0 && (len(removals)-late < old || late > len(sources)-old) {
			return false
		}
	}
	return !containerDelivers(ops, due)
}

func containerLostWrite(in checkers.Input) bool {
	ops := slices.Clone(in.History.Ops)
	for _, probe := range datatypeQueries(history.Dequeue, in.FinalReads[0][0].Values...) {
		probe.Return = history.Never
		if probe.Out == history.Other {
			probe.Outcome = history.Info
		}
		ops = append(ops, probe)
	}
	return !containerDelivers(ops, datatypeOps(in, history.OK, history.Enqueue, history.Push))
}
