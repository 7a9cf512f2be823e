package wasm

import (
	"encoding/binary"
	"slices"
)

// Span is code without labels, between two resume points of a function.
type Span struct {
	From, To int   // its values of pc are From to To-1
	Callees  []int // the functions that it calls directly
	Empty    bool  // it only jumps
	// Continues means that the previous span is the only way here, and leads nowhere else.
	Continues bool
}

// Counter counts how often the code from From to To-1 of a function is entered.
type Counter struct {
	Function int
	From, To int
	// Watchable means that the counter supports [Area.Watch].
	Watchable bool
}

// A Selector returns the counters of one function, in ascending order. Each must begin where a span
// does. Functions are numbered as in the code section: without the imports.
type Selector func(function int, spans []Span) []Counter

// counting is the state of a rewrite that adds counters. A nil counting adds none.
type counting struct {
	selector Selector
	counters []Counter

	imports, functions int64 // how many the module has
	base, pages        int64 // the globals that hold the address and the size of the [Area]
	memoryPages        int   // the initial size of the memory without the Area
	memoryAt, pagesAt  int   // where the output has the two sizes that depend on the counters
}

// opCount stands for incrementing the counter with the argument's number, until expand replaces it.
const opCount = 0xff80

// extend rewrites a section that needs more entries for counting. It gets and returns the content.
func (c *counting) extend(id byte, out []byte, start int) []byte {
	if c == nil {
		return out
	}
	section := &reader{b: out[start:]}
	recount := func(more uint64) int64 {
		n := section.uint()
		out = append(binary.AppendUvarint(out[:start:start], n+more), section.b...)
		return int64(n)
	}
	switch id {
	case importSection: // Go imports only functions
		c.imports = int64(section.uint())
	case functionSection:
		c.functions = recount(1)
		out = append(out, 0) // noteFunction has the type of a Go function
	case memorySection:
		section.take(2)
		c.memoryPages, c.memoryAt = int(section.uint()), start+2
		out = append(out[:c.memoryAt], noLength...)
	case globalSection:
		c.base = recount(2)
		c.pages = c.base + 1
		out = append(appendInt(append(out, typeI32, 1, opI32Const), int64(c.memoryPages)*pageSize), opEnd, typeI32, 0, opI32Const)
		c.pagesAt = len(out)
		out = append(append(out, noLength...), opEnd)
	case codeSection:
		recount(1)
		body := c.noteFunction().appendTo(nil)
		out = append(binary.AppendUvarint(out, uint64(len(body))), body...)
	}
	return out
}

// finish completes a module once all counters are known.
func (c *counting) finish(module []byte) []byte {
	if c == nil {
		return module
	}
	pages := AreaSize(len(c.counters)) / pageSize
	putLength(module[c.memoryAt:], c.memoryPages+pages)
	putLength(module[c.pagesAt:], pages)
	return appendCounters(module, c.counters)
}

// mark puts an opCount into each part that the selector wants counted.
func (c *counting) mark(function int, parts []part) {
	if c == nil {
		return
	}
	spans, i := c.spans(parts), 0
	for _, counter := range c.selector(function, spans) {
		for spans[i].From != counter.From {
			i++
		}
		at := 0
		if i == 0 {
			at = stackCheck(parts[0].code)
		}
		parts[i].code = slices.Insert(parts[i].code, at, instr{opCount, int64(len(c.counters))})
		c.counters = append(c.counters, counter)
	}
}

// spans describes all parts but the last, which follows the function's code and is empty.
func (c *counting) spans(parts []part) []Span {
	ways := waysTo(parts)
	spans := make([]Span, len(parts)-1)
	for i := range spans {
		p, s := &parts[i], &spans[i]
		*s = Span{From: int(p.pc), To: int(parts[i+1].pc), Empty: len(p.code) == 1}
		s.Continues = i > 0 && ways[i] == 1 && slices.Equal(parts[i-1].next, []int{i})
		for _, in := range p.code {
			if in.op == opCall && in.arg >= c.imports {
				s.Callees = append(s.Callees, int(in.arg-c.imports))
			}
		}
	}
	return spans
}

// stackCheck returns the length of the check with which most functions begin, or 0. If the stack
// must grow or the goroutine is preempted, the function is entered again, so the call is counted
// after the check.
func stackCheck(code []instr) int {
	const globalG, stackGuard = 2, 16
	if !hasPrefix(code, instr{opLocalGet, sp}, instr{opGlobalGet, globalG}, instr{op: opWrap}, instr{opI32Load, stackGuard}) {
		return 0
	}
	return slices.Index(code, end) + 1
}

// expand replaces each opCount, and makes the function ignore and preserve the [Area].
func (c *counting) expand(f *function) {
	if c == nil {
		return
	}
	base, pages := instr{opGlobalGet, c.base}, instr{opGlobalGet, c.pages}
	out, count := make([]instr, 0, len(f.code)), int64(0)
	for _, in := range f.code {
		switch in.op {
		default:
			out = append(out, in)
		case opMemorySize:
			out = append(out, in, pages, instr{op: opI32Sub})
		case opMemoryGrow: // a failure stays negative
			out = append(append(out, in, pages, instr{op: opI32Sub}), c.moveArea()...)
		case opCount:
			at := countersAt + counterSize*in.arg
			out = append(out, base, base, instr{opI64Load, at}, instr{opI64Const, 1}, instr{op: opI64Add})
			if !c.counters[in.arg].Watchable {
				out = append(out, instr{opI64Store, at})
				continue
			}
			if count == 0 {
				count = f.newLocal(typeI64)
			}
			out = append(out, instr{opLocalTee, count}, instr{opI64Store, at},
				instr{opLocalGet, count}, instr{opI64Const, 0}, instr{op: opI64LtS}, beginIf,
				instr{opI32Const, in.arg}, instr{opCall, c.imports + c.functions}, instr{op: opDrop}, end)
		}
	}
	f.code = out
}

// moveArea returns code that moves the Area to the end of a memory that has grown, and clears what
// it leaves behind.
func (c *counting) moveArea() []instr {
	bytes := []instr{{opI32Const, pageSize}, {op: opI32Mul}}
	from := []instr{{opGlobalGet, c.base}}
	size := slices.Concat([]instr{{opGlobalGet, c.pages}}, bytes)
	to := slices.Concat([]instr{{op: opMemorySize}, {opGlobalGet, c.pages}, {op: opI32Sub}}, bytes)
	distance := slices.Concat(to, from, []instr{{op: opI32Sub}})
	least := slices.Concat(distance, size, distance, size, []instr{{op: opI32LtU}, {op: opSelect}})
	return slices.Concat(
		to, from, size, []instr{{op: opMemoryCopy}},
		from, []instr{{opI32Const, 0}}, least, []instr{{op: opMemoryFill}},
		to, []instr{{opGlobalSet, c.base}})
}

// noteFunction returns the function that appends a [Note] to the Area. Its parameter is the counter.
func (c *counting) noteFunction() function {
	const counter, n, address = 0, 1, 2
	base := instr{opGlobalGet, c.base}
	return function{locals: []byte{typeI64, typeI32}, code: []instr{
		base, base, {op: opI64Load}, {opLocalTee, n}, {opI64Const, 1}, {op: opI64Add}, {op: opI64Store},
		{opLocalGet, n}, {opI64Const, maxNotes}, {op: opI64LtS}, beginIf,
		{opLocalGet, n}, {op: opWrap}, {opI32Const, noteSize}, {op: opI32Mul}, base, {op: opI32Add}, {opLocalTee, address},
		{opLocalGet, counter}, {op: opExtend}, {opI64Store, notesAt},
		{opLocalGet, address}, {opGlobalGet, globalSP}, {op: opI64Load}, {opI64Store, notesAt + 8},
		end, {opI32Const, 0}, end,
	}}
}
