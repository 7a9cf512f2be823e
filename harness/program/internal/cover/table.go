// Package cover selects the code of a program that is counted, and maps the counters to its source.
//
// The unit is a basic block of the compiled code. A block has one counter, and one [Block] for each
// function that has code in it. Calls of inlined functions are counted too, because the compiler marks
// the place at which each begins. It drops the mark if the call has no instruction of its own, as when a
// getter becomes part of the caller's expression.
//
// Lines are approximate: Go's line table for WebAssembly has one line for each stretch of code between
// calls, nil checks, branches and changes of the function.
package cover

import (
	"os"
	"unique"

	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/harness/program/internal/symbols"
	"github.com/assay-chaos/assay/harness/program/internal/wasm"
)

// Block is the code of one function within one basic block.
type Block = instrument.Block

// Table describes the counters of a program. It is safe for concurrent use.
type Table struct {
	Blocks []Block

	origins  []origin // by block
	counters int
	symbols  *symbols.Table
}

// origin is the place of a block in the compiled program.
type origin struct {
	counter int
	site    symbols.PC // of the call, if the block is the entry of an inlined function
}

// AdaptFile is like [wasm.AdaptFile], for the variant of a program that has counters.
func AdaptFile(file, cacheDir string) (module []byte, t *Table, err error) {
	if module, err = os.ReadFile(file); err != nil {
		return nil, nil, err
	}
	image, err := wasm.ReadImage(module)
	if err != nil {
		return nil, nil, err
	}
	t = &Table{}
	if t.symbols, err = symbols.Read(image.Memory); err != nil {
		return nil, nil, err
	}
	p := newProgram(t.symbols)
	if module, err = wasm.AdaptCountedFile(file, cacheDir, rules, p.selector()); err != nil {
		return nil, nil, err
	}
	counters, err := wasm.Counters(module)
	if err != nil {
		return nil, nil, err
	}
	var f *function
	for i, c := range counters {
		if i == 0 || c.Function != counters[i-1].Function {
			f = p.function(c.Function)
		}
		t.add(f, c)
	}
	return module, t, nil
}

// add appends the blocks of the next counter.
func (t *Table) add(f *function, c wasm.Counter) {
	blocks := map[int]int{} // by body
	include := func(body, line int, entry bool, site symbols.PC) {
		if i, ok := blocks[body]; ok && !entry {
			b := &t.Blocks[i]
			if b.EndLine = max(b.EndLine, line); !b.Entry {
				b.Line = min(b.Line, line)
			}
			return
		}
		of := f.Bodies[body]
		blocks[body] = len(t.Blocks)
		t.Blocks = append(t.Blocks, Block{Function: shared(of.Function), Package: shared(of.Package()), File: shared(of.File), Line: line, EndLine: line, Entry: entry})
		t.origins = append(t.origins, origin{t.counters, site})
	}
	if c.From == 0 && f.counted[0] {
		include(0, f.Bodies[0].Line, true, 0)
	}
	for resume, p := range f.positions(c.From, c.To) {
		if f.counted[p.Body] && p.Line > 0 {
			include(p.Body, p.Line, false, 0)
		}
		if body, ok := f.begins[resume]; ok {
			include(body, f.Bodies[body].Line, true, symbols.At(c.Function, resume))
		}
	}
	t.counters++
}

// shared returns a copy of s that equal strings mostly share.
func shared(s string) string { return unique.Make(s).Value() }

// Counters returns the number of counters.
func (t *Table) Counters() int { return t.counters }

// AreaSize returns the size of the program's [wasm.Area]. It is 0 for a nil Table.
func (t *Table) AreaSize() int {
	if t == nil {
		return 0
	}
	return wasm.AreaSize(t.counters)
}

// AppendCounts appends the count of each block, given the value of each counter.
func (t *Table) AppendCounts(counts, counters []uint64) []uint64 {
	for _, o := range t.origins {
		counts = append(counts, counters[o.counter])
	}
	return counts
}
