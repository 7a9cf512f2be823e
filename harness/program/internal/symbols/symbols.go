// Package symbols maps the program counters of a Go program for wasip1 to functions, files and lines.
//
// It reads the tables that the Go runtime uses for tracebacks (the pclntab) from the program's initial
// memory, so the program needs no debug information. debug/gosym reads the same tables, but knows
// neither inlined calls, frame sizes nor the program counters of WebAssembly.
//
//	image, err := wasm.ReadImage(module)
//	…
//	table, err := symbols.Read(image.Memory)
//	…
//	frames := table.Frames(symbols.At(function, resume))
package symbols

import (
	"net/url"
	"strings"
)

// PC is a program counter. WebAssembly has none, so Go combines a function's index with a resume
// point: the number by which the function's initial br_table selects a position.
type PC uint64

// firstFunction is the upper part of a PC in the module's first function.
const firstFunction = 0x1000

// At returns the PC of a resume point. The index of a function is its position in the code section,
// which does not count imports. Resume point 0 is the function's entry.
func At(function, resume int) PC { return PC(function+firstFunction)<<16 | PC(uint16(resume)) }

// Function returns the index of the function.
func (pc PC) Function() int { return int(pc>>16) - firstFunction }

// Resume returns the resume point.
func (pc PC) Resume() int { return int(uint16(pc)) }

// Call returns a PC of the call that returns to pc. An entry is no return address, and stays as it is.
func (pc PC) Call() PC {
	if pc.Resume() == 0 {
		return pc
	}
	return pc - 1
}

// Frame is a position in a function's source.
type Frame struct {
	// Function is the name as in a Go traceback, such as "net/http.(*conn).serve".
	Function string
	// File is the name that the compiler recorded. With -trimpath its directory is the package's import
	// path, with the module's version if it has one.
	File string
	Line int
	// Wrapper reports that the compiler generated the function. Tracebacks omit such frames.
	Wrapper bool
}

// Package returns the import path of the function's package, or "main". It returns "" for an assembly
// function or a generated one that belongs to no package.
func (f Frame) Package() string {
	name, _, _ := strings.Cut(f.Function, "[")
	if strings.HasPrefix(name, "type:") || strings.HasPrefix(name, "go:") {
		return ""
	}
	last := strings.LastIndexByte(name, '/') + 1
	dot := strings.IndexByte(name[last:], '.')
	if dot < 0 {
		return ""
	}
	path := name[:last+dot]
	if plain, err := url.PathUnescape(path); err == nil { // The linker escapes dots after the last slash.
		return plain
	}
	return path
}

// Functions returns a bound on the indexes of functions. A few functions below it have no symbols.
func (t *Table) Functions() int { return len(t.funcs) }

// Declaration returns the name, file and first line of a function. It reports false if the function has
// no symbols.
func (t *Table) Declaration(function int) (Frame, bool) {
	frames := t.Frames(At(function, 0))
	if len(frames) == 0 {
		return Frame{}, false
	}
	frame := frames[len(frames)-1]
	frame.Line = int(t.function(function).field(funcStartLine))
	return frame, true
}

// Lookup returns the index of the first function of a name.
func (t *Table) Lookup(name string) (function int, ok bool) {
	for i := range t.funcs {
		if f := t.function(i); f != nil && t.name(f.field(funcName)) == name {
			return i, true
		}
	}
	return 0, false
}

// maxInlined bounds the depth of inlining, in case a damaged table has a cycle.
const maxInlined = 256

// Frames returns the source positions of pc: the innermost inlined function first, and the function
// that was compiled last. It returns nil if pc is not in the program. For a return address, pass [PC.Call].
func (t *Table) Frames(pc PC) []Frame {
	f := t.function(pc.Function())
	if f == nil {
		return nil
	}
	var frames []Frame
	for resume := pc.Resume(); len(frames) < maxInlined; {
		line, ok := t.value(f.field(funcLines), resume)
		if !ok {
			return nil
		}
		frame := Frame{File: t.file(f, resume), Line: line}
		call := t.inlined(f, resume)
		if call == nil {
			frame.Function, frame.Wrapper = t.name(f.field(funcName)), f[funcID] == t.wrapperID
			return append(frames, frame)
		}
		frame.Function, frame.Wrapper = t.name(call.field(inlinedName)), call[inlinedID] == t.wrapperID
		frames, resume = append(frames, frame), int(call.field(inlinedParent))
	}
	return nil
}

// FrameSize returns the number of bytes between the stack pointer at pc and the function's return
// address. It reports false if pc is not in the program.
func (t *Table) FrameSize(pc PC) (size int, ok bool) {
	f := t.function(pc.Function())
	if f == nil {
		return 0, false
	}
	size, ok = t.value(f.field(funcFrameSizes), pc.Resume())
	return size, ok && size >= 0
}

// Outermost reports whether pc is in a function at which every stack ends, such as runtime.goexit.
func (t *Table) Outermost(pc PC) bool {
	f := t.function(pc.Function())
	return f != nil && f[funcFlags]&flagTopFrame != 0
}
