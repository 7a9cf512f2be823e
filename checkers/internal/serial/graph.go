package serial

import (
	"cmp"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// graph has the precedences that every serial order keeps. Its nodes are the places in
// History.Ops, and behind them instants of real time.
type graph struct {
	h     *history.History
	nodes []node
	// readers are those that saw a version: nobody may write its key between it and them.
	readers map[version][]int
	writers map[view.ValueAt]int
}

type node struct {
	happened bool
	before   []int
	keys     []int32 // that it writes
}

// version is what a transaction left of a key.
type version struct {
	key    int32
	writer int
}

// initial is the writer of a key's first version.
const initial = -1

func newGraph(h *history.History, opts verdict.Options, respect Respect) *graph {
	g := &graph{h: h, nodes: make([]node, len(h.Ops)), readers: make(map[version][]int), writers: make(map[view.ValueAt]int)}
	var committed []int
	for i := range h.Ops {
		o := &h.Ops[i]
		g.nodes[i] = node{happened: o.Outcome == history.OK}
		if o.Outcome == history.OK {
			committed = append(committed, i)
		}
		for _, m := range h.TxnOf(o) {
			if !m.F.ReadOnly() && o.Outcome != history.Fail {
				g.writers[view.ValueAt{Key: m.Key, Value: m.Value}] = i
				g.nodes[i].keys = append(g.nodes[i].keys, m.Key)
			}
		}
	}
	for _, i := range committed {
		g.addReads(i, opts)
	}
	g.addLists(committed)
	if respect.Sessions {
		g.addSessions()
	}
	if respect.RealTime {
		g.addRealTime(committed)
	}
	return g
}

func (g *graph) edge(from, to int) {
	if from != initial && from != to {
		g.nodes[to].before = append(g.nodes[to].before, from)
	}
}

// seen returns who wrote a value that was seen, and notes that this has happened.
func (g *graph) seen(key int32, v history.Value) int {
	w, ok := g.writers[view.ValueAt{Key: key, Value: v}]
	if !ok {
		return initial // if it is not that value, the replay tells
	}
	g.nodes[w].happened = true
	return w
}

// addReads puts a transaction behind those whose versions it saw.
func (g *graph) addReads(i int, opts verdict.Options) {
	for _, m := range g.h.TxnOf(&g.h.Ops[i]) {
		if !m.F.ReadOnly() || unrecorded(m, opts) {
			continue
		}
		from := initial
		if m.F == history.Read {
			from = g.seen(m.Key, m.Value)
		}
		for _, element := range slices.Backward(m.List) {
			if w := g.seen(m.Key, element); w != i {
				from = w
				break
			}
		}
		if v := (version{m.Key, from}); from != i {
			g.edge(from, i)
			g.readers[v] = append(g.readers[v], i)
		}
	}
}

// addLists orders the appenders of each list as its longest read shows them, and the rest behind.
func (g *graph) addLists(committed []int) {
	longest := make([]history.List, len(g.h.Keys))
	for _, i := range committed {
		for _, m := range g.h.TxnOf(&g.h.Ops[i]) {
			if len(m.List) > len(longest[m.Key]) {
				longest[m.Key] = m.List
			}
		}
	}
	last, shown := slices.Repeat([]int{initial}, len(longest)), make(map[version]bool)
	for key, list := range longest {
		for _, element := range list {
			if w := g.seen(int32(key), element); w != initial {
				g.edge(last[key], w)
				last[key], shown[version{int32(key), w}] = w, true
			}
		}
	}
	for i := range g.nodes {
		for _, key := range g.nodes[i].keys {
			if !shown[version{key, i}] {
				g.edge(last[key], i)
			}
		}
	}
}

func (g *graph) addSessions() {
	last := make(map[int32]int)
	for i := range g.h.Ops {
		o := &g.h.Ops[i]
		if before, ok := last[o.Process]; ok {
			g.edge(before, i)
		}
		if o.Outcome == history.OK {
			last[o.Process] = i
		}
	}
}

// addRealTime adds a chain of the instants at which transactions returned, so that it takes
// O(n) edges.
func (g *graph) addRealTime(committed []int) {
	ops := g.h.Ops
	slices.SortStableFunc(committed, func(a, b int) int { return cmp.Compare(ops[a].Return, ops[b].Return) })
	for k, i := range committed {
		g.nodes = append(g.nodes, node{before: []int{i}})
		if k > 0 {
			g.edge(len(ops)+k-1, len(ops)+k)
		}
	}
	for i := range ops {
		if k := sort.Search(len(committed), func(k int) bool { return ops[committed[k]].Return >= ops[i].Call }); k > 0 {
			g.edge(len(ops)+k-1, i)
		}
	}
}
