package spec

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
)

// registers states the claims about registers. Operations are indices, and the initial value is -1.
type registers struct {
	ops      []history.Op
	initial  history.Value
	sessions bool // only sessions order the writes
	swaps    bool // a successful compare-and-set is also a read of the expected value
	rewound  *int // a read that is taken to have observed the initial value
}

const initialWrite = -1

func (g registers) some(f func(i int) bool) bool {
	for i := range g.ops {
		if f(i) {
			return true
		}
	}
	return false
}

// stored returns the value that an operation may have written.
func (g registers) stored(i int) (history.Value, bool) {
	switch o := &g.ops[i]; {
	case o.Outcome == history.Fail || o.F == history.Read:
		return 0, false
	case o.F == history.CAS:
		return o.Arg2, true
	case o.F == history.Delete:
		return history.Nil, true
	default:
		return o.Arg, true
	}
}

func (g registers) acknowledged(i int) bool {
	return g.ops[i].F != history.Read && g.ops[i].Outcome == history.OK
}

func (g registers) isRead(i int) bool {
	_, saw := g.ops[i].Saw()
	return saw || (g.swaps && g.swapped(i))
}

func (g registers) sameKey(a, b int) bool { return g.ops[a].Key == g.ops[b].Key }

func (g registers) earlierInSession(a, b int) bool {
	return a != initialWrite && a < b && g.ops[a].Process == g.ops[b].Process
}

func (g registers) older(a, b int) bool {
	switch {
	case a == initialWrite || b == initialWrite:
		return b != initialWrite
	case g.sessions:
		return g.acknowledged(a) && g.earlierInSession(a, b)
	}
	return precedes(g.ops, a, b)
}

// writesOf lists the writes of a value that an operation can have observed.
func (g registers) writesOf(value history.Value, observer int) (all []int) {
	if value == g.initial {
		all = append(all, initialWrite)
	}
	for w := range g.ops {
		v, wrote := g.stored(w)
		if wrote && v == value && g.sameKey(w, observer) && !precedes(g.ops, observer, w) {
			all = append(all, w)
		}
	}
	return all
}

func (g registers) sources(r int) []int {
	if g.rewound != nil && *g.rewound == r {
		return []int{initialWrite}
	}
	if value, saw := g.ops[r].Saw(); saw {
		return g.writesOf(value, r)
	}
	if g.isRead(r) {
		return slices.DeleteFunc(g.writesOf(g.ops[r].Arg, r), func(w int) bool { return w == r })
	}
	return nil
}

// misses reports whether each source of some read is older than an acknowledged write that the read must see.
func (g registers) misses(mustSee func(r, w int) bool) bool {
	return g.some(func(r int) bool {
		current := func(source int) bool {
			return !g.some(func(w int) bool {
				return g.acknowledged(w) && g.sameKey(w, r) && g.older(source, w) && mustSee(r, w)
			})
		}
		sources := g.sources(r)
		return len(sources) > 0 && !slices.ContainsFunc(sources, current)
	})
}

func (g registers) phantom() bool {
	return g.some(func(r int) bool { return g.isRead(r) && len(g.sources(r)) == 0 })
}

func (g registers) stale() bool {
	return g.phantom() || g.misses(func(r, w int) bool { return precedes(g.ops, w, r) })
}

func (g registers) tooStale() bool {
	return g.misses(func(r, w int) bool { return g.ops[r].Call-g.ops[w].Return > stalenessBound })
}

func (g registers) missesOwnWrite() bool {
	return g.misses(func(r, w int) bool { return g.earlierInSession(w, r) })
}

func (g registers) comeback() bool     { return g.reappears(false) }
func (g registers) resurrection() bool { return g.reappears(true) }

func (g registers) reappears(afterDelete bool) bool {
	return g.misses(func(r, w int) bool {
		value, _ := g.stored(w)
		confirms := func(s int) bool {
			sources := g.sources(s)
			return precedes(g.ops, s, r) && slices.Contains(sources, w) && (len(sources) == 1 || w < s)
		}
		return (value == history.Nil) == afterDelete && precedes(g.ops, w, r) && g.some(confirms)
	})
}

// inEveryChoice reports whether, whichever source each read observed, some session has two reads that conflict.
func (g registers) inEveryChoice(conflict func(source map[int]int, first, second int) bool) bool {
	source := map[int]int{}
	var choose func(r int) bool
	choose = func(r int) bool {
		if r == len(g.ops) {
			for first := range source {
				for second := range source {
					if g.earlierInSession(first, second) && conflict(source, first, second) {
						return true
					}
				}
			}
			return false
		}
		sources := g.sources(r)
		for _, source[r] = range sources {
			if !choose(r + 1) {
				return false
			}
		}
		return len(sources) > 0 || choose(r+1)
	}
	return choose(0)
}

func (g registers) readGoesBack() bool {
	return g.inEveryChoice(func(source map[int]int, first, second int) bool {
		return g.sameKey(first, second) && g.older(source[second], source[first])
	})
}

// writesOutOfOrder: a session sees a write, and then misses an earlier write of its writer, or sees one that it
// replaced. The write that was seen took effect even if it timed out. The earlier one must be acknowledged, since
// it may otherwise take effect later or never.
func (g registers) writesOutOfOrder() bool {
	return g.inEveryChoice(func(source map[int]int, first, second int) bool {
		seen := source[first]
		return g.some(func(w int) bool {
			if !g.acknowledged(w) || !g.earlierInSession(w, seen) || !g.sameKey(w, second) {
				return false
			}
			reordered := source[second] == w && g.sameKey(first, second)
			return reordered || g.older(source[second], w)
		})
	})
}

// writeOvertakesRead: a session sees a write, and then misses a write that its writer had read, or sees one that
// it replaced. A write that was read took effect before the reader's next write, even if it timed out.
func (g registers) writeOvertakesRead() bool {
	return g.inEveryChoice(func(source map[int]int, first, second int) bool {
		seen := source[first]
		return g.some(func(r int) bool {
			w, isRead := source[r]
			if !isRead || w == initialWrite || !g.sameKey(r, second) || !g.leadsTo(source, r, seen, map[int]bool{}) {
				return false
			}
			reordered := source[second] == w && g.sameKey(first, second) && g.earlierInSession(r, seen)
			return reordered || g.older(source[second], w)
		})
	})
}

// leadsTo reports whether a write follows a read in its session, or follows the read of a write that does.
func (g registers) leadsTo(source map[int]int, read, write int, visited map[int]bool) bool {
	visited[write] = true
	return g.earlierInSession(read, write) || g.some(func(r int) bool {
		w, isRead := source[r]
		return isRead && g.earlierInSession(r, write) && !visited[w] && g.leadsTo(source, read, w, visited)
	})
}

// replacedTooOften reports whether, when some operation returned, more compare-and-sets had certainly
// replaced a value than writes can have stored it.
func (g registers) replacedTooOften() bool {
	identity := func(i int) bool { return i >= 0 && g.ops[i].F == history.CAS && g.ops[i].Arg == g.ops[i].Arg2 }
	return g.some(func(now int) bool {
		replaced := map[history.Value]int{}
		return g.some(func(c int) bool {
			if g.ops[c].F != history.CAS || identity(c) || !g.sameKey(c, now) {
				return false
			}
			writes := g.writesOf(g.ops[c].Arg, now)
			tookEffect := g.some(func(witness int) bool {
				succeeded := witness == c && g.acknowledged(c)
				wasRead := !g.acknowledged(c) && slices.Equal(g.sources(witness), []int{c})
				later := func(w int) bool { return !slices.Contains(writes, w) }
				return (succeeded || wasRead) && !slices.ContainsFunc(g.writesOf(g.ops[c].Arg, witness), later)
			})
			if tookEffect {
				replaced[g.ops[c].Arg]++
			}
			return replaced[g.ops[c].Arg] > max(1, len(slices.DeleteFunc(writes, identity)))
		})
	})
}

// notLinearizable orders all keys together, because program order within one tick relates different keys.
func (g registers) notLinearizable() bool {
	before := func(a, b int) bool { return precedes(g.ops, a, b) }
	return g.noOrder(before, 0) || g.noOrder(before, 1) || g.noOrder(before, 0, 1)
}

func (g registers) notSequential() bool {
	return g.noOrder(g.earlierInSession, 0) || g.noOrder(g.earlierInSession, 1)
}

// noOrder reports whether the operations on some of the two keys have no valid order that extends before.
func (g registers) noOrder(before func(a, b int) bool, keys ...int32) bool {
	required := func(i int) bool { return g.isRead(i) || g.acknowledged(i) }
	type cell struct {
		value history.Value
		since int64 // the earliest time at which the value can have been stored
	}
	var extend func(left []int, state [2]cell) bool
	extend = func(left []int, state [2]cell) bool {
		for k, i := range left {
			o := &g.ops[i]
			value, since := state[o.Key].value, state[o.Key].since
			blocked := slices.ContainsFunc(left, func(j int) bool { return required(j) && before(j, i) })
			next, wrote := g.stored(i)
			saw, isRead := o.Saw()
			legal, nextSince := wrote, o.Call
			switch {
			case isRead:
				refusedWrongly := o.F == history.CAS && o.Arg == value
				legal = saw == value && since <= o.Return && !refusedWrongly
				next, nextSince = value, since
			case wrote && o.F == history.CAS:
				legal = o.Arg == value && since <= o.End()
				if o.Outcome == history.Info {
					nextSince = max(since, o.Call)
				}
			}
			after := state
			after[o.Key] = cell{next, nextSince}
			if legal && !blocked && extend(slices.Concat(left[:k], left[k+1:]), after) {
				return true
			}
		}
		return !slices.ContainsFunc(left, required)
	}
	var ops []int
	for i, o := range g.ops {
		if slices.Contains(keys, o.Key) {
			ops = append(ops, i)
		}
	}
	return !extend(ops, [2]cell{{value: g.initial}, {value: g.initial}})
}

// lost reports whether no replica has the value of an acknowledged write, or of one that does not precede it.
func (g registers) lost(in checkers.Input) bool {
	survives := func(w int) bool {
		value, wrote := g.stored(w)
		for _, row := range in.Replicas {
			if wrote && row[g.ops[w].Key].Value == value {
				return true
			}
		}
		return false
	}
	return g.some(func(w int) bool {
		return g.acknowledged(w) && !g.some(func(u int) bool {
			return g.sameKey(u, w) && !g.older(u, w) && !g.swappedOut(u, w) && survives(u)
		})
	})
}

// swappedOut reports whether w is a compare-and-set that can only have replaced u, or another such compare-and-set.
func (g registers) swappedOut(u, w int) bool {
	for steps := 0; u != w && steps < len(g.ops); steps++ {
		var sources []int
		for i := range g.ops {
			if v, wrote := g.stored(i); wrote && v == g.ops[w].Arg && g.sameKey(i, w) {
				sources = append(sources, i)
			}
		}
		if g.ops[w].F != history.CAS || len(sources) != 1 || g.ops[w].Arg == g.initial {
			return false
		}
		w = sources[0]
		if w == u {
			return true
		}
	}
	return false
}
