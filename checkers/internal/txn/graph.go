package txn

import (
	"math"
	"slices"
)

// edge is the node that it leads to, and its label.
type edge uint32

const (
	labelBits = 4
	maxNodes  = 1 << (32 - labelBits)
)

func edgeTo(v int32, l label) edge { return edge(v)<<labelBits | edge(l) }
func (e edge) to() int32           { return int32(e >> labelBits) }
func (e edge) label() label        { return label(e & (1<<labelBits - 1)) }

// graph is a directed graph in compressed sparse rows, without loops. Its first nodes are
// transactions. The others are junctions, through which m transactions precede n others by m+n
// edges; a path through junctions counts as one edge, of the kind by which it entered them.
type graph struct {
	start []int32 // of each node's edges, and the end of the last
	edges []edge
	txns  int32
	ids   []int32 // the number of each node in the whole graph; nil in that itself
}

// build makes a graph of links, which it generates twice. It returns nil if so many do not fit.
func build(txns int32, nodes int, links func(visit func(link)), fit func(edges int) bool) *graph {
	next, edges := make([]int32, nodes+2), 0
	links(func(l link) { next[l.from+2]++ })
	for v, n := range next {
		edges += int(n)
		next[v] = int32(edges)
	}
	if !fit(edges) {
		return nil
	}
	g := graph{start: next[:nodes+1], edges: make([]edge, edges), txns: txns}
	links(func(l link) {
		g.edges[next[l.from+1]] = edgeTo(l.to, l.label)
		next[l.from+1]++
	})
	return &g
}

func (g *graph) nodes() int32       { return int32(len(g.start) - 1) }
func (g *graph) out(v int32) []edge { return g.edges[g.start[v]:g.start[v+1]] }
func (g *graph) bytes() int         { return 4 * (len(g.start) + len(g.edges) + len(g.ids)) }

func (g *graph) id(v int32) int32 {
	if g.ids == nil {
		return v
	}
	return g.ids[v]
}

// components numbers the strongly connected components under some labels, so that no edge leads
// to a lower number, and reports whether there is a cycle. It takes linear time and one word a
// node (D. Pearce, "A space-efficient algorithm for finding strongly connected components", IPL
// 116(1), 2016).
//
// It begins at the last transaction. Most edges lead forward in time, so the stack stays shallow
// and the numbers follow time closely.
func (g *graph) components(use labels) (number []int32, cyclic bool) {
	type frame struct{ node, next, entered int32 }
	var path []frame
	var open []int32
	number = make([]int32, g.nodes())
	clock, component := int32(0), int32(math.MaxInt32)
	enter := func(v int32) {
		clock++
		number[v] = clock
		path = append(path, frame{v, g.start[v], clock})
	}
	for i := range g.nodes() {
		root := i
		if i < g.txns {
			root = g.txns - 1 - i
		}
		if number[root] == 0 {
			enter(root)
		}
	descend:
		for len(path) > 0 {
			f := &path[len(path)-1]
			for end := g.start[f.node+1]; f.next < end; f.next++ {
				switch e := g.edges[f.next]; {
				case !use.has(e.label()):
				case number[e.to()] == 0:
					enter(e.to())
					continue descend
				default:
					number[f.node] = min(number[f.node], number[e.to()])
				}
			}
			path = path[:len(path)-1]
			if number[f.node] < f.entered {
				open, cyclic = append(open, f.node), true
				continue
			}
			for n := len(open) - 1; n >= 0 && number[open[n]] >= f.entered; n-- {
				number[open[n]], open = component, open[:n]
			}
			number[f.node] = component
			component--
		}
	}
	return number, cyclic
}

// onCycle reports whether a node has an edge within its component.
func (g *graph) onCycle(v int32, use labels, component []int32) bool {
	for _, e := range g.out(v) {
		if use.has(e.label()) && component[e.to()] == component[v] {
			return true
		}
	}
	return false
}

// core returns the nodes and edges that are on cycles. It uses up g.
func (g *graph) core() *graph {
	c := &graph{start: []int32{0}}
	component, cyclic := g.components(allLabels)
	if !cyclic {
		return c
	}
	c.edges = g.edges[:0]
	for v := range g.nodes() {
		before := len(c.edges)
		for _, e := range g.out(v) {
			if component[e.to()] == component[v] {
				c.edges = append(c.edges, e)
			}
		}
		if len(c.edges) > before {
			c.ids, c.start = append(c.ids, v), append(c.start, int32(len(c.edges)))
		}
	}
	renumbered := component
	for i, v := range c.ids {
		renumbered[v], c.ids[i] = int32(i), g.id(v)
		if v < g.txns {
			c.txns++
		}
	}
	for i, e := range c.edges {
		c.edges[i] = edgeTo(renumbered[e.to()], e.label())
	}
	if len(c.edges) < len(g.edges)/2 {
		c.edges = slices.Clone(c.edges)
	}
	return c
}

// nonadjacent returns a graph whose cycles are the closed walks of g in which no two rw edges
// follow each other. Node v becomes 2v+1 where it is reached by an rw edge, and 2v elsewhere.
func (g *graph) nonadjacent() *graph {
	n := 2 * g.nodes()
	p := &graph{start: make([]int32, n+1), edges: make([]edge, 0, 2*len(g.edges)), txns: 2 * g.txns, ids: make([]int32, n)}
	for v := range n {
		for _, e := range g.out(v / 2) {
			switch {
			case v >= p.txns:
				p.edges = append(p.edges, edgeTo(2*e.to()+v%2, e.label()))
			case e.label() != rw:
				p.edges = append(p.edges, edgeTo(2*e.to(), e.label()))
			case v%2 == 0:
				p.edges = append(p.edges, edgeTo(2*e.to()+1, rw))
			}
		}
		p.ids[v], p.start[v+1] = g.id(v/2), int32(len(p.edges))
	}
	return p.core()
}
