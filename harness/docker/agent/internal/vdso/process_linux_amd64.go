package vdso

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"syscall"
)

const pageSize = 4096

// process is the memory of a process, and the addresses that matter in it.
type process struct {
	auxv
	pid       int
	mem       *os.File
	image     []byte // the vDSO's pages, as they were when it was opened
	functions []uint64
	stub      uint64
}

func open(pid int) (*process, error) {
	aux, err := readAuxv(pid)
	if err != nil {
		return nil, err
	}
	mem, err := os.OpenFile(fmt.Sprintf("/proc/%d/mem", pid), os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	p := &process{auxv: aux, pid: pid, mem: mem}
	if err := p.locate(); err != nil {
		mem.Close()
		return nil, err
	}
	return p, nil
}

// locate finds the functions in the vDSO, and its unused end.
func (p *process) locate() error {
	switch now, err := readAuxv(p.pid); {
	case err != nil:
		return err
	case now != p.auxv:
		return errReplaced
	}
	var h elf.Header64
	if err := p.read(p.vdso, &h); err != nil {
		return err
	}
	// The section headers come last.
	used := h.Shoff + uint64(h.Shnum)*uint64(h.Shentsize)
	if elf.Machine(h.Machine) != elf.EM_X86_64 || used > 16*pageSize {
		return errNoVDSO
	}
	p.stub = p.vdso + roundUp(used, 16)
	p.image = make([]byte, roundUp(used, pageSize))
	if err := p.read(p.vdso, p.image); err != nil {
		return err
	}
	f, err := elf.NewFile(bytes.NewReader(p.image))
	if err != nil {
		return fmt.Errorf("parse the vDSO: %w", err)
	}
	symbols, err := f.DynamicSymbols()
	if err != nil {
		return fmt.Errorf("symbols of the vDSO: %w", err)
	}
	for _, name := range functions {
		i := slices.IndexFunc(symbols, func(s elf.Symbol) bool { return s.Name == name })
		if i < 0 || symbols[i].Size < jumpSize || symbols[i].Value >= used {
			return fmt.Errorf("the vDSO has no %s with room for a jump", name)
		}
		p.functions = append(p.functions, p.vdso+symbols[i].Value)
	}
	return nil
}

// holds reports whether the vDSO had these bytes at an address.
func (p *process) holds(at uint64, b []byte) bool { return bytes.HasPrefix(p.image[at-p.vdso:], b) }

func (p *process) read(at uint64, v any) error {
	return binary.Read(io.NewSectionReader(p.mem, int64(at), int64(binary.Size(v))), binary.LittleEndian, v)
}

func (p *process) write(at uint64, v any) error {
	return binary.Write(io.NewOffsetWriter(p.mem, int64(at)), binary.LittleEndian, v)
}

func roundUp(n, unit uint64) uint64 { return (n + unit - 1) / unit * unit }

// auxv is where the kernel has put a program's vDSO and its name (getauxval(3)).
type auxv struct{ vdso, name uint64 }

var (
	errNoVDSO   = errors.New("it is no amd64 program with a vDSO")
	errReplaced = fmt.Errorf("its program has ended or is being replaced: %w", syscall.ESRCH)
)

func readAuxv(pid int) (a auxv, err error) {
	const atExecFn, atSysinfoEhdr = 31, 33
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/auxv", pid))
	if err != nil {
		return a, err
	}
	for ; len(b) >= 16; b = b[16:] {
		switch key, value := binary.LittleEndian.Uint64(b), binary.LittleEndian.Uint64(b[8:]); {
		case key == atSysinfoEhdr:
			a.vdso = value
		case key == atExecFn:
			a.name = value
		case key>>32 != 0: // a key and a value of 32 bits
			return a, errNoVDSO
		}
	}
	switch {
	case a.name == 0:
		return a, errReplaced
	case a.vdso == 0:
		return a, errNoVDSO
	}
	return a, nil
}
