package symbols

import "slices"

// Code describes a whole compiled function. It is empty for a function without symbols.
type Code struct {
	// Bodies are the function itself, followed by the calls that were inlined into it.
	Bodies []Body
	// Positions has an element for each resume point.
	Positions []Position
}

// Body is a function's code within a compiled function.
type Body struct {
	// Frame is the function's declaration. Its File is empty if no resume point is in the body.
	Frame
	// Site is the resume point at which an inlined call begins. Its position is the call's.
	Site int
}

// Position is the source of a resume point.
type Position struct {
	Body int // an index of Code.Bodies
	Line int // in the file of that body; 0 if a line directive names another file
}

// inlinedStartLine is an offset in runtime.inlinedCall.
const inlinedStartLine = 12

// Code returns the source positions of all resume points of a function. Unlike a call of [Table.Frames]
// for each, it takes linear time.
func (t *Table) Code(function int) Code {
	declared, ok := t.Declaration(function)
	if !ok {
		return Code{}
	}
	f := t.function(function)
	lines, files := t.allValues(f.field(funcLines)), t.allValues(f.field(funcFiles))
	var calls []int
	var tree uint64
	if tables := uint64(f.field(funcTables)); tables > tableInlineIndex && f[funcDataCount] > dataInlineTree {
		calls, tree = t.allValues(f.field(funcSize+4*tableInlineIndex)), uint64(f.field(funcSize+4*(tables+dataInlineTree)))
	}
	code := Code{Bodies: []Body{{Frame: declared}}, Positions: make([]Position, min(len(lines), len(files)))}
	fileOf := map[int]int{} // by body
	for resume := range code.Positions {
		p := &code.Positions[resume]
		if resume < len(calls) {
			p.Body = max(0, calls[resume]+1)
		}
		for len(code.Bodies) <= p.Body {
			call := record(part(t.funcData, tree+uint64(len(code.Bodies)-1)*inlinedSize, inlinedSize))
			if call == nil {
				return Code{}
			}
			frame := Frame{Function: t.name(call.field(inlinedName)), Line: int(call.field(inlinedStartLine)), Wrapper: call[inlinedID] == t.wrapperID}
			code.Bodies = append(code.Bodies, Body{Frame: frame, Site: int(call.field(inlinedParent))})
		}
		if _, known := fileOf[p.Body]; !known {
			fileOf[p.Body], code.Bodies[p.Body].File = files[resume], t.file(f, resume)
		}
		if files[resume] == fileOf[p.Body] {
			p.Line = lines[resume]
		}
	}
	return code
}

// allValues decodes a table into a value for each resume point.
func (t *Table) allValues(table uint32) (values []int) {
	const maxResumePoints = 1 << 16
	for value, points := range t.runs(table) {
		if points > uint64(maxResumePoints-len(values)) {
			break
		}
		values = append(values, slices.Repeat([]int{value}, int(points))...)
	}
	return values
}
