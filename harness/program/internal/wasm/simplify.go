package wasm

// simplify returns code without the detours that Go takes, since all its variables have 64 bits and
// conditions have 32. wazero would compile each step of them.
func simplify(code []instr) []instr {
	out := code[:0]
	for _, in := range code {
		out = appendSimplified(out, in)
	}
	return out
}

func appendSimplified(out []instr, in instr) []instr {
	if len(out) == 0 {
		return append(out, in)
	}
	last, rest := out[len(out)-1], out[:len(out)-1]
	not := instr{op: opI32Eqz}
	switch {
	case last.op == opExtend && in.op == opWrap:
		return rest
	case last.op == opExtend && in.op == opI64Eqz:
		return appendSimplified(rest, not)
	case last.op == opI64Const && in.op == opWrap:
		return append(rest, instr{opI32Const, int64(int32(last.arg))})
	case in == not && last.op == opI32Eqz:
		return append(rest, instr{opI32Const, 0}, instr{op: opI32Ne})
	case in == not && last.op == opI64Eqz:
		return append(rest, instr{opI64Const, 0}, instr{op: opI64Ne})
	case in == not && last.op >= opI32Eq && last.op < opI64Eqz:
		return append(rest, instr{op: opI32Eq + negated[last.op-opI32Eq]})
	case in == not && last.op >= opI64Eq && last.op < opF32Eq:
		return append(rest, instr{op: opI64Eq + negated[last.op-opI64Eq]})
	case in == end && last.op == opJump && hasSuffix(rest, beginIf):
		return append(rest[:len(rest)-1], instr{opJumpIf, last.arg})
	}
	return append(out, in)
}

// negated is the opposite of each comparison of integers, in the order of their opcodes: eq, ne, and
// with a sign and without lt, gt, le, ge.
var negated = [...]uint16{1, 0, 8, 9, 6, 7, 4, 5, 2, 3}
