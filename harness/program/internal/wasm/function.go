package wasm

import (
	"encoding/binary"
	"fmt"
)

// function is the body of a function.
type function struct {
	locals []byte // the type of each local variable, without the parameters
	code   []instr
}

// newLocal adds a variable to a function whose only parameter is pc, and returns its index.
func (f *function) newLocal(kind byte) int64 {
	f.locals = append(f.locals, kind)
	return int64(len(f.locals))
}

// instr is an instruction with its immediate argument, if it has one: a constant, an index, a
// label, or the offset of a load or a store. Hints of alignment are dropped.
//
// A br_table has the number of its labels, the default among them, and is followed by one
// opLabel for each.
type instr struct {
	op  uint16
	arg int64
}

// The opcodes that are written here or have arguments.
const (
	opUnreachable  = 0x00
	opNop          = 0x01
	opBlock        = 0x02
	opLoop         = 0x03
	opIf           = 0x04
	opElse         = 0x05
	opEnd          = 0x0b
	opBr           = 0x0c
	opBrIf         = 0x0d
	opBrTable      = 0x0e
	opReturn       = 0x0f
	opCall         = 0x10
	opCallIndirect = 0x11
	opDrop         = 0x1a
	opSelect       = 0x1b
	opLocalGet     = 0x20
	opLocalSet     = 0x21
	opLocalTee     = 0x22
	opGlobalGet    = 0x23
	opGlobalSet    = 0x24
	opFirstLoad    = 0x28
	opI32Load      = 0x28
	opI64Load      = 0x29
	opI32Load8     = 0x2d
	opFirstStore   = 0x36
	opI64Store     = 0x37
	opLastStore    = 0x3e
	opMemorySize   = 0x3f
	opMemoryGrow   = 0x40
	opI32Const     = 0x41
	opI64Const     = 0x42
	opF32Const     = 0x43
	opF64Const     = 0x44
	opI32Eqz       = 0x45
	opI32Eq        = 0x46
	opI32Ne        = 0x47
	opI32LtU       = 0x49
	opI64Eqz       = 0x50
	opI64Eq        = 0x51
	opI64Ne        = 0x52
	opI64LtS       = 0x53
	opF32Eq        = 0x5b
	opI32Clz       = 0x67
	opI32Add       = 0x6a
	opI32Sub       = 0x6b
	opI32Mul       = 0x6c
	opI64Clz       = 0x79
	opI64Add       = 0x7c
	opI64Sub       = 0x7d
	opF32Abs       = 0x8b
	opWrap         = 0xa7 // i32.wrap_i64
	opExtend       = 0xad // i64.extend_i32_u
	opLastPlain    = 0xc4

	// Opcodes of two bytes.
	prefix         = 0xfc
	opFirstConvert = prefix << 8
	opLastConvert  = prefix<<8 | 7
	opMemoryCopy   = prefix<<8 | 10
	opMemoryFill   = prefix<<8 | 11

	opLabel = 0xffff // see instr
)

// Types of values and of blocks.
const (
	typeI32 = 0x7f
	typeI64 = 0x7e
	noType  = 0x40
)

var (
	beginBlock = instr{opBlock, noType}
	beginLoop  = instr{opLoop, noType}
	beginIf    = instr{opIf, noType}
	end        = instr{op: opEnd}
	trap       = instr{op: opUnreachable}
)

// nesting is by how much the instruction changes the number of open blocks.
func (in instr) nesting() int64 {
	switch in.op {
	case opBlock, opLoop, opIf:
		return 1
	case opEnd:
		return -1
	}
	return 0
}

// accesses reports whether the instruction is a load or a store.
func (in instr) accesses() bool { return in.op >= opFirstLoad && in.op <= opLastStore }

// effect returns how many values the instruction takes from the stack and puts there. It knows
// variables, constants, loads, stores, conversions and the arithmetic of integers.
func (in instr) effect() (pops, pushes int, known bool) {
	within := func(first, after uint16) bool { return in.op >= first && in.op < after }
	switch op := in.op; {
	case op == opLocalGet, op == opGlobalGet, within(opI32Const, opI32Eqz):
		return 0, 1, true
	case op == opLocalTee, op == opI32Eqz, op == opI64Eqz, within(opFirstLoad, opFirstStore),
		within(opI32Clz, opI32Add), within(opI64Clz, opI64Add), within(opWrap, opLastPlain+1):
		return 1, 1, true
	case within(opI32Eq, opF32Abs):
		return 2, 1, true
	case op == opSelect:
		return 3, 1, true
	case in.accesses():
		return 2, 0, true
	}
	return 0, 0, false
}

// indexed reports whether the argument is one number without a sign.
func (in instr) indexed() bool {
	switch in.op {
	case opBlock, opLoop, opIf, opBr, opBrIf, opCall, opMemorySize, opMemoryGrow, opMemoryFill:
		return true
	}
	return in.op >= opLocalGet && in.op <= opGlobalSet
}

// readFunction decodes all that is left in r. Instructions that Go's compiler does not use
// are an error.
func readFunction(r *reader) function {
	f := function{code: make([]instr, 0, len(r.b)/2)}
	for range r.uint() {
		n, kind := r.uint(), r.take(1)[0]
		for range n {
			f.locals = append(f.locals, kind)
		}
	}
	for len(r.b) > 0 {
		in := instr{op: uint16(r.take(1)[0])}
		if in.op == prefix {
			in.op = prefix<<8 | uint16(r.uint())
		}
		switch op := in.op; {
		case in.indexed():
			in.arg = int64(r.uint())
		case op == opI32Const, op == opI64Const:
			in.arg = r.int()
		case in.accesses():
			r.uint()
			in.arg = int64(r.uint())
		case op == opCallIndirect, op == opMemoryCopy:
			in.arg = int64(r.uint())
			r.uint() // there is one table, and one memory
		case op == opF32Const:
			in.arg = int64(binary.LittleEndian.Uint32(r.take(4)))
		case op == opF64Const:
			in.arg = int64(binary.LittleEndian.Uint64(r.take(8)))
		case op == opBrTable:
			in.arg = int64(r.uint()) + 1
			f.code = append(f.code, in)
			for range in.arg {
				f.code = append(f.code, instr{opLabel, int64(r.uint())})
			}
			continue
		case op == opNop:
			continue
		case op > opLastPlain && (op < opFirstConvert || op > opLastConvert):
			r.fail(fmt.Errorf("unsupported WebAssembly instruction %#x", op))
		}
		f.code = append(f.code, in)
	}
	return f
}

// appendTo encodes the function.
func (f function) appendTo(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(len(f.locals)))
	for _, kind := range f.locals {
		b = append(b, 1, kind)
	}
	for _, in := range f.code {
		arg := uint64(in.arg)
		if in.op == opLabel {
			b = binary.AppendUvarint(b, arg)
			continue
		}
		if in.op > 0xff {
			b = append(b, byte(in.op>>8))
		}
		b = append(b, byte(in.op))
		switch op := in.op; {
		case in.indexed():
			b = binary.AppendUvarint(b, arg)
		case op == opI32Const, op == opI64Const:
			b = appendInt(b, in.arg)
		case in.accesses():
			b = binary.AppendUvarint(append(b, 0), arg)
		case op == opCallIndirect, op == opMemoryCopy:
			b = append(binary.AppendUvarint(b, arg), 0)
		case op == opF32Const:
			b = binary.LittleEndian.AppendUint32(b, uint32(arg))
		case op == opF64Const:
			b = binary.LittleEndian.AppendUint64(b, arg)
		case op == opBrTable:
			b = binary.AppendUvarint(b, arg-1)
		}
	}
	return b
}
