package nofile

import (
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"unsafe"

	"golang.org/x/sys/unix"
)

// counter counts the system calls of one process namespace that fail with one error. The kernel
// forgets it with its descriptors, however this process ends.
type counter struct {
	fds  []uint32
	page []byte // begins with the count
}

// count starts a counter for the namespace of a file /proc/PID/ns/pid. The structures are the
// beginnings of those of bpf(2), on a little-endian machine of 64 bits.
func count(namespace string, errno unix.Errno) (_ *counter, err error) {
	var ns unix.Stat_t
	if err := unix.Stat(namespace, &ns); err != nil {
		return nil, fmt.Errorf("%s: %w", namespace, err)
	}
	c := &counter{}
	defer func() {
		if err != nil {
			c.close()
		}
	}()
	array, err := bpf(c, unix.BPF_MAP_CREATE, struct{ kind, keySize, valueSize, entries, flags uint32 }{
		unix.BPF_MAP_TYPE_ARRAY, 4, 8, 1, unix.BPF_F_MMAPABLE,
	})
	if err != nil {
		return nil, fmt.Errorf("create a BPF map: %w", err)
	}
	if c.page, err = unix.Mmap(int(array), 0, os.Getpagesize(), unix.PROT_READ, unix.MAP_SHARED); err != nil {
		return nil, fmt.Errorf("read a BPF map: %w", err)
	}
	code := counting(&ns, errno, array)
	program, err := bpf(c, unix.BPF_PROG_LOAD, struct {
		kind, length uint32
		code         *instruction
		license      *byte
	}{unix.BPF_PROG_TYPE_RAW_TRACEPOINT, uint32(len(code)), &code[0], new(byte)})
	if err != nil {
		return nil, fmt.Errorf("load a BPF program: %w", err)
	}
	_, err = bpf(c, unix.BPF_RAW_TRACEPOINT_OPEN, struct {
		name    *byte
		program uint64
	}{unsafe.StringData("sys_exit\x00"), uint64(program)})
	if err != nil {
		return nil, fmt.Errorf("attach to the tracepoint sys_exit: %w", err)
	}
	return c, nil
}

// bpf makes a call that returns a descriptor, which is closed with the counter.
func bpf[T any](c *counter, command uintptr, attr T) (uint32, error) {
	for {
		switch fd, _, errno := unix.Syscall(unix.SYS_BPF, command, uintptr(unsafe.Pointer(&attr)), unsafe.Sizeof(attr)); errno {
		case 0:
			c.fds = append(c.fds, uint32(fd))
			return uint32(fd), nil
		case unix.EAGAIN: // a signal has interrupted the verifier
		default:
			return 0, errno
		}
	}
}

// instruction is one of RFC 9669.
type instruction struct {
	opcode    uint8
	registers uint8 // source<<4 | destination
	offset    int16
	immediate int32
}

// counting returns this program, for the tracepoint sys_exit(regs, ret):
//
//	if ret == -errno && bpf_get_ns_current_pid_tgid(ns.Dev, ns.Ino, &ids, 8) == 0 { array[0]++ }
func counting(ns *unix.Stat_t, errno unix.Errno, array uint32) []instruction {
	const (
		move, add    = unix.BPF_ALU64 | unix.BPF_MOV, unix.BPF_ALU64 | unix.BPF_ADD
		load         = unix.BPF_LDX | unix.BPF_MEM | unix.BPF_DW
		atomicAdd    = unix.BPF_STX | unix.BPF_ATOMIC | unix.BPF_DW
		skipUnlessIs = unix.BPF_JMP | unix.BPF_JNE

		getNsCurrentPidTgid = 120
	)
	constant := func(registers uint8, v uint64) []instruction {
		return []instruction{
			{unix.BPF_LD | unix.BPF_IMM | unix.BPF_DW, registers, 0, int32(v)}, {immediate: int32(v >> 32)},
		}
	}
	increment := slices.Concat(constant(unix.BPF_PSEUDO_MAP_VALUE<<4|1, uint64(array)), []instruction{
		{move, 2, 0, 1},
		{atomicAdd, 2<<4 | 1, 0, 0},
	})
	ifOurs := slices.Concat(constant(1, ns.Dev), constant(2, ns.Ino), []instruction{
		{move | unix.BPF_X, 10<<4 | 3, 0, 0}, // ids is on the stack
		{add, 3, 0, -8},
		{move, 4, 0, 8},
		{unix.BPF_JMP | unix.BPF_CALL, 0, 0, getNsCurrentPidTgid},
		{skipUnlessIs, 0, int16(len(increment)), 0},
	}, increment)
	return slices.Concat([]instruction{
		{load, 1 << 4, 8, 0}, // ret
		{skipUnlessIs, 0, int16(len(ifOurs)), -int32(errno)},
	}, ifOurs, []instruction{
		{move, 0, 0, 0},
		{opcode: unix.BPF_JMP | unix.BPF_EXIT},
	})
}

// value returns the count; 0 once the counter is closed.
func (c *counter) value() uint64 {
	if c.page == nil {
		return 0
	}
	return atomic.LoadUint64((*uint64)(unsafe.Pointer(&c.page[0])))
}

func (c *counter) close() {
	_ = unix.Munmap(c.page) // there may be none
	for _, fd := range c.fds {
		_ = unix.Close(int(fd)) // nothing was written
	}
	*c = counter{}
}
