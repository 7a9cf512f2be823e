package vdso

import (
	_ "embed"
	"encoding/binary"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

//go:embed stub_amd64.bin
var stub []byte

// functionNames are those that the stub replaces, in the order of its entries.
var functionNames = []string{"__vdso_clock_gettime", "__vdso_gettimeofday", "__vdso_time"}

const auditArch = unix.AUDIT_ARCH_X86_64

// jumpSize is the length of the instruction jmp rel32.
const jumpSize = 5

// jump returns the instruction that leads from a function to its entry in the stub.
func (*layout) jump(from, to uint64) patch {
	return patch{from, binary.LittleEndian.AppendUint32([]byte{0xe9}, uint32(to-from-jumpSize))}
}

// position is where a thread is, or where a signal has interrupted it.
type position struct{ pc, sp uint64 }

// checkClear returns errInTheWay if a stopped thread would go on in the middle of a jump,
// which replaces several instructions: at once, or when a signal handler returns.
func (p *process) checkClear(tid int) error {
	var regs unix.PtraceRegs
	if err := unix.PtraceGetRegs(tid, &regs); err != nil {
		return err
	}
	found := []position{{regs.Rip, regs.Rsp}}
	for i := 0; i < len(found); i++ {
		pc := found[i].pc - p.vdso
		if slices.ContainsFunc(p.functions, func(f uint64) bool { return f < pc && pc < f+jumpSize }) {
			return errInTheWay
		}
		// What was interrupted may be a handler too, on another stack.
		for _, outer := range p.signalFrames(found[i].sp) {
			if !slices.Contains(found, outer) {
				found = append(found, outer)
			}
		}
	}
	return nil
}

// handlerStack is how many bytes of stack a signal handler is taken to use at most.
const handlerStack = 64 << 10

// signalFrames returns the positions that the kernel has saved on a stack. In its struct
// sigcontext rsp, rip and the flags are followed by the segment selectors, which are
// constant. What an earlier signal has left behind on the same stack may be among them. A frame on an
// alternate stack that the thread is not on is not: it stays there until the next signal, perhaps for ever.
func (p *process) signalFrames(sp uint64) (saved []position) {
	const selectors = 0x002b_0000_0000_0033 // ss, fs, gs, cs
	stack := make([]byte, handlerStack)
	n, _ := p.mem.ReadAt(stack, int64(sp&^7)) // it fails where the stack ends
	word := func(i int) uint64 { return binary.LittleEndian.Uint64(stack[8*i:]) }
	// How many words before the selectors the frame has the alternate stack, and the registers.
	const altStart, altSize, rsp, rip = 21, 19, 3, 2
	for i := altStart; i < n/8; i++ {
		onAlt := func(at uint64) bool { return at-word(i-altStart) < word(i-altSize) }
		if word(i) == selectors && (onAlt(sp) || !onAlt(sp+8*uint64(i))) {
			saved = append(saved, position{pc: word(i - rip), sp: word(i - rsp)})
		}
	}
	return saved
}

// answerTime is answer for time(2).
func (c systemCall) answerTime(tid int, t time.Time) bool {
	var regs unix.PtraceRegs
	if c.number != unix.SYS_TIME || unix.PtraceGetRegs(tid, &regs) != nil {
		return false
	}
	regs.Rax = uint64(t.Unix())
	return unix.PtraceSetRegs(tid, &regs) == nil && (c.args[0] == 0 || store(tid, c.args[0], t.Unix()))
}
