package wasm

import "slices"

// wazero checks the bounds of each access to memory, in some 60 bytes of machine code with a
// branch that is taken, unless it has checked the same base with a greater offset before. Go
// computes most addresses anew, so hardly any two have the same base. Here they are made to: an
// address becomes a base in a local variable and an offset, and before its first use the base is
// probed with a load at a great offset.
const (
	// reach is the offset of a probe. So that none fails at the end of memory, there is one
	// page more than the program knows of, see [hideLastPage].
	reach    = pageSize - 1
	pageSize = 1 << 16
	// lowest is the least address that Go uses. A valid address, less an offset below this one,
	// is not negative.
	lowest = 4096
	// usualBias leaves room for the return address of a call.
	usualBias = 8
)

// addresser rewrites the addresses in the parts of one function.
type addresser struct {
	f       *function
	wrapped map[int64]int64 // for a variable of 64 bits, the one that has its lower half

	out []instr
	// bias is how far the variable sp is below the stack pointer. So the stack pointer can move
	// while the base stays.
	bias   int64
	probed []int64 // the variables whose base is up to date and was probed
}

// shareBases rewrites the addresses in parts. Afterwards each entry loads the stack pointer itself.
func shareBases(f *function, parts []part) {
	a := addresser{f: f, wrapped: map[int64]int64{}}
	for i := range parts {
		p := &parts[i]
		a.out, a.bias, a.probed = make([]instr, 0, 2*len(p.code)), usualBias, a.probed[:0]
		if i == 0 {
			a.loadSP(usualBias + frameSize(p.code))
		} else if p.entry {
			a.loadSP(usualBias)
		}
		for code := p.code; len(code) > 0; {
			if !a.stackPointer(&code) && !a.address(&code) {
				a.other(code[0])
				code = code[1:]
			}
		}
		p.code = a.out
	}
}

// frameSize is by how much the first part of a function lowers the stack pointer, as far as a
// base can be below it.
func frameSize(code []instr) int64 {
	for i := range code {
		if by, ok := movesSP(code[i:]); ok {
			return min(max(-by, 0), lowest-usualBias)
		}
	}
	return 0
}

// movesSP reports whether code begins with adding a constant to the stack pointer, and which.
func movesSP(code []instr) (by int64, ok bool) {
	if len(code) < len(pushFrame) || code[0] != pushFrame[0] || code[1].op != opI32Const || !hasPrefix(code[3:], pushFrame[3:]...) {
		return 0, false
	}
	if code[2].op == opI32Sub {
		return -code[1].arg, true
	}
	return code[1].arg, code[2].op == opI32Add
}

func (a *addresser) emit(code ...instr) { a.out = append(a.out, code...) }

func (a *addresser) forget(variable int64) {
	a.probed = slices.DeleteFunc(a.probed, func(v int64) bool { return v == variable })
}

// getSP pushes the stack pointer.
func (a *addresser) getSP() {
	a.emit(instr{opLocalGet, sp}, instr{opI32Const, a.bias}, instr{op: opI32Add})
}

// setSP pops it.
func (a *addresser) setSP(bias int64) {
	a.emit(instr{opI32Const, bias}, instr{op: opI32Sub}, instr{opLocalSet, sp})
	a.bias = bias
	a.forget(sp)
}

func (a *addresser) loadSP(bias int64) {
	a.emit(instr{opGlobalGet, globalSP})
	a.setSP(bias)
}

// stackPointer rewrites a move of the stack pointer, if code begins with one.
func (a *addresser) stackPointer(code *[]instr) bool {
	by, ok := movesSP(*code)
	if !ok {
		return false
	}
	*code = (*code)[len(pushFrame):]
	a.bias += by
	if _, again := movesSP(*code); !again {
		a.getSP()
		a.emit(instr{opGlobalSet, globalSP})
	}
	return true
}

// address rewrites the address of a load or a store, if code begins with one that is a variable
// plus a constant.
func (a *addresser) address(code *[]instr) bool {
	if (*code)[0].op != opLocalGet {
		return false
	}
	variable, rest, offset := (*code)[0].arg, (*code)[1:], int64(0)
	if variable != sp || cut(&rest, instr{op: opExtend}) {
		for len(rest) > 1 && rest[0].op == opI64Const && rest[1].op == opI64Add {
			offset, rest = offset+rest[0].arg, rest[2:]
		}
		if !cut(&rest, instr{op: opWrap}) {
			return false
		}
	}
	limit := int64(lowest)
	if variable == sp {
		offset, limit = offset+a.bias, reach
	}
	access := accessOf(rest)
	if access == nil || offset < 0 || offset >= limit {
		return false
	}
	access.arg += offset
	a.base(variable)
	*code = rest
	return true
}

// base pushes the base for a variable.
func (a *addresser) base(variable int64) {
	base := variable
	if variable != sp {
		if a.wrapped[variable] == 0 {
			a.wrapped[variable] = a.f.newLocal(typeI32)
		}
		base = a.wrapped[variable]
	}
	if !slices.Contains(a.probed, variable) {
		a.probed = append(a.probed, variable)
		if base != variable {
			a.emit(instr{opLocalGet, variable}, instr{op: opWrap}, instr{opLocalSet, base})
		}
		a.emit(instr{opLocalGet, base}, instr{opI32Load8, reach}, instr{op: opDrop})
	}
	a.emit(instr{opLocalGet, base})
}

// accessOf returns the load or store in code whose address is the value on top of the stack
// before it; nil if that is used otherwise, or not before a call or a branch.
func accessOf(code []instr) *instr {
	above := 0
	for i, in := range code {
		pops, pushes, ok := in.effect()
		switch {
		case in.accesses() && pops == above+1:
			return &code[i]
		case !ok || pops > above:
			return nil
		}
		above += pushes - pops
	}
	return nil
}

// other passes on any other instruction.
func (a *addresser) other(in instr) {
	switch in {
	case instr{opLocalGet, sp}:
		a.getSP()
		return
	case instr{opLocalSet, sp}:
		a.setSP(usualBias)
		return
	case instr{opLocalTee, sp}:
		a.setSP(usualBias)
		a.getSP()
		return
	}
	switch in.op {
	case opLocalSet, opLocalTee:
		a.forget(in.arg)
	case opIf, opElse, opEnd, opLoop, opBr, opBrIf, opBrTable, opJump, opJumpIf:
		// Where ways meet, they have to agree on the bias, and may differ in what was probed.
		if a.bias != usualBias {
			a.getSP()
			a.setSP(usualBias)
		}
		if in.op == opElse || in.op == opEnd || in.op == opLoop {
			a.probed = a.probed[:0]
		}
	}
	a.emit(in)
}

// hideLastPage returns code for which memory is one page smaller than it is.
func hideLastPage(code []instr) []instr {
	for i := len(code) - 1; i >= 0; i-- {
		if code[i].op == opMemorySize || code[i].op == opMemoryGrow { // a failure stays negative
			code = slices.Insert(code, i+1, instr{opI32Const, 1}, instr{op: opI32Sub})
		}
	}
	return code
}
