package wasm

import "slices"

// Go's compiler gives its functions this shape (cmd/internal/obj/wasm):
//
//	sp = the global stack pointer
//	block                        left when the goroutine is switched; not without calls
//	  loop                       not without jumps
//	    block block … block      one for each part
//	      br_table pc
//	    end  part 0
//	    end  part 1
//	    …
//	  end
//	  unreachable
//	end
//	return 1
//
// A jump sets pc and begins the loop again. A call ends its part: if the goroutine is switched
// meanwhile, the function is later called anew with the pc of the next part.
const (
	pc       = 0 // the parameter
	sp       = 1 // the first local variable
	globalSP = 0
)

var (
	loadSP = []instr{{opGlobalGet, globalSP}, {opLocalSet, sp}}
	// pushFrame begins a call: it makes room for the return address.
	pushFrame = []instr{{opLocalGet, sp}, {opI32Const, 8}, {op: opI32Sub}, {opLocalTee, sp}, {opGlobalSet, globalSP}}
)

// In a part these stand for the branches that leave it.
const (
	opJump     = 0xff00 + iota // to the part with the argument's number
	opJumpIf                   // the same on a condition
	opEscapeIf                 // opJumpIf to a part that loads the stack pointer itself
	opUnwindIf                 // br_if to where the function returns 1
)

// part is code that is entered at its beginning only, and does not run over its end.
type part struct {
	code  []instr
	next  []int // the parts that it jumps to
	pc    int64 // the least that leads to it
	entry bool  // the function may be called with its pc
}

// split takes a function apart. It returns nil for one of another shape.
func split(code []instr) []part {
	if !cut(&code, loadSP...) {
		return nil
	}
	var open []instr // outermost first
	for len(code) > 0 && (code[0] == beginBlock || code[0] == beginLoop) {
		open, code = append(open, code[0]), code[1:]
	}
	if !hasPrefix(code, instr{opLocalGet, pc}) || code[1].op != opBrTable {
		// A function of one part has no table.
		open = append(open, beginBlock)
		code = append([]instr{{opLocalGet, pc}, {opBrTable, 1}, {opLabel, 0}, end}, code...)
	}
	code = code[1:]
	s := splitter{table: code[1 : 1+code[0].arg]}
	s.code = code[1+len(s.table):]
	parts := make([]part, s.table[len(s.table)-1].arg+1)
	if len(parts) > len(open) || !cut(&s.code, end) {
		return nil
	}
	s.outer = open[:len(open)-len(parts)]
	if !s.cutEpilogue() {
		return nil
	}
	for at, label := range slices.Backward(s.table) {
		parts[label.arg].pc = int64(at)
	}
	parts[0].entry = true
	for i := range parts {
		if !s.read(parts, i) {
			return nil
		}
	}
	if len(s.code) > 0 {
		return nil
	}
	return parts
}

// waysTo returns the number of jumps to each part.
func waysTo(parts []part) []int {
	ways := make([]int, len(parts))
	for _, p := range parts {
		for _, to := range p.next {
			ways[to]++
		}
	}
	return ways
}

// join appends each part to the one before it, where that is the only way to it.
func join(parts []part) {
	ways := waysTo(parts)
	for i, into := 1, &parts[0]; i < len(parts); i++ {
		if p := &parts[i]; p.entry || ways[i] != 1 || !hasSuffix(into.code, instr{opJump, int64(i)}) {
			into = p
		} else {
			into.code = append(into.code[:len(into.code)-1], p.code...)
			into.next = append(into.next[:len(into.next)-1], p.next...)
			*p = part{}
		}
	}
}

// cut removes instructions from the beginning of code, and reports whether they were there.
func cut(code *[]instr, first ...instr) bool {
	ok := hasPrefix(*code, first...)
	if ok {
		*code = (*code)[len(first):]
	}
	return ok
}

func hasPrefix(code []instr, first ...instr) bool {
	return slices.Equal(code[:min(len(first), len(code))], first)
}

func hasSuffix(code []instr, last ...instr) bool {
	return slices.Equal(code[max(0, len(code)-len(last)):], last)
}

type splitter struct {
	code  []instr // what is left of the parts
	table []instr // by pc, the number of its part
	outer []instr // the block and the loop around all parts, as far as they are there
}

// cutEpilogue removes what follows the last part, and reports whether it is as expected.
func (s *splitter) cutEpilogue() bool {
	epilogue, outer := []instr{trap, end}, s.outer
	if cut(&outer, beginBlock) {
		epilogue = append(epilogue, instr{opI32Const, 1}, end)
	}
	if cut(&outer, beginLoop) {
		epilogue = slices.Insert(epilogue, 0, end)
	}
	if len(outer) > 0 || !hasSuffix(s.code, epilogue...) {
		return false
	}
	s.code = s.code[:len(s.code)-len(epilogue)]
	return true
}

// read reads part i, and reports whether it is left by jumps, returns and unwinding only.
func (s *splitter) read(parts []part, i int) bool {
	p, later := &parts[i], int64(len(parts)-1-i)
	for depth := int64(0); len(s.code) > 0; {
		in := s.code[0]
		s.code = s.code[1:]
		if depth += in.nesting(); depth < 0 {
			break
		}
		if branch := in.op == opBr || in.op == opBrIf || in.op == opLabel; !branch || in.arg < depth {
			p.code = append(p.code, in)
		} else if !s.leave(p, in, in.arg-depth-later) {
			return false
		}
	}
	// After a recovered panic a function goes on at its call of deferreturn, which has no
	// arguments and begins a part.
	p.entry = p.entry || hasPrefix(p.code, pushFrame...)
	switch n := len(p.code); {
	case n > 0 && (p.code[n-1].op == opJump || p.code[n-1].op == opReturn || p.code[n-1] == trap):
	case later == 0:
		p.code = append(p.code, trap)
	default:
		parts[i+1].entry = hasSuffix(p.code, instr{op: opUnwindIf})
		p.jump(i + 1)
	}
	return true
}

// leave adds a branch to one of the outer labels, counted from within, and reports whether it
// is understood.
func (s *splitter) leave(p *part, branch instr, label int64) bool {
	if label < 0 || label >= int64(len(s.outer)) {
		return false
	}
	if s.outer[len(s.outer)-1-int(label)] == beginBlock {
		p.code = append(p.code, instr{op: opUnwindIf})
		return branch.op == opBrIf
	}
	n := len(p.code) - 2
	if branch.op != opBr || n < 0 || p.code[n].op != opI32Const || p.code[n+1] != (instr{opLocalSet, pc}) {
		return false
	}
	to := s.table[min(int(p.code[n].arg), len(s.table)-1)]
	p.code = p.code[:n]
	p.jump(int(to.arg))
	return true
}

func (p *part) jump(to int) {
	p.code, p.next = append(p.code, instr{opJump, int64(to)}), append(p.next, to)
}
