//go:build amd64 || arm64

package vdso

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"fmt"
	"os"
	"slices"
	"sync"
)

// patch is bytes at an offset in the vDSO.
type patch struct {
	offset uint64
	bytes  []byte
}

// layout is a kernel's vDSO, and what is to be written where.
type layout struct {
	original  []byte
	symbols   patch    // its symbol table, by which it is recognized
	functions []uint64 // offsets, parallel to functionNames
	jumps     []patch  // likewise
	stub      uint64   // offset
	elfHeader patch    // as it must be once the stub is there
}

// kernelLayout reads our own vDSO, which is what every 64-bit process starts with.
var kernelLayout = sync.OnceValues(func() (*layout, error) {
	l, err := readLayout()
	if err != nil {
		return nil, fmt.Errorf("the kernel's vDSO: %v", err) // not wrapped: no process is Gone
	}
	return l, nil
})

func readLayout() (*layout, error) {
	aux, err := readAuxv(os.Getpid())
	if err != nil {
		return nil, err
	}
	mem, err := os.Open("/proc/self/mem")
	if err != nil {
		return nil, err
	}
	defer mem.Close()
	self := process{mem: mem}
	var h elf.Header64
	if err := self.read(aux.vdso, &h); err != nil {
		return nil, err
	}
	l := &layout{original: make([]byte, roundUp(fileSize(h), pageSize))}
	if err := self.read(aux.vdso, l.original); err != nil {
		return nil, err
	}
	f, err := elf.NewFile(bytes.NewReader(l.original))
	if err != nil {
		return nil, err
	}
	if err := l.placeStub(f, h); err != nil {
		return nil, err
	}
	return l, l.placeJumps(f)
}

// fileSize relies on the section headers coming last.
func fileSize(h elf.Header64) uint64 { return h.Shoff + uint64(h.Shnum)*uint64(h.Shentsize) }

// placeStub puts the stub at the end of the last page. If the padding there is too short
// the section headers give way: a loaded library does not need them.
func (l *layout) placeStub(f *elf.File, h elf.Header64) (err error) {
	l.stub = uint64(len(l.original)) - roundUp(uint64(len(stub)), 16)
	if slices.ContainsFunc(f.Progs, func(p *elf.Prog) bool { return p.Off+p.Memsz > l.stub }) {
		return fmt.Errorf("it has no %d unused bytes at its end", len(stub))
	}
	if fileSize(h) > l.stub {
		h.Shoff, h.Shnum, h.Shstrndx = 0, 0, 0
	}
	l.elfHeader.bytes, err = binary.Append(nil, binary.LittleEndian, h)
	return err
}

func (l *layout) placeJumps(f *elf.File) error {
	symbols, err := f.DynamicSymbols()
	if err != nil {
		return err
	}
	table := f.SectionByType(elf.SHT_DYNSYM)
	l.symbols = patch{table.Offset, l.original[table.Offset:][:table.Size]}
	for entry, name := range functionNames {
		i := slices.IndexFunc(symbols, func(s elf.Symbol) bool { return s.Name == name })
		if i < 0 || symbols[i].Value >= l.stub {
			return fmt.Errorf("it has no %s", name)
		}
		s := symbols[i]
		j := l.jump(s.Value, l.stub+offCode+uint64(entry)*entrySize)
		if j.offset+uint64(len(j.bytes)) > s.Value+s.Size {
			return fmt.Errorf("its %s has no room for a jump", name)
		}
		l.functions, l.jumps = append(l.functions, s.Value), append(l.jumps, j)
	}
	return nil
}
