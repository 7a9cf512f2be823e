package wasm

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"slices"
)

// Fuel is the name of an exported global of 64 bits. Each pass of a loop takes one from it,
// and the program traps when none is left. The host fills it up.
const Fuel = "assay.fuel"

// Sections of a WebAssembly module. Those that are not here stay as they are.
const (
	customSection   = 0
	importSection   = 2
	functionSection = 3
	memorySection   = 5
	globalSection   = 6
	exportSection   = 7
	codeSection     = 10
	dataSection     = 11
)

var wasmHeader = []byte("\x00asm\x01\x00\x00\x00")

// Adapt rewrites a module that Go's linker has made. The error says what in it is not understood.
func Adapt(module []byte) ([]byte, error) { return adapt(module, nil) }

// AdaptCounted is like [Adapt], and adds the counters that a selector asks for. See [Counters] and [Area].
func AdaptCounted(module []byte, selector Selector) ([]byte, error) {
	return adapt(module, &counting{selector: selector})
}

func adapt(module []byte, c *counting) ([]byte, error) {
	in := &reader{b: module}
	if !bytes.Equal(in.take(len(wasmHeader)), wasmHeader) {
		return nil, errors.New("not a version 1 WebAssembly module")
	}
	out := append(make([]byte, 0, len(module)*5/4), wasmHeader...)
	fuel := uint64(0) // the number of the counter among the globals
	for len(in.b) > 0 && in.err == nil {
		id := in.take(1)[0]
		section := &reader{b: in.take(int(in.uint()))}
		start := len(out) + 1
		out = append(append(out, id), noLength...)
		switch id {
		case memorySection: // of one memory without a maximum
			out = append(out, section.take(2)...)
			out = binary.AppendUvarint(out, section.uint()+1) // see hideLastPage
		case globalSection:
			fuel = section.uint()
			out = append(binary.AppendUvarint(out, fuel+1), section.b...)
			out = append(out, typeI64, 1, opI64Const, 0, opEnd) // 1: it may change
		case exportSection:
			out = append(binary.AppendUvarint(out, section.uint()+1), section.b...)
			out = append(binary.AppendUvarint(out, uint64(len(Fuel))), Fuel...)
			out = binary.AppendUvarint(append(out, 3), fuel) // 3: a global
		case codeSection:
			out = rewriteCode(out, section, fuel, c)
		case dataSection:
			out = joinData(out, section)
		default:
			out = append(out, section.b...)
		}
		if section.err != nil {
			return nil, section.err
		}
		out = c.extend(id, out, start+len(noLength))
		putLength(out[start:], len(out)-start-len(noLength))
	}
	if in.err != nil {
		return nil, in.err
	}
	return c.finish(out), nil
}

// noLength is the place of a length that is known later. It is as long as any.
var noLength = make([]byte, 5)

func putLength(b []byte, n int) {
	for i := range 4 {
		b[i] = byte(n>>(7*i)) | 0x80
	}
	b[4] = byte(n >> 28)
}

// zeros are what is written between two pieces of data so as to join them.
var zeros [4096]byte

// piece is data and their place in memory.
type piece struct {
	at   int64
	data []byte
}

// readData returns the pieces of the section of data, by their place. The linker has another order.
func readData(section *reader) (all []piece) {
	for range section.uint() {
		if kind, op := section.uint(), section.take(1)[0]; kind != 0 || op != opI32Const {
			section.fail(errors.New("the WebAssembly module has a data segment without a constant offset"))
			return nil
		}
		at := section.int()
		section.take(1) // the end of the expression
		all = append(all, piece{at, section.take(int(section.uint()))})
	}
	slices.SortFunc(all, func(a, b piece) int { return cmp.Compare(a.at, b.at) })
	return all
}

// joinData appends the section of data to out, in few pieces.
func joinData(out []byte, section *reader) []byte {
	count, pieces := len(out), 0
	out = append(out, noLength...)
	start, end := 0, int64(0) // of the latest piece: in out, and in memory
	for _, p := range readData(section) {
		at, data := p.at, p.data
		if gap := at - end; pieces > 0 && gap >= 0 && gap <= int64(len(zeros)) {
			out = append(out, zeros[:gap]...)
		} else {
			pieces++
			out = appendInt(append(out, 0, opI32Const), at)
			out = append(append(out, opEnd), noLength...)
			start = len(out)
		}
		out = append(out, data...)
		putLength(out[start-len(noLength):], len(out)-start)
		end = at + int64(len(data))
	}
	putLength(out[count:], pieces)
	return out
}

// rewriteCode appends the section of code to out, with each function rewritten.
func rewriteCode(out []byte, section *reader, fuel uint64, c *counting) []byte {
	n := section.uint()
	out = binary.AppendUvarint(out, n)
	for i := range n {
		body := &reader{b: section.take(int(section.uint()))}
		f := readFunction(body)
		if body.err != nil {
			section.fail(body.err)
			return nil
		}
		f.optimize(func(parts []part) { c.mark(int(i), parts) })
		f.code = burnFuel(hideLastPage(f.code), int64(fuel))
		c.expand(&f)
		start := len(out)
		out = f.appendTo(append(out, noLength...))
		putLength(out[start:], len(out)-start-len(noLength))
	}
	return out
}

// optimize rewrites a function of the usual shape, and leaves any other as it is. It calls mark
// with the parts as Go has made them.
func (f *function) optimize(mark func([]part)) {
	parts := split(f.code)
	if parts == nil {
		return
	}
	mark(parts)
	join(parts)
	parts = outline(f, parts)
	for i := range parts {
		parts[i].code = simplify(parts[i].code)
	}
	shareBases(f, parts)
	f.code = structure(parts)
}

// burnFuel returns code in which each pass of a loop takes one from a global.
func burnFuel(code []instr, fuel int64) []instr {
	out := make([]instr, 0, len(code))
	for _, in := range code {
		if out = append(out, in); in.op == opLoop {
			out = append(out,
				instr{opGlobalGet, fuel}, instr{opI64Const, 1}, instr{op: opI64Sub}, instr{opGlobalSet, fuel},
				instr{opGlobalGet, fuel}, instr{op: opI64Eqz}, beginIf, trap, end)
		}
	}
	return out
}
