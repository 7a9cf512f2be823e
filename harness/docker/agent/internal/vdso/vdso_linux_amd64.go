package vdso

import (
	"bytes"
	_ "embed"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"
)

// stub is assembled from stub/stub_amd64.S.
//
//go:embed stub_amd64.bin
var stub []byte

// header is the data with which the stub begins.
type header struct {
	Slots  [2]Setting
	Anchor uint64
	Turn   uint8
}

// The stub's layout, as in its source.
const (
	slotSize  = 0x20
	offAnchor = 0x40
	offTurn   = 0x48
	offCode   = 0x50
	entrySize = 8
)

// functions are those that the stub replaces, in the order of its entries.
var functions = []string{"__vdso_clock_gettime", "__vdso_gettimeofday", "__vdso_time"}

// Set gives a process a setting, unless it has it already. The first one that is
// in force puts the stub into place, which waits while the process is frozen.
// Calls for one process must not overlap.
func Set(pid int, s Setting) error {
	p, err := open(pid)
	if err != nil {
		return err
	}
	defer p.mem.Close()
	if !p.hooked() {
		if !s.InForce(time.Now()) {
			return nil
		}
		if err := p.hook(); err != nil {
			return err
		}
	}
	var h header
	if err := p.read(p.stub, &h); err != nil {
		return err
	}
	if h.Slots[h.Turn%2] == s {
		return nil
	}
	// The slot that is not in force is written, then one byte switches to it.
	h.Turn++
	if err := p.write(p.stub+uint64(h.Turn%2)*slotSize, s); err != nil {
		return err
	}
	return p.write(p.stub+offTurn, h.Turn)
}

// Read returns what a process's own pages hold. Both results are zero unless all
// its functions lead to an intact stub.
func Read(pid int) (s Setting, r Readings, err error) {
	p, err := open(pid)
	if err != nil {
		return s, r, err
	}
	defer p.mem.Close()
	if !p.hooked() {
		return s, r, nil
	}
	var h header
	if err := p.read(p.stub, &h); err != nil {
		return s, r, err
	}
	var page uint64
	if err := p.read(h.Anchor, &page); err != nil {
		return s, r, err
	}
	if page != 0 {
		err = p.read(page, &r)
	}
	return h.Slots[h.Turn%2], r, err
}

// jumpSize is the length of the instruction jmp rel32.
const jumpSize = 5

// jump returns the instruction that leads from a function to its entry in the stub.
func (p *process) jump(i int) []byte {
	to := p.stub + offCode + uint64(i)*entrySize
	return binary.LittleEndian.AppendUint32([]byte{0xe9}, uint32(to-p.functions[i]-jumpSize))
}

func (p *process) hasStub() bool { return p.holds(p.stub+offCode, stub[offCode:]) }

func (p *process) hooked() bool {
	for i, f := range p.functions {
		if !p.holds(f, p.jump(i)) {
			return false
		}
	}
	return p.hasStub()
}

// hook leads the functions to the stub. A jump replaces several instructions, so no
// thread may be between them.
func (p *process) hook() error {
	if !p.hasStub() {
		if err := p.writeStub(); err != nil {
			return err
		}
	}
	inTheWay := func(pc uint64) bool {
		return slices.ContainsFunc(p.functions, func(f uint64) bool { return f < pc && pc < f+jumpSize })
	}
	return whileStopped(p.pid, inTheWay, func() error {
		for i, f := range p.functions {
			if err := p.write(f, p.jump(i)); err != nil {
				return err
			}
		}
		return nil
	})
}

func (p *process) writeStub() error {
	if !p.holds(p.stub, make([]byte, len(stub))) {
		return fmt.Errorf("the vDSO has no %d unused bytes at its end", len(stub))
	}
	anchor, err := p.spareWord()
	if err != nil {
		return err
	}
	b := bytes.Clone(stub)
	binary.LittleEndian.PutUint64(b[offAnchor:], anchor)
	return p.write(p.stub, b)
}

// spareWord returns the address of a word that the process can write and does not use.
// The kernel leaves one at the very top of the stack, after the program's name
// (fs/exec.c).
func (p *process) spareWord() (uint64, error) {
	at := roundUp(p.name, pageSize) - 8
	var word uint64
	if err := p.read(at, &word); err != nil {
		return 0, err
	}
	if word != 0 {
		return 0, errors.New("the top of the stack is in use")
	}
	return at, nil
}
