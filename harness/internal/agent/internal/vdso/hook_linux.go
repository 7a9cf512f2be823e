//go:build amd64 || arm64

package vdso

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
	"time"
)

// header is the data with which the stub begins.
type header struct {
	Slots  [2]Setting
	Anchor uint64
	Turn   uint8
}

// The stub's layout, as in its source.
const (
	slotSize  = 0x28
	offAnchor = 0x50
	offTurn   = 0x58
	offCode   = 0x60
	entrySize = 8
)

// set gives a hooked process a setting, unless it has it already.
func (p *process) set(s Setting) error {
	at := p.vdso + p.stub
	var h header
	if err := p.read(at, &h); err != nil {
		return err
	}
	if h.Slots[h.Turn%2] == s {
		return nil
	}
	// The slot that is not in force is written, then one byte switches to it.
	h.Turn++
	if err := p.write(at+uint64(h.Turn%2)*slotSize, s); err != nil {
		return err
	}
	return p.write(at+offTurn, h.Turn)
}

// state returns what the pages of a hooked process hold.
func (p *process) state() (s Setting, r Readings, err error) {
	var h header
	if err := p.read(p.vdso+p.stub, &h); err != nil {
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

func (p *process) hasStub() bool { return p.holds(patch{p.stub + offCode, stub[offCode:]}) }

// hooked reports whether all functions led to an intact stub.
func (p *process) hooked() bool {
	return p.hasStub() && !slices.ContainsFunc(p.jumps, func(j patch) bool { return !p.holds(j) })
}

// hookPatience is how long threads get to leave the instructions that are to be replaced.
const hookPatience = 5 * time.Second

var errInTheWay = errors.New("a thread or its signal handler would return into the instructions being replaced")

// hook leads the functions to the stub.
func (p *process) hook() error {
	if !p.hasStub() {
		if err := p.writeStub(); err != nil {
			return err
		}
	}
	end := time.Now().Add(hookPatience)
	for pause := time.Millisecond; ; pause += pause / 4 {
		err := whileStopped(p.pid, p.writeJumps)
		if !errors.Is(err, errInTheWay) || time.Now().After(end) {
			return err
		}
		time.Sleep(pause)
	}
}

func (p *process) writeJumps(stopped []int) error {
	for _, tid := range stopped {
		if err := p.checkClear(tid); err != nil {
			return err
		}
	}
	for _, j := range p.jumps {
		if err := p.apply(j); err != nil {
			return err
		}
	}
	return nil
}

func (p *process) writeStub() error {
	if !p.holds(patch{p.stub, p.original[p.stub:]}) {
		return errors.New("the end of its vDSO was modified by a different program")
	}
	anchor, err := p.spareWord()
	if err != nil {
		return err
	}
	if err := p.apply(p.elfHeader); err != nil {
		return err
	}
	b := bytes.Clone(stub)
	binary.LittleEndian.PutUint64(b[offAnchor:], anchor)
	return p.apply(patch{p.stub, b})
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
