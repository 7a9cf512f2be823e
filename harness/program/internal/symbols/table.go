package symbols

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"strings"
)

// Table holds the symbols of one program. It is safe for concurrent use.
type Table struct {
	// Types is the memory that holds type descriptors, and Variables that of the global variables.
	Types, Variables Range

	names, units, files, values, records, funcData []byte

	funcs     []uint32 // by function index, the offset of its record; 0 if it has none
	wrapperID byte     // the function ID of generated wrappers
}

// Range is the addresses from Start to End-1.
type Range struct{ Start, End uint64 }

// Contains reports whether an address is in the range.
func (r Range) Contains(address uint64) bool { return r.Start <= address && address < r.End }

// ErrLayout is the error for a program whose runtime has data structures that assay does not know.
var ErrLayout = errors.New("unknown layout of the Go runtime (assay knows Go 1.26 and 1.27: select one with GOTOOLCHAIN, or upgrade assay)")

// header begins the pclntab: its magic number, an instruction size of 1, and a pointer size of 8.
var header = []byte{0xf1, 0xff, 0xff, 0xff, 0, 0, 1, 8}

// Positions of words in runtime.pcHeader and runtime.moduledata.
const (
	headerNames = 4

	moduleNames     = 1 // This and the next five are slices.
	moduleUnits     = 4
	moduleFiles     = 7
	moduleValues    = 10
	moduleRecords   = 13
	moduleFunctions = 16
	moduleText      = 22
	moduleVariables = 24
	moduleEnd       = 34
	moduleTypes     = 37
)

// layouts are the positions in runtime.moduledata that depend on the release: Go 1.26, then Go 1.27.
// The end of the pclntab follows funcData.
var layouts = []struct{ typesEnd, funcData uint64 }{{38, 40}, {39, 43}}

// Offsets in runtime._func and runtime.inlinedCall.
const (
	funcName       = 4
	funcFrameSizes = 16
	funcFiles      = 20
	funcLines      = 24
	funcTables     = 28
	funcUnit       = 32
	funcStartLine  = 36
	funcID         = 40
	funcFlags      = 41
	funcDataCount  = 43
	funcSize       = 44

	inlinedID     = 0
	inlinedName   = 4
	inlinedParent = 8
	inlinedSize   = 16
)

// Constants of internal/abi.
const (
	flagTopFrame     = 1
	tableInlineIndex = 2
	dataInlineTree   = 3
)

// Read finds the symbols in a program's initial memory. The table refers to memory.
func Read(memory []byte) (*Table, error) {
	for from := 0; ; {
		i := bytes.Index(memory[from:], header)
		if i < 0 {
			return nil, fmt.Errorf("%w: no symbol table", ErrLayout)
		}
		from += i + 1
		// The same bytes may occur in an embedded file, but no module descriptor points to those.
		at := uint64(from - 1)
		pointers := binary.LittleEndian.AppendUint64(nil, at)
		pointers = binary.LittleEndian.AppendUint64(pointers, at+word(memory, at+8*headerNames))
		if module := bytes.Index(memory, pointers); module >= 0 {
			return readModule(memory, uint64(module))
		}
	}
}

// readModule reads the tables to which the runtime.moduledata at an address points.
func readModule(memory []byte, module uint64) (*Table, error) {
	field := func(i uint64) uint64 { return word(memory, module+8*i) }
	slice := func(i, size uint64) []byte { return part(memory, field(i), field(i+1)*size) }
	t := &Table{
		Variables: Range{field(moduleVariables), field(moduleEnd)},
		names:     slice(moduleNames, 1), units: slice(moduleUnits, 4), files: slice(moduleFiles, 1),
		values: slice(moduleValues, 1), records: slice(moduleRecords, 1),
	}
	for _, l := range layouts {
		start, end := field(l.funcData), field(l.funcData+1)
		if types := (Range{field(moduleTypes), field(l.typesEnd)}); start > field(moduleRecords) && end > start && types.End > types.Start {
			t.Types, t.funcData = types, part(memory, start, end-start)
		}
	}
	if t.funcData == nil {
		return nil, fmt.Errorf("%w: no table of inlined calls", ErrLayout)
	}
	// Each entry is a function's PC and the offset of its record. The last one only marks the end.
	entries := slice(moduleFunctions, 8)
	for rest := record(entries); len(rest) >= 16; rest = rest[8:] {
		i := PC(field(moduleText) + uint64(rest.field(0))<<16).Function()
		if i < len(t.funcs) || i > len(entries) || part(t.records, uint64(rest.field(4)), funcSize) == nil {
			return nil, fmt.Errorf("%w: invalid function table", ErrLayout)
		}
		t.funcs = append(append(t.funcs, make([]uint32, i-len(t.funcs))...), rest.field(4))
		t.wrapperID = max(t.wrapperID, t.function(i).id()) // It is the greatest ID.
	}
	main, ok := t.Lookup("runtime.main")
	if frame, _ := t.Declaration(main); !ok || !strings.HasSuffix(frame.File, "runtime/proc.go") {
		return nil, fmt.Errorf("%w: runtime.main is not in runtime/proc.go", ErrLayout)
	}
	return t, nil
}

// part returns n bytes at an offset, or nil if b does not contain them.
func part(b []byte, at, n uint64) []byte {
	if at > uint64(len(b)) || n > uint64(len(b))-at {
		return nil
	}
	return b[at : at+n]
}

// word returns the 64 bits at an offset, or 0 if b does not contain them.
func word(b []byte, at uint64) uint64 {
	if b = part(b, at, 8); b == nil {
		return 0
	}
	return binary.LittleEndian.Uint64(b)
}

// record is a structure of the runtime, and the bytes after it.
type record []byte

// field returns the 32 bits at an offset, or 0 if r does not contain them.
func (r record) field(at uint64) uint32 {
	b := part(r, at, 4)
	if b == nil {
		return 0
	}
	return binary.LittleEndian.Uint32(b)
}

// id returns the function ID in a runtime._func, or 0 for nil.
func (r record) id() byte { return byte(r.field(funcID)) }

// function returns the runtime._func of a function, or nil.
func (t *Table) function(i int) record {
	if i < 0 || i >= len(t.funcs) || t.funcs[i] == 0 {
		return nil
	}
	return t.records[t.funcs[i]:]
}

// text returns the zero-terminated string at an offset.
func text(b []byte, at uint32) string {
	s, _, _ := bytes.Cut(b[min(uint64(at), uint64(len(b))):], []byte{0})
	return string(s)
}

// name returns a function's name, with type arguments abbreviated as in a traceback.
func (t *Table) name(at uint32) string {
	name := text(t.names, at)
	if i, j := strings.IndexByte(name, '['), strings.LastIndexByte(name, ']'); i >= 0 && j > i {
		return name[:i] + "[...]" + name[j+1:]
	}
	return name
}

func (t *Table) file(f record, resume int) string {
	if i, ok := t.value(f.field(funcFiles), resume); ok && i >= 0 {
		if name := text(t.files, record(t.units).field(4*(uint64(f.field(funcUnit))+uint64(i)))); name != "" {
			return name
		}
	}
	return "?"
}

// value looks up a resume point in a table.
func (t *Table) value(table uint32, resume int) (value int, ok bool) {
	var end uint64
	for value, points := range t.runs(table) {
		end += points
		if uint64(resume) < end {
			return value, true
		}
	}
	return 0, false
}

// runs yields each value of a table, with the number of consecutive resume points that have it. A table is a list of
// pairs: the change of the value, which starts at -1, and that number.
func (t *Table) runs(table uint32) iter.Seq2[int, uint64] {
	return func(yield func(int, uint64) bool) {
		if table == 0 || uint64(table) >= uint64(len(t.values)) {
			return
		}

		value := -1
		for b, first := t.values[table:], true; ; first = false {
			change, n := binary.Varint(b)
			if n <= 0 || (change == 0 && !first) {
				return
			}

			value += int(change)
			points, m := binary.Uvarint(b[n:])
			if m <= 0 || !yield(value, points) {
				return
			}
			b = b[n+m:]
		}
	}
}

// inlined returns the runtime.inlinedCall that contains a resume point, or nil.
func (t *Table) inlined(f record, resume int) record {
	tables := uint64(f.field(funcTables))
	if tables <= tableInlineIndex || f[funcDataCount] <= dataInlineTree {
		return nil
	}
	i, ok := t.value(f.field(funcSize+4*tableInlineIndex), resume)
	if !ok || i < 0 {
		return nil
	}
	tree := f.field(funcSize + 4*(tables+dataInlineTree))
	return part(t.funcData, uint64(tree)+uint64(i)*inlinedSize, inlinedSize)
}
