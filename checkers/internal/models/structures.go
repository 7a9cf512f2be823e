package models

import (
	"errors"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// structureModel returns the model of one of verdict.Structures, nil for another name.
func structureModel(name string, opts verdict.Options) *Model {
	switch name {
	case verdict.ModelQueue, verdict.ModelPriorityQueue, verdict.ModelMultiset:
		return containerModel(name, history.Enqueue, history.Dequeue)
	case verdict.ModelStack:
		return containerModel(name, history.Push, history.Pop)
	case verdict.ModelLog:
		return logModel()
	case verdict.ModelUniqueIDs:
		return uniqueModel()
	case verdict.ModelSemaphore:
		return semaphoreModel(opts.Capacity())
	case verdict.ModelMaxRegister:
		return maxRegisterModel()
	}
	return nil
}

// guessStructure returns the structure that a history's functions belong to, "" for none.
// Queues cannot be told from a multiset; what is linearizable as either is so as a multiset.
func guessStructure(h *history.History) string {
	for i := range h.Ops {
		switch h.Ops[i].F {
		case history.Read:
			continue
		case history.Enqueue, history.Dequeue:
			return verdict.ModelMultiset
		case history.Push, history.Pop:
			return verdict.ModelStack
		case history.Send, history.Poll:
			return verdict.ModelLog
		case history.Generate:
			return verdict.ModelUniqueIDs
		case history.Raise:
			return verdict.ModelMaxRegister
		}
		break
	}
	return ""
}

// sequenceModel makes a model, without its Convert, whose state is a list that begins empty.
// Every step is legal where the state is unknown. apply may change a list that has room to grow.
func sequenceModel(name string, apply func(history.List, *Step) (bool, history.List)) *Model {
	m := collectionModel(name, empty, nil, func(g gathered, s *Step) (bool, gathered) {
		if g.any {
			return true, g
		}
		ok, all := apply(slices.Clip(g.all), s)
		return ok, gathered{all: all}
	})
	m.Keeps = func(x *Step) bool { return !x.Observes() }
	m.Replay = func() func(*Step) bool {
		var all history.List
		return func(s *Step) (ok bool) {
			ok, all = apply(all, s)
			return ok
		}
	}
	return m
}

// containerModel keeps the elements in the order in which they leave.
//
// A removal of unknown outcome has Out Nil and takes the first element. That loses nothing
// for a multiset: such a removal can be put off until right before the next one that finds
// the multiset empty, and there every element has to go.
func containerModel(name string, insert, remove history.F) *Model {
	m := sequenceModel(name, func(all history.List, s *Step) (bool, history.List) {
		switch {
		case s.F == history.Read:
			return len(all) == 0, all
		case s.F == insert:
			return true, slices.Insert(all, placeOf(name, all, s.Arg), s.Arg)
		case s.Out == history.Nil, len(all) > 0 && all[0] == s.Out:
			return true, all[min(1, len(all)):]
		}
		at := slices.Index(all, s.Out)
		if at < 0 || name != verdict.ModelMultiset {
			return false, all
		}
		return true, slices.Concat(all[:at], all[at+1:])
	})
	m.Convert = func(h *history.History, o *history.Op, _ verdict.Options) (Step, bool, error) {
		s := Step{F: o.F, Known: o.Outcome == history.OK, Out: history.Nil}
		switch {
		case name == verdict.ModelPriorityQueue && len(h.Texts) > 0:
			return s, false, errors.New(view.NotNumbers(name, h))
		case o.F == insert:
			s.Arg = o.Arg
		case o.F != remove:
			return s, false, unsupported(name, o)
		case s.Known && o.Out == history.Nil:
			s.F = history.Read // an observation, as the search knows them
		case s.Known:
			s.Out = o.Out
		}
		return s, o.Outcome != history.Fail, nil
	}
	return m
}

// placeOf returns how many elements of a container leave before a new one.
func placeOf(name string, all history.List, v history.Value) int {
	switch name {
	case verdict.ModelQueue:
		return len(all)
	case verdict.ModelStack:
		return 0
	}
	at, _ := slices.BinarySearch(all, v)
	return at
}

// uniqueModel keeps the identifiers that were handed out, ascending.
func uniqueModel() *Model {
	m := sequenceModel(verdict.ModelUniqueIDs, func(all history.List, s *Step) (bool, history.List) {
		at, taken := slices.BinarySearch(all, s.Out)
		return !taken, slices.Insert(all, at, s.Out)
	})
	m.Convert = func(_ *history.History, o *history.Op, _ verdict.Options) (Step, bool, error) {
		if o.F != history.Generate {
			return Step{}, false, unsupported(m.Name, o)
		}
		return Step{F: o.F, Known: true, Out: o.Out}, o.Outcome == history.OK, nil
	}
	m.Commutes, m.Keeps = true, nil
	m.Replay = func() func(*Step) bool {
		times := make(map[history.Value]int)
		return func(s *Step) bool {
			times[s.Out]++
			return times[s.Out] == 1
		}
	}
	return m
}

// semaphoreModel counts the permits that are held. Anybody may release one.
func semaphoreModel(permits int) *Model {
	m := counterModel()
	m.Name, m.Commutes = verdict.ModelSemaphore, false
	m.Initial = func(verdict.Options) any { return cell{} }
	m.Convert = func(_ *history.History, o *history.Op, _ verdict.Options) (Step, bool, error) {
		s := Step{F: o.F, Known: o.Outcome == history.OK, Arg: 1}
		if o.F == history.Release {
			s.Arg = -1
		} else if o.F != history.Acquire {
			return s, false, unsupported(m.Name, o)
		}
		return s, o.Outcome != history.Fail, nil
	}
	m.Apply = func(state any, s *Step) (bool, any) {
		c := state.(cell)
		if held := c.value + s.Arg; !c.any && held >= 0 && held <= history.Value(permits) {
			return true, cell{value: held}
		}
		return c.any || !s.Known, c
	}
	return m
}

// maxRegisterModel keeps the greatest value. history.Nil is below every other.
func maxRegisterModel() *Model {
	m := counterModel()
	m.Name = verdict.ModelMaxRegister
	m.Initial = func(opts verdict.Options) any { return cell{value: opts.Begins()} }
	m.Convert = func(_ *history.History, o *history.Op, opts verdict.Options) (Step, bool, error) {
		s := Step{F: o.F, Known: o.Outcome == history.OK, Arg: o.Arg}
		switch o.F {
		case history.Read:
			v, saw := opts.Observes(o)
			s.Out = v
			return s, saw, nil
		case history.Raise:
			return s, o.Outcome != history.Fail, nil
		}
		return s, false, unsupported(m.Name, o)
	}
	m.Apply = func(state any, s *Step) (bool, any) {
		c := state.(cell)
		switch {
		case s.F == history.Read:
			return c.any || c.value == s.Out, cell{value: s.Out}
		case c.any:
			return true, c
		}
		return true, cell{value: max(c.value, s.Arg)}
	}
	return m
}
