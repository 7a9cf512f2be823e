package txn

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
)

// examples is how many violations of one level are traced, of which the shortest is reported.
const examples = 8

// reportMissed reports a read that lacks a visible write, as a cycle with one rw edge.
func (v *visibility) reportMissed(r reader, w keyWrite) {
	v.implicate(v.level, r.txn)
	if v.traced++; v.traced > examples {
		return
	}
	path := v.path(w.txn, r.txn)
	f := &finding{cycle: append(slices.Clip(path), arc{link{r.txn, w.txn, rw}, precedence{r.key, r.version, w.version, noWitnesses, ww}})}
	if f.name = nameOfMiss(f.cycle, path); f.name == verdict.FracturedRead && path[0].key == r.key {
		f.name = verdict.NonRepeatableRead
	}
	v.keep(f)
}

// reportCycle reports a cycle through the added precedences, or returns why it cannot.
func (v *visibility) reportCycle() (why string) {
	component, _ := v.g.components(v.orders)
	s := searcher{graph: v.g, pattern: &pattern{first: 1 << sawCause, rest: v.orders}, component: component, rank: component, visits: make([]visit, v.size)}
	var best []step
	tried := make(map[int32]bool)
	for _, e := range v.added {
		if component[e.from] != component[e.to] {
			continue
		}
		v.implicate(v.level, e.witnesses[0])
		if len(tried) == examples || tried[e.from] {
			continue
		}
		tried[e.from] = true
		if cycle := shortcut(s.from(e.from, int(v.txns.n))); best == nil || len(cycle) < len(best) {
			best = cycle
		}
	}
	if best == nil {
		return "the dependency graph has an unclassified cycle"
	}
	evidence := make(map[link]precedence)
	for _, e := range best {
		evidence[e.last] = precedence{}
	}
	v.dataArcs(func(l link, p precedence) {
		if _, wanted := evidence[l]; wanted {
			evidence[l] = p
		}
	})
	f := &finding{via: make(map[link][]arc)}
	var paths [][]arc
	for _, e := range best {
		switch l := (link{e.from, e.last.to, e.kind}); {
		case e.kind == sawCause:
			added := v.added[v.isAdded[l]]
			f.cycle, f.via[l] = append(f.cycle, added), v.path(e.from, added.witnesses[0])
			paths = append(paths, f.via[l])
		case v.shows.has(e.kind):
			f.cycle = append(f.cycle, v.showing(l))
		default:
			f.cycle = append(f.cycle, arc{l, evidence[e.last]})
		}
	}
	f.name = nameOfMiss(f.cycle, paths...)
	v.keep(f)
	return ""
}

// keep adds a finding, unless one of its name and level is no longer.
func (v *visibility) keep(f *finding) {
	f.level, f.ofVisibility = v.level, true
	switch i := slices.IndexFunc(v.findings, func(g *finding) bool { return g.name == f.name && g.level == f.level }); {
	case i < 0:
		v.findings = append(v.findings, f)
	case len(f.cycle) < len(v.findings[i].cycle):
		v.findings[i] = f
	}
}

// nameOfMiss names a violation by the paths that make the missed writes visible.
func nameOfMiss(cycle []arc, paths ...[]arc) verdict.AnomalyName {
	name := verdict.FracturedRead
	var used labels
	for _, path := range paths {
		if len(path) > 1 {
			name = verdict.CausalityViolation
		} else if path[0].label != wr && name == verdict.FracturedRead {
			name = verdict.StaleRead
		}
	}
	for _, e := range slices.Concat(cycle, slices.Concat(paths...)) {
		used |= 1 << e.label
	}
	return name + suffix(used&formEdges[strict])
}

// path returns a shortest chain of edges by which one transaction is visible to another.
func (v *visibility) path(from, to int32) (path []arc) {
	back := map[int32]link{from: {}} // by node: the transaction before it, and how that was left
	queue := []int32{from}
	follow := func(node int32, by link) {
		for stack := []int32{node}; len(stack) > 0; {
			node, stack = stack[len(stack)-1], stack[:len(stack)-1]
			switch _, met := back[node]; {
			case met || v.pos[node] > v.pos[to]:
			case node < v.txns.n:
				back[node], queue = link{by.from, node, by.label}, append(queue, node)
			default:
				back[node] = by
				for _, e := range v.g.out(node) {
					stack = append(stack, e.to())
				}
			}
		}
	}
	for ; ; queue = queue[1:] {
		for _, e := range v.g.out(queue[0]) {
			if v.shows.has(e.label()) {
				follow(e.to(), link{from: queue[0], label: e.label()})
			}
		}
		if _, reached := back[to]; reached {
			break
		}
	}
	for t := to; t != from; t = back[t].from {
		path = append(path, v.showing(back[t]))
	}
	slices.Reverse(path)
	return path
}

// showing returns a wr, process or real-time edge with its evidence.
func (v *visibility) showing(l link) arc {
	if l.label != wr {
		return arc{l, precedence{key: -1, witnesses: noWitnesses, rule: l.label}}
	}
	for r, k := range v.of(l.to) {
		versions := []int32{r.at}
		if r.kind != read {
			continue
		} else if k.list {
			versions = k.elements(r)
		}
		for _, version := range slices.Backward(versions) {
			if v.writer(r.key, version) == l.from {
				return arc{l, precedence{r.key, version, initial, noWitnesses, ww}}
			}
		}
	}
	panic("txn: a wr edge without a read")
}
