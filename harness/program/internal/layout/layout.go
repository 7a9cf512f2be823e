// Package layout moves rarely executed machine code out of the way, in the files of wazero's
// compilation cache for amd64.
//
// wazero follows each bounds check with the 40 bytes that raise its trap, and the usual path jumps over
// them. A large server is then limited by the processor's instruction cache and branch predictor. This
// package inverts those jumps and moves the traps to the end of their function. It adds and removes no
// instruction, and each function keeps its address and size. A function or a file that is not
// completely understood stays as it is.
package layout

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// arranger rearranges functions, and reuses its buffers.
type arranger struct {
	instrs []instr
	hot    []instr
	cold   []instr
	moved  []int32 // by old offset, the new offset of the instruction that begins there, or -1
	old    []byte
}

// function rearranges the code of a function in place, and reports whether it did.
func (a *arranger) function(code []byte) bool {
	if !a.decode(code) {
		return false
	}
	a.old = append(a.old[:0], code...)
	a.separate()
	if len(a.cold) == 0 || !a.place() {
		return false
	}
	for _, in := range a.instrs {
		a.write(code, in)
	}
	return true
}

// decode reports whether a function consists of known instructions and padding, and cannot run past its end.
func (a *arranger) decode(code []byte) bool {
	a.instrs = a.instrs[:0]
	for at, padding := 0, len(bytes.TrimRight(code, "\x00")); at < padding; {
		in := decode(code, at)
		if in.kind == unsupported {
			return false
		}
		a.instrs, at = append(a.instrs, in), in.end
	}
	return len(a.instrs) > 0 && a.instrs[len(a.instrs)-1].leaves(code)
}

// leaves reports whether execution never continues with the next instruction.
func (in instr) leaves(code []byte) bool {
	return in.kind == jump || in.kind == ret || string(code[in.at:in.end]) == "\x0f\x0b" // ud2
}

// separate divides the instructions into hot and cold ones. A branch over cold code is inverted, and
// then leads to that code.
func (a *arranger) separate() {
	a.hot, a.cold = a.hot[:0], a.cold[:0]
	branches := 0
	for i := 0; i < len(a.instrs); i++ {
		in := a.instrs[i]
		if a.hot = append(a.hot, in); in.kind != branch {
			continue
		}
		branches++
		// A function begins with wazero's check of its stack, and then tests whether it is resumed.
		prologue := branches == 1 || branches == 2 && string(a.old[a.instrs[i-1].at:in.at+2]) == "\x85\xc9\x0f\x84" // test ecx, ecx; je
		if skipped := a.skipped(i, prologue); skipped != nil {
			a.old[in.end-5] ^= 1 // the opposite condition
			binary.LittleEndian.PutUint32(a.old[in.end-4:], 0)
			a.cold, i = append(a.cold, skipped...), i+len(skipped)
		}
	}
}

// maxTrap is the number of instructions in the longest trap.
const maxTrap = 12

// skipped returns the instructions that branch i jumps over, if they are cold and can be moved.
func (a *arranger) skipped(i int, prologue bool) []instr {
	after := a.instrs[i+1:]
	if !prologue {
		after = after[:min(len(after), maxTrap+1)]
	}
	to := a.instrs[i].target(a.old)
	n := slices.IndexFunc(after, func(in instr) bool { return in.at >= to })
	if n < 1 || after[n].at != to || !after[n-1].leaves(a.old) {
		return nil
	}
	if prologue || slices.ContainsFunc(after[:n], func(in instr) bool { return in.kind == ownAddress }) {
		return after[:n]
	}
	return nil
}

// place assigns the new offsets, and reports whether every target within the function is an instruction.
func (a *arranger) place() bool {
	a.moved = slices.Grow(a.moved[:0], len(a.old))[:len(a.old)]
	for i := range a.moved {
		a.moved[i] = -1
	}
	at := 0
	for _, instrs := range [][]instr{a.hot, a.cold} {
		for _, in := range instrs {
			a.moved[in.at], at = int32(at), at+in.end-in.at
		}
	}
	return !slices.ContainsFunc(a.instrs, func(in instr) bool {
		return in.relative() && a.inside(in.target(a.old)) && a.moved[in.target(a.old)] < 0
	})
}

func (a *arranger) inside(offset int) bool { return offset >= 0 && offset < len(a.old) }

// write copies an instruction to its new offset, and corrects its displacement.
func (a *arranger) write(code []byte, in instr) {
	at := int(a.moved[in.at])
	end := at + copy(code[at:], a.old[in.at:in.end])
	if in.relative() {
		to := in.target(a.old)
		if a.inside(to) {
			to = int(a.moved[to])
		}
		binary.LittleEndian.PutUint32(code[end-4:], uint32(to-end))
	}
}
