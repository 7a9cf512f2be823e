package unwind

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness/program/internal/symbols"
)

// memory is a program's linear memory. A read outside of it returns zeros.
type memory []byte

func (m memory) bytes(at, n uint64) []byte {
	if at > uint64(len(m)) || n > uint64(len(m))-at {
		return nil
	}
	return m[at : at+n]
}

// uint reads an integer of up to 8 bytes.
func (m memory) uint(at, size uint64) uint64 {
	var b [8]byte
	copy(b[:], m.bytes(at, size))
	return binary.LittleEndian.Uint64(b[:])
}

func (m memory) word(at uint64) uint64 { return m.uint(at, 8) }

// element returns an element of an array of short strings, or "".
func (m memory) element(array, i uint64) string {
	const longest = 100
	if n := m.word(array + 16*i + 8); n <= longest {
		return string(m.bytes(m.word(array+16*i), n))
	}
	return ""
}

// Offsets and constants of the type descriptors of internal/abi.
const (
	typeKind     = 23
	typeName     = 40
	structFields = 56
	fieldSize    = 24
	kindStruct   = 25
)

// findStruct returns the address of the descriptor of a named struct type, or 0.
func (m memory) findStruct(types symbols.Range, name string) uint64 {
	for at := types.Start; at < min(types.End, uint64(len(m))); at += 8 {
		if m.uint(at+typeKind, 1) == kindStruct && m.hasName(types.Start+m.uint(at+typeName, 4), "*"+name) {
			return at
		}
	}
	return 0
}

// hasName reports whether the abi.Name at an address is a name of fewer than 128 bytes.
func (m memory) hasName(at uint64, name string) bool {
	return m.uint(at+1, 1) == uint64(len(name)) && bytes.Equal(m.bytes(at+2, uint64(len(name))), []byte(name))
}

// field returns the offset and the size of a field, which may be nested. The size is 0 if there is none.
func (m memory) field(typ uint64, path ...string) (offset, size uint64) {
	if len(path) == 0 {
		return 0, m.word(typ)
	}
	if m.uint(typ+typeKind, 1) != kindStruct {
		return 0, 0
	}
	const most = 1000
	for i := range min(m.word(typ+structFields+8), most) {
		if f := m.word(typ+structFields) + i*fieldSize; m.hasName(m.word(f), path[0]) {
			offset, size = m.field(m.word(f+8), path[1:]...)
			return offset + m.word(f+16), size
		}
	}
	return 0, 0
}

// layout locates what the runtime knows about goroutines.
type layout struct {
	// Offsets in runtime.g.
	low, high, sp, pc, status, id, reason, parent, createdAt, startedAt uint64

	// variables are the addresses that runtime.allgadd uses. One of them is runtime.allgs.
	variables []uint64
	// Addresses of the arrays with the names of statuses and of wait reasons.
	statuses, reasons uint64
}

// readLayout takes the offsets from the type descriptor of runtime.g, and the addresses from the code
// of functions that use them. It works without a symbol table for variables, which Go does not emit.
func readLayout(m memory, table *symbols.Table, constants func(function int) []uint64) (l layout, err error) {
	g := m.findStruct(table.Types, "runtime.g")
	if g == 0 {
		return l, fmt.Errorf("%w: no type runtime.g", symbols.ErrLayout)
	}
	for _, f := range []struct {
		offset *uint64
		size   uint64
		path   []string
	}{
		{&l.low, 8, []string{"stack", "lo"}}, {&l.high, 8, []string{"stack", "hi"}},
		{&l.sp, 8, []string{"sched", "sp"}}, {&l.pc, 8, []string{"sched", "pc"}},
		{&l.status, 4, []string{"atomicstatus"}}, {&l.reason, 1, []string{"waitreason"}},
		{&l.id, 8, []string{"goid"}}, {&l.parent, 8, []string{"parentGoid"}},
		{&l.createdAt, 8, []string{"gopc"}}, {&l.startedAt, 8, []string{"startpc"}},
	} {
		var size uint64
		if *f.offset, size = m.field(g, f.path...); size != f.size {
			return l, fmt.Errorf("%w: runtime.g has no field %v of %d bytes", symbols.ErrLayout, f.path, f.size)
		}
	}
	variablesOf := func(name string) []uint64 {
		function, ok := table.Lookup(name)
		if !ok {
			return nil
		}
		return slices.DeleteFunc(constants(function), func(at uint64) bool { return !table.Variables.Contains(at) })
	}
	l.variables = variablesOf("runtime.allgadd")
	for _, at := range variablesOf("runtime.goroutineheader") {
		switch {
		case m.element(at, 0) == "idle" && m.element(at, 1) == "runnable":
			l.statuses = at
		case m.word(at+8) == 0 && m.element(at, 1) == "GC assist marking":
			l.reasons = at
		}
	}
	if len(l.variables) == 0 || l.statuses == 0 || l.reasons == 0 {
		return l, fmt.Errorf("%w: no list of goroutines, or no names of their states", symbols.ErrLayout)
	}
	return l, nil
}

// goroutines returns the addresses in runtime.allgs. That is the slice which begins with goroutine 1,
// and of which runtime.allgadd keeps the length in another variable. It returns nil if there is none.
func (l *layout) goroutines(m memory) []uint64 {
	for _, at := range l.variables {
		array, n, capacity := m.word(at), m.word(at+8), m.word(at+16)
		isLength := func(other uint64) bool { return other != at+8 && m.word(other) == n }
		if n == 0 || n > capacity || capacity > uint64(len(m)) || m.bytes(array, 8*n) == nil ||
			m.word(m.word(array)+l.id) != 1 || !slices.ContainsFunc(l.variables, isLength) {
			continue
		}
		all := make([]uint64, n)
		for i := range all {
			all[i] = m.word(array + 8*uint64(i))
		}
		return all
	}
	return nil
}
