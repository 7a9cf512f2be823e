package monitor

import (
	"math/rand/v2"
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// containerServer is any of the four containers.
type containerServer struct {
	*rand.Rand
	model   string
	repeats bool
	count   history.Value
	values  []history.Value
}

func containerOf(model string, undecided float64) structure {
	return structure{
		opts:      verdict.Options{Model: model},
		undecided: undecided,
		start:     func(r *rand.Rand, _ *history.History) server { return &containerServer{Rand: r, model: model} },
		alter:     func(_ *rand.Rand, _ *history.History, o *history.Op) { o.Out = history.Nil },
	}
}

func repeating(model string) structure {
	s := containerOf(model, 0.25)
	s.variant = "with repeated values"
	s.start = func(r *rand.Rand, _ *history.History) server {
		return &containerServer{Rand: r, model: model, repeats: true}
	}
	return s
}

func (c *containerServer) draw(o *history.Op) {
	insert, remove := history.Enqueue, history.Dequeue
	if c.model == verdict.ModelStack {
		insert, remove = history.Push, history.Pop
	}
	if c.IntN(2) == 0 && (len(c.values) > 0 || c.IntN(2) == 0) {
		o.F = remove
		return
	}
	c.count++
	o.F, o.Arg = insert, c.count
	if c.repeats {
		o.Arg = history.Value(c.IntN(4))
	} else if c.model == verdict.ModelPriorityQueue {
		o.Arg += history.Value(c.IntN(1000)-500) * 100_000_000
	}
}

func (c *containerServer) apply(o *history.Op) {
	last := len(c.values) - 1
	switch {
	case o.F.Inserts():
		c.values = append(c.values, o.Arg)
		for i := last; c.model == verdict.ModelPriorityQueue && i >= 0 && c.values[i] < o.Arg; i-- {
			slices.Reverse(c.values[i : i+2])
		}
	case last < 0:
	case c.model == verdict.ModelQueue:
		o.Out, c.values = c.values[0], c.values[1:]
	case c.model == verdict.ModelMultiset:
		i := c.IntN(last + 1)
		c.values[i], c.values[last] = c.values[last], c.values[i]
		fallthrough
	default:
		o.Out, c.values = c.values[last], c.values[:last]
	}
}
