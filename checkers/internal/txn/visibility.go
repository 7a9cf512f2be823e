package txn

import (
	"cmp"
	"math"
	"slices"
	"sort"
)

// Read atomic and causal consistency (A. Cerone, G. Bernardi and A. Gotsman, CONCUR 2015; R. Biswas
// and C. Enea, OOPSLA 2019) demand that a read returns nothing older than a write of a transaction
// that is visible to the reader. Under read atomic a transaction is visible if the reader read from
// it, or follows it by the process or real-time edges of the level's form. Under causal consistency
// visibility is transitive.
//
// A visible write that a list lacks, or that follows a read of the initial value, breaks the level.
// Any other visible write to a register must precede the version that was read, and the level holds
// if these precedences close no cycle. They are added lazily. Each round takes a topological order
// of what is known, and looks only at the writes that it puts between a version and its reader. If
// none of them is visible, the order is a commit order that keeps the level.
//
// A round is linear if reads are fresh. Otherwise one backward sweep serves 64 readers, so it takes
// O(nm/64) at worst.

// hasVisibility reports whether a tier is decided in this file.
func (t tier) hasVisibility() bool { return t == readAtomic || t == causal }

// surveyVisibility decides these levels in all forms, as far as linear work allows.
func (a *analysis) surveyVisibility() {
	for _, f := range [...]form{strict, session, plain} {
		for _, t := range [...]tier{causal, readAtomic} {
			if l := (level{t, f}); !a.keepsVisibility(l) && a.judged <= solverTxns {
				a.inspectVisibility(l, false)
			}
		}
	}
}

// keepsVisibility reports whether read atomic or causal consistency is known not to be refuted.
func (a *analysis) keepsVisibility(l level) bool {
	if (a.proved|a.visible)&l.bit() != 0 {
		return true
	}
	// On lists every violation is a G-single.
	above := level{parallelSnapshot, l.form}
	open := func(p pattern) bool { return !p.decided && above.implies(p.level) }
	return a.failed == "" && !a.registers && !a.refutes(above) && !slices.ContainsFunc(a.patterns, open)
}

// inspectVisibility decides read atomic or causal consistency in one form, or returns why it could
// not. Unless it must decide, it stops after work linear in the graph.
func (a *analysis) inspectVisibility(l level, mustDecide bool) (why string) {
	if a.failed != "" || a.refutes(l) || a.keepsVisibility(l) {
		return a.failed
	}
	v := newVisibility(a, l)
	for v.work < v.allowance || mustDecide {
		if why := v.build(); why != "" {
			return why
		}
		if !v.sort() {
			return v.reportCycle()
		}
		known := len(v.added)
		if !v.scan(mustDecide) || a.refutes(l) {
			return a.limits.exceeded(0)
		}
		if len(v.added) == known {
			a.visible |= l.implied()
			break
		}
	}
	return ""
}

// visibility is the state of one such decision. Its graph has the nodes of the whole graph, then a
// junction before each transaction for the earlier ones of its process, then one for each prefix
// of a list.
type visibility struct {
	*analysis
	level          level
	shows, orders  labels // the edges that make visible, and those that a commit order keeps
	firstOfProcess int32
	firstOfList    []int32 // by key
	size           int

	g          *graph
	order, pos []int32      // the nodes in a topological order, and the inverse
	writes     [][]keyWrite // by key, in that order
	added      []arc        // precedences of register versions; the first witness is the reader
	isAdded    map[link]int // their indices

	seenBy          []uint64 // by node: the readers of the batch to which it is visible
	slot            []uint8  // by transaction: 1 + its bit in the batch
	work, allowance int
	traced          int // violations
}

// keyWrite is the last write of a committed transaction to a key.
type keyWrite struct{ txn, version int32 }

// doubtfulRead is a read with a write between its version and its reader in the present order.
type doubtfulRead struct {
	reader
	next  int // the first such write, as an index into the key's writes
	found int // visible ones
}

func newVisibility(a *analysis, l level) *visibility {
	v := &visibility{analysis: a, level: l, shows: 1<<wr | formEdges[l.form], firstOfList: make([]int32, a.keys.n),
		isAdded: make(map[link]int), allowance: 1 << 22}
	v.orders = v.shows | 1<<ww | 1<<lacked | 1<<sawCause | a.declared
	v.firstOfProcess = 2*a.txns.n + int32(len(a.junctions))
	v.size = int(v.firstOfProcess) + int(a.txns.n)
	for key := range a.keys.n {
		v.firstOfList[key] = int32(v.size)
		v.size += len(a.mainOrder(key))
	}
	v.allowance += 64 * v.size
	return v
}

// build makes the graph of a round, or returns why it does not fit the budget.
func (v *visibility) build() (why string) {
	if v.size >= maxNodes {
		return tooLarge
	}
	v.g = build(v.txns.n, v.size, v.links, func(edges int) bool {
		v.work += edges
		why = v.limits.exceeded(v.bytes() + 32*v.size + 4*edges + 8*int(v.accesses.n) + 80*len(v.added))
		if edges > math.MaxInt32/2 {
			why = tooLarge
		}
		return why == ""
	})
	return why
}

// links generates the edges. Those of stronger levels only guide the order.
func (v *visibility) links(visit func(link)) {
	wanted := dependencies(v.level.form, v.declared) | 1<<rw
	v.dataArcs(func(l link, _ precedence) {
		if wanted.has(l.label) {
			visit(l)
		}
	})
	if v.level.form != plain {
		v.orderLinks(func(l link) {
			if l.label == process {
				before := v.firstOfProcess + l.to
				visit(link{l.from, before, process})
				visit(link{v.firstOfProcess + l.from, before, process})
				visit(link{before, l.to, process})
			} else if v.level.form == strict {
				visit(l)
			}
		})
	}
	for key := range v.keys.n {
		for i, element := range v.mainOrder(key) {
			prefix := v.firstOfList[key] + int32(i)
			if w := v.writer(key, element); v.isCommitted(w) {
				visit(link{w, prefix, wr})
			}
			if i > 0 {
				visit(link{prefix - 1, prefix, wr})
			}
		}
	}
	for t := range v.txns.n {
		for r, k := range v.of(t) {
			if !k.list {
				continue
			}
			if seen, _ := v.external(t, r, k); len(seen) > 0 {
				visit(link{v.firstOfList[r.key] + int32(len(seen)) - 1, t, wr})
			}
		}
	}
	for _, e := range v.added {
		visit(e.link)
	}
}

// sort orders the nodes, and reports false if the edges that must be kept have a cycle. Where it
// can, it puts readers before the writers of later versions.
func (v *visibility) sort() bool {
	fine, cyclic := v.g.components(v.orders)
	if cyclic {
		return false
	}
	coarse, _ := v.g.components(allLabels)
	rank := func(number int32) int { return int(number) - math.MaxInt32 + v.size - 1 }
	byFine, start := make([]int32, v.size), make([]int32, v.size+1)
	for node := range int32(v.size) {
		byFine[rank(fine[node])] = node
		start[rank(coarse[node])+1]++
	}
	for i := range v.size {
		start[i+1] += start[i]
	}
	v.order, v.pos, v.writes = make([]int32, v.size), fine, make([][]keyWrite, v.keys.n)
	for _, node := range byFine {
		at := &start[rank(coarse[node])]
		v.order[*at], v.pos[node] = node, *at
		*at++
	}
	for _, t := range v.order {
		if t >= v.txns.n || !v.committed[t] {
			continue
		}
		for c, k := range v.of(t) {
			if c.kind == write && k.version(c.at).final {
				v.writes[c.key] = append(v.writes[c.key], keyWrite{t, c.at})
			}
		}
	}
	return true
}

// scan inspects all reads in batches of 64 readers, and reports whether it came to the end.
func (v *visibility) scan(mustDecide bool) bool {
	v.seenBy, v.slot = make([]uint64, v.size), make([]uint8, v.txns.n)
	var batch []doubtfulRead
	readers := uint8(0)
	for _, t := range v.order {
		before := len(batch)
		if t < v.txns.n {
			batch = v.doubtfulReads(batch, t)
		}
		if len(batch) == before {
			continue
		}
		readers++
		if v.slot[t] = readers; readers < 64 {
			continue
		}
		v.inspectBatch(batch)
		batch, readers = batch[:0], 0
		if v.limits.late() || v.work > v.allowance && (!mustDecide || v.refutes(v.level)) {
			return false
		}
	}
	if len(batch) > 0 {
		v.inspectBatch(batch)
	}
	return true
}

func (v *visibility) doubtfulReads(to []doubtfulRead, t int32) []doubtfulRead {
	for r, k := range v.of(t) {
		version, _, ok := v.observed(t, r, k)
		if !ok || !v.installed(k, version) {
			continue
		}
		writes, next := v.writes[r.key], 0
		if source := v.writer(r.key, version); source != nobody {
			next = sort.Search(len(writes), func(i int) bool { return v.pos[writes[i].txn] > v.pos[source] })
		}
		if next < len(writes) && v.pos[writes[next].txn] < v.pos[t] {
			to = append(to, doubtfulRead{reader: reader{r.key, version, t}, next: next})
		}
	}
	return to
}

func (v *visibility) bit(t int32) uint64 {
	if v.slot[t] == 0 {
		return 0
	}
	return 1 << (v.slot[t] - 1)
}

// inspectBatch finds the visible writes that some reads missed. Their readers are in order.
func (v *visibility) inspectBatch(batch []doubtfulRead) {
	first, last := int32(math.MaxInt32), v.pos[batch[len(batch)-1].txn]
	for _, r := range batch {
		first = min(first, v.pos[v.writes[r.key][r.next].txn])
	}
	for _, node := range slices.Backward(v.order[first : last+1]) {
		var readers uint64
		for _, e := range v.g.out(node) {
			switch to := e.to(); {
			case !v.shows.has(e.label()) || v.pos[to] > last:
			case to >= v.txns.n:
				readers |= v.seenBy[to]
			case v.level.tier == causal:
				readers |= v.bit(to) | v.seenBy[to]
			default:
				readers |= v.bit(to)
			}
		}
		v.seenBy[node] = readers
	}
	v.work += int(last - first)
	slices.SortStableFunc(batch, func(r, s doubtfulRead) int { return cmp.Or(cmp.Compare(r.key, s.key), cmp.Compare(r.next, s.next)) })
	for rest := batch; len(rest) > 0; {
		key := rest[0].key
		v.inspectKey(take(&rest, func(r doubtfulRead) bool { return r.key == key }), last)
	}
	for _, r := range batch {
		v.slot[r.txn] = 0
	}
}

// inspectKey holds reads of one key against its writes up to a position.
func (v *visibility) inspectKey(reads []doubtfulRead, last int32) {
	const perRound = 8 // precedences for one read; the next round finds those that are still needed
	writes := v.writes[reads[0].key]
	var active uint64
	for i, begun := reads[0].next, 0; i < len(writes) && v.pos[writes[i].txn] < last; i++ {
		for ; begun < len(reads) && reads[begun].next <= i; begun++ {
			active |= v.bit(reads[begun].txn)
		}
		v.work++
		missed := v.seenBy[writes[i].txn] & active
		for j := 0; missed != 0 && j < begun; j++ {
			r := &reads[j]
			if missed&v.bit(r.txn) == 0 {
				continue
			}
			if r.version == initial || v.keys.at(r.key).list {
				v.reportMissed(r.reader, writes[i])
				r.found = perRound
			} else {
				v.mustPrecede(writes[i], r.reader)
				r.found++
			}
			if r.found >= perRound {
				active &^= v.bit(r.txn)
			}
		}
	}
}

// mustPrecede notes that a visible write is older than the version that was read.
func (v *visibility) mustPrecede(w keyWrite, r reader) {
	l := link{w.txn, v.writer(r.key, r.version), sawCause}
	if _, known := v.isAdded[l]; !known {
		v.isAdded[l] = len(v.added)
		v.added = append(v.added, arc{l, precedence{r.key, w.version, r.version, [2]int32{r.txn, nobody}, sawCause}})
	}
}
