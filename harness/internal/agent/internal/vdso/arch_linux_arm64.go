package vdso

import (
	_ "embed"
	"encoding/binary"
	"time"

	"golang.org/x/sys/unix"
)

//go:embed stub_arm64.bin
var stub []byte

// functionNames are those that the stub replaces, in the order of its entries.
var functionNames = []string{"__kernel_clock_gettime", "__kernel_gettimeofday"}

const auditArch = unix.AUDIT_ARCH_AARCH64

// jump returns the instruction that leads from a function to its entry in the stub. A first
// instruction that marks the target of an indirect call has to stay.
func (l *layout) jump(from, to uint64) patch {
	const paciasp, btiC, branch, size = 0xd503233f, 0xd503245f, 0x14000000, 4
	first := binary.LittleEndian.Uint32(l.original[from:])
	if first == paciasp || first == btiC {
		from += size
	}
	if first != paciasp {
		to += size // there is no signature to take off
	}
	return patch{from, binary.LittleEndian.AppendUint32(nil, branch|uint32(to-from)/size)}
}

// checkClear never fails: a jump replaces one instruction, so no thread can be inside.
func (*process) checkClear(int) error { return nil }

// answerTime reports false: there is no such system call.
func (systemCall) answerTime(int, time.Time) bool { return false }
