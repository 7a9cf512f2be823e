package wasm

import "slices"

// structure makes a function of parts, in which each jump is a direct branch.
//
// The strongly connected components of the parts are laid out in topological order, each behind
// the end of a block, so that a jump forward leaves a block. A component with a cycle becomes a
// loop, and is laid out in the same way without the jumps to its header (a weak topological
// order: Bourdoncle 1993). WebAssembly has no way into the middle of a loop, which a goroutine
// needs when it goes on after a call. So such a loop begins, as the function does, with a search
// for pc among its entries. A pc of 0 skips the search.
func structure(parts []part) []instr {
	l := layout{parts: parts, marks: make([]mark, len(parts)), labels: make([]label, len(parts)), from: make([][]int, len(parts))}
	var all, entries []int
	for i, p := range parts {
		all = append(all, i)
		if p.entry {
			entries = append(entries, i)
		}
		for _, to := range p.next {
			l.from[to] = append(l.from[to], i)
		}
	}
	l.emit(beginBlock)
	inner := l.components(all, entries)
	l.open(inner)
	l.resume(entries)
	l.jump(opBr, 0)
	l.close(inner)
	l.emit(end, instr{opI32Const, 1}, end)
	return l.out
}

// layout is a function while it is written.
type layout struct {
	parts  []part
	from   [][]int // by part, those that jump to it
	marks  []mark  // by part
	labels []label // by part, the way to it from where the code has got to
	out    []instr
	depth  int64 // of open blocks
}

// component is one part, or the parts of a loop.
type component struct {
	parts   []int // the header first
	loop    bool
	entries []int // of a loop, ascending, the header among them
}

// label is an open block or loop that leads to the beginning of a component.
type label struct {
	depth int64
	to    *component
}

// unwindDepth is that of the block behind which the function returns 1.
const unwindDepth = 1

func (l *layout) emit(code ...instr) {
	for _, in := range code {
		l.depth += in.nesting()
		l.out = append(l.out, in)
	}
}

// open begins a block for each component.
func (l *layout) open(all []*component) {
	for _, c := range slices.Backward(all) {
		l.emit(beginBlock)
		for _, p := range c.parts {
			l.labels[p] = label{l.depth, c}
		}
	}
}

// close ends these blocks, each followed by its component.
func (l *layout) close(all []*component) {
	for _, c := range all {
		l.emit(end)
		if c.loop {
			l.loop(c)
		} else {
			l.part(c.parts[0])
		}
	}
}

func (l *layout) loop(c *component) {
	header := c.parts[0]
	l.emit(beginLoop)
	again := label{l.depth, c}
	inner := l.components(c.parts[1:], l.parts[header].next)
	l.open(inner)
	if len(c.entries) > 1 {
		l.emit(beginBlock)
		l.labels[header].depth = l.depth
		l.resume(c.entries)
		l.emit(end)
	}
	l.labels[header] = again
	l.part(header)
	l.close(inner)
	l.emit(end)
}

func (l *layout) part(i int) {
	for _, in := range l.parts[i].code {
		switch in.op {
		case opJump:
			l.jump(opBr, int(in.arg))
		case opJumpIf, opEscapeIf:
			l.jump(opBrIf, int(in.arg))
		case opUnwindIf:
			l.emit(instr{opBrIf, l.depth - unwindDepth})
		default:
			l.emit(in)
		}
	}
}

func (l *layout) jump(op uint16, to int) {
	if c := l.labels[to].to; len(c.entries) > 1 {
		at := l.parts[to].pc
		if to == c.parts[0] {
			at = 0
		}
		l.emit(instr{opI32Const, at}, instr{opLocalSet, pc})
	}
	l.branch(op, to)
}

func (l *layout) branch(op uint16, to int) { l.emit(instr{op, l.depth - l.labels[to].depth}) }

// resume branches to the entry that pc is of, unless it is 0.
func (l *layout) resume(entries []int) {
	entries = slices.CompactFunc(slices.Clone(entries), func(a, b int) bool { return l.labels[a] == l.labels[b] })
	l.emit(instr{opLocalGet, pc}, beginIf)
	l.search(entries)
	l.emit(end)
}

func (l *layout) search(entries []int) {
	for len(entries) > 1 {
		half := len(entries) / 2
		l.emit(instr{opLocalGet, pc}, instr{opI32Const, l.parts[entries[half]].pc}, instr{op: opI32LtU}, beginIf)
		l.search(entries[:half])
		l.emit(end)
		entries = entries[half:]
	}
	l.branch(opBr, entries[0])
}

// mark is how far the search for components is with a part.
type mark struct {
	unseen bool
	place  int // on the stack, from 1; 0: it is not there
}

// components returns the strongly connected components among some parts, as far as they are
// reached from roots, in topological order (Tarjan 1972).
func (l *layout) components(among, roots []int) []*component {
	for _, p := range among {
		l.marks[p].unseen = true
	}
	var found []*component
	var stack []int
	var visit func(p int) (lowest int)
	visit = func(p int) int {
		stack = append(stack, p)
		place := len(stack)
		l.marks[p] = mark{place: place}
		lowest := place
		for _, to := range l.parts[p].next {
			if m := l.marks[to]; m.unseen {
				lowest = min(lowest, visit(to))
			} else if m.place > 0 {
				lowest = min(lowest, m.place)
			}
		}
		if lowest == place {
			found = append(found, l.component(stack[place-1:]))
			stack = stack[:place-1]
		}
		return lowest
	}
	for _, p := range roots {
		if l.marks[p].unseen {
			visit(p)
		}
	}
	slices.Reverse(found)
	return found
}

// component makes one of the parts at the top of the stack, and marks them as done.
func (l *layout) component(parts []int) *component {
	header := parts[0]
	c := &component{parts: slices.Clone(parts), loop: len(parts) > 1 || slices.Contains(l.parts[header].next, header)}
	outside := func(p int) bool { return l.marks[p].place < l.marks[header].place }
	for _, p := range parts {
		if c.loop && (p == header || l.parts[p].entry || slices.ContainsFunc(l.from[p], outside)) {
			c.entries = append(c.entries, p)
		}
	}
	slices.Sort(c.entries)
	for _, p := range parts {
		l.marks[p] = mark{}
	}
	return c
}
