//go:build amd64 || arm64

package vdso

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
)

var pageSize = uint64(os.Getpagesize())

// process is the memory of a process, and the addresses that matter in it.
type process struct {
	auxv
	*layout
	pid   int
	mem   *os.File
	image []byte // the vDSO's pages, as they were when it was opened
}

func open(pid int) (*process, error) {
	l, err := kernelLayout()
	if err != nil {
		return nil, err
	}
	aux, err := readAuxv(pid)
	if err != nil {
		return nil, err
	}
	mem, err := os.OpenFile(fmt.Sprintf("/proc/%d/mem", pid), os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	p := &process{auxv: aux, layout: l, pid: pid, mem: mem}
	if err := p.load(); err != nil {
		mem.Close()
		return nil, err
	}
	return p, nil
}

// load reads the vDSO.
func (p *process) load() error {
	switch now, err := readAuxv(p.pid); {
	case err != nil:
		return err
	case now != p.auxv:
		return errReplaced
	}
	p.image = make([]byte, len(p.original))
	if err := p.read(p.vdso, p.image); err != nil {
		return err
	}
	if !p.holds(p.symbols) {
		return errNoVDSO
	}
	return nil
}

// explain replaces an error with errReplaced if the program is gone. An exec makes ptrace fail in ways
// that resemble a refusal.
func (p *process) explain(err error) error {
	if err != nil && Gone(p.read(p.vdso, new(byte))) {
		return errReplaced
	}
	return err
}

// holds reports whether the vDSO had these bytes.
func (p *process) holds(b patch) bool { return bytes.HasPrefix(p.image[b.offset:], b.bytes) }

func (p *process) apply(b patch) error { return p.write(p.vdso+b.offset, b.bytes) }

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
	errNoVDSO   = errors.New("it is not a 64-bit program that uses the kernel's vDSO")
	errReplaced = fmt.Errorf("its program has exited or is being replaced: %w", syscall.ESRCH)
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
