package models

import (
	"fmt"
	"hash/maphash"
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// The models of sets, lists, counters and banks.

// gathered is the state of a set (ascending), a list, or the balances of a bank.
// Set any: of a set or a list these are the elements known to be in it, of a list
// at its end; of a bank nothing is known. It is never changed once made.
type gathered struct {
	all history.List
	any bool
}

var gatheredSeed = maphash.MakeSeed()

func (g gathered) hash() uint64 {
	var sum maphash.Hash
	sum.SetSeed(gatheredSeed)
	for _, v := range g.all {
		maphash.WriteComparable(&sum, v)
	}
	return sum.Sum64()
}

// collectionModel makes the models whose reads see all values.
func collectionModel(name string, initial func(verdict.Options) gathered, convert func(*Step, *history.Op) bool, apply func(gathered, *Step) (bool, gathered)) *Model {
	return &Model{
		Name:   name,
		PerKey: true,
		Convert: func(h *history.History, o *history.Op, opts verdict.Options) (Step, bool, error) {
			s := Step{F: o.F, Known: o.Outcome == history.OK, Arg: o.Arg, Arg2: o.Arg2}
			// Where no read was answered none shows that it is one of all.
			if o.F == history.ReadAll || o.F == history.Read && (o.Outcome != history.OK || o.Out == history.Nil) {
				s.F = history.Read // an observation, as the search knows them
				list, ok, err := ListOf(h, o, opts)
				s.list = list
				return s, ok, err
			}
			if !convert(&s, o) {
				return s, false, unsupported(name, o)
			}
			return s, o.Outcome != history.Fail, nil
		},
		Initial: func(opts verdict.Options) any { return initial(opts) },
		Unknown: func() any { return gathered{any: true} },
		Apply: func(state any, s *Step) (bool, any) {
			ok, next := apply(state.(gathered), s)
			return ok, next
		},
		Equal: func(a, b any) bool {
			x, y := a.(gathered), b.(gathered)
			return x.any == y.any && slices.Equal(x.all, y.all)
		},
		Hash: func(a any) uint64 { return a.(gathered).hash() },
		Size: func(s *Step, a any) uint64 {
			if s.F == history.Read {
				return 0
			}
			return 32 + 8*uint64(len(a.(gathered).all))
		},
		Print: func(_ *history.History, a any) string {
			g := a.(gathered)
			text := new(history.History).ListText(g.all, history.Value.String)
			if g.any {
				return "…" + text
			}
			return text
		},
	}
}

// ListOf returns what an ok read of all saw; an absent key holds nothing.
func ListOf(h *history.History, o *history.Op, opts verdict.Options) (history.List, bool, error) {
	switch {
	case o.Outcome != history.OK:
		return nil, false, nil
	case o.Out == history.Nil:
		return nil, opts.NilRead != verdict.NilAny, nil
	case o.Out < 0 || int64(o.Out) >= int64(len(h.Lists)):
		return nil, false, fmt.Errorf("a read-all refers to list %s, but the history has %d lists", o.Out, len(h.Lists))
	}
	return h.Lists[o.Out], true, nil
}

func empty(verdict.Options) gathered { return gathered{} }

func isAdd(_ *Step, o *history.Op) bool { return o.F == history.Add }

func listModel() *Model {
	m := collectionModel(verdict.ModelList, empty, isAdd, func(g gathered, s *Step) (bool, gathered) {
		if s.F != history.Read {
			return true, gathered{append(slices.Clip(g.all), s.Arg), g.any}
		}
		if g.any {
			n := len(s.list) - len(g.all)
			return n >= 0 && slices.Equal(s.list[n:], g.all), gathered{all: s.list}
		}
		return slices.Equal(s.list, g.all), g
	})
	m.Keeps = func(x *Step) bool { return x.F == history.Add }
	m.Blank = unreadLists
	return m
}

// unreadLists says of lists whether nobody read one that begins with them.
func unreadLists(steps []Step) func(state any) bool {
	var read []history.List
	for i := range steps {
		if steps[i].F == history.Read {
			read = append(read, steps[i].list)
		}
	}
	slices.SortFunc(read, slices.Compare)
	read = slices.CompactFunc(read, slices.Equal)
	return func(state any) bool {
		g := state.(gathered)
		i, _ := slices.BinarySearchFunc(read, g.all, slices.Compare)
		return !g.any && (i == len(read) || len(read[i]) < len(g.all) || !slices.Equal(g.all, read[i][:len(g.all)]))
	}
}

func changesElement(_ *Step, o *history.Op) bool { return o.F == history.Add || o.F == history.Remove }

// setModel makes the set. Its updates commute unless the history has removes.
func setModel(removes bool) *Model {
	m := collectionModel(verdict.ModelSet, empty, changesElement, func(g gathered, s *Step) (bool, gathered) {
		if s.F != history.Read {
			at, found := slices.BinarySearch(g.all, s.Arg)
			if s.F == history.Add && !found {
				g.all = slices.Insert(slices.Clone(g.all), at, s.Arg)
			}
			if s.F == history.Remove && found {
				g.all = slices.Delete(slices.Clone(g.all), at, at+1)
			}
			return true, g
		}
		if g.any {
			return ContainsAll(s.list, g.all), gathered{all: s.list}
		}
		return slices.Equal(s.list, g.all), g
	})
	convert := m.Convert
	m.Convert = func(h *history.History, o *history.Op, opts verdict.Options) (Step, bool, error) {
		s, ok, err := convert(h, o, opts)
		s.list = AsSet(s.list)
		return s, ok, err
	}
	m.Commutes = !removes
	if removes {
		m.Hides = func(x, u *Step) bool { return x.F != history.Read && u.F != history.Read && x.Arg == u.Arg }
		m.Shows = func(read, u *Step) bool {
			_, listed := slices.BinarySearch(read.list, u.Arg)
			return listed == (u.F == history.Add)
		}
	}
	return m
}

// AsSet returns the elements ascending, each once.
func AsSet(l history.List) history.List {
	if slices.IsSorted(l) {
		for i := 1; ; i++ {
			if i >= len(l) {
				return l
			}
			if l[i] == l[i-1] {
				break
			}
		}
	}
	l = slices.Clone(l)
	slices.Sort(l)
	return slices.Compact(l)
}

// ContainsAll reports whether a set has all elements of another; both ascend.
func ContainsAll(set, part history.List) bool {
	i := 0
	for _, v := range part {
		for i < len(set) && set[i] < v {
			i++
		}
		if i == len(set) || set[i] != v {
			return false
		}
		i++
	}
	return true
}

// counterModel counts from 0, or from what the options say.
func counterModel() *Model {
	return &Model{
		Name:     verdict.ModelCounter,
		PerKey:   true,
		Commutes: true,
		Convert: func(_ *history.History, o *history.Op, opts verdict.Options) (Step, bool, error) {
			s := Step{F: o.F, Known: o.Outcome == history.OK, Arg: o.Arg}
			switch o.F {
			case history.Read:
				v, saw := CountOf(o, opts)
				s.Out, s.after = v, cell{value: v}
				return s, saw, nil
			case history.Add:
				return s, o.Outcome != history.Fail, nil
			}
			return s, false, unsupported(verdict.ModelCounter, o)
		},
		Initial: func(opts verdict.Options) any { return cell{value: opts.CountsFrom()} },
		Unknown: func() any { return cell{any: true} },
		Apply: func(state any, s *Step) (bool, any) {
			c := state.(cell)
			switch {
			case s.F == history.Read:
				return c.any || c.value == s.Out, s.after
			case c.any:
				return true, c
			}
			return true, cell{value: c.value + s.Arg}
		},
		Equal: func(a, b any) bool { return a.(cell) == b.(cell) },
		Hash:  func(a any) uint64 { return a.(cell).hash() },
		Size:  func(*Step, any) uint64 { return 24 },
		Print: func(_ *history.History, a any) string { return a.(cell).String() },
	}
}

// CountOf returns what an ok read of a counter saw; an absent one is 0.
func CountOf(o *history.Op, opts verdict.Options) (history.Value, bool) {
	switch {
	case o.Outcome != history.OK || o.Out == history.Nil && opts.NilRead == verdict.NilAny:
		return 0, false
	case o.Out == history.Nil:
		return 0, true
	}
	return o.Out, true
}
