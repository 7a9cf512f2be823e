package wasm

import "slices"

// A call that may unwind and does not end its part is one of morestack or of sigpanic: the stack
// has to grow, or a pointer is nil. Neither returns. Functions are full of them, and they hardly
// ever run.

// coldCall is such a call, from the instruction that pushes its return address.
func coldCall(returnAddress, call instr) []instr {
	return slices.Concat(pushFrame, []instr{{opLocalGet, sp}, returnAddress, {op: opI64Store}, {opI32Const, 0}, call})
}

// outline returns parts in which the cold calls of one function share one new part.
func outline(f *function, parts []part) []part {
	const addressAt, callAt, length = 7, 10, 15 // in the whole if
	shared := map[instr]int{}
	address := f.newLocal(typeI64)
	for i := range parts {
		code, out := parts[i].code, parts[i].code[:0]
		for len(code) > 0 {
			if code[0] != beginIf || len(code) < length || code[callAt].op != opCall ||
				!hasPrefix(code[1:], slices.Concat(coldCall(code[addressAt], code[callAt]), loadSP, []instr{{op: opUnwindIf}, end})...) {
				out, code = append(out, code[0]), code[1:]
				continue
			}
			call := code[callAt]
			if shared[call] == 0 {
				shared[call] = len(parts)
				parts = append(parts, part{code: slices.Concat(loadSP, coldCall(instr{opLocalGet, address}, call), []instr{{op: opUnwindIf}, trap})})
			}
			out = append(out, code[addressAt], instr{opLocalSet, address}, instr{opEscapeIf, int64(shared[call])})
			parts[i].next = slices.Insert(parts[i].next, 0, shared[call])
			code = code[length:]
		}
		parts[i].code = out
	}
	return parts
}
