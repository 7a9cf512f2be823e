// Package unwind reads the goroutine stacks of a Go program for wasip1 that is suspended in a host call.
//
// Go keeps its stacks in linear memory. A call pushes its return address, and the symbol table has the
// size of each frame. The running goroutine's position is in two WebAssembly globals, and that of
// every other one is in its runtime.g. Nothing is written and no code of the program runs, so
// reading does not change what the program does.
package unwind

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"unicode"

	"github.com/assay-chaos/assay/harness/program/internal/symbols"
	"github.com/assay-chaos/assay/harness/program/internal/wasm"
	"github.com/assay-chaos/assay/internal/domain/stacks"
)

// The indexes of the globals that hold [Process].SP and G.
const (
	GlobalSP = 0
	GlobalG  = 2
)

// Process is a program that is in a host call.
type Process struct {
	Memory []byte
	SP, G  uint64
}

// Locator returns the path and the origin of a file that a symbol table names.
type Locator func(file string) (path string, origin stacks.Origin)

// Program reads the stacks of the processes of one program. It is safe for concurrent use.
type Program struct {
	layout
	image  memory
	table  *symbols.Table
	locate Locator
}

// Open reads a module that Go's linker has made.
func Open(file string, locate Locator) (*Program, error) {
	module, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return Read(module, locate)
}

// Read is [Open] for a module in memory.
func Read(module []byte, locate Locator) (*Program, error) {
	image, err := wasm.ReadImage(module)
	if err != nil {
		return nil, err
	}
	p := &Program{image: image.Memory, locate: locate}
	if p.table, err = symbols.Read(image.Memory); err != nil {
		return nil, err
	}
	if p.layout, err = readLayout(p.image, p.table, image.Constants); err != nil {
		return nil, err
	}
	return p, nil
}

// Values of a goroutine's status.
const (
	statusIdle    = 0
	statusWaiting = 4
	statusDead    = 6
	statusScan    = 0x1000 // a flag of the garbage collector
)

// Goroutines returns the goroutines in the order of their IDs. Like a traceback, it omits the runtime's
// own goroutines and frames.
func (p *Program) Goroutines(proc Process) ([]stacks.Goroutine, error) {
	m := memory(proc.Memory)
	addresses := p.goroutines(m)
	if addresses == nil {
		if p.starting(proc) {
			return nil, nil
		}
		return nil, fmt.Errorf("%w: the list of goroutines is invalid", symbols.ErrLayout)
	}
	var all []stacks.Goroutine
	for _, g := range addresses {
		status := m.uint(g+p.status, 4) &^ statusScan
		if status == statusIdle || status == statusDead {
			continue
		}
		out := stacks.Goroutine{ID: m.word(g + p.id), State: p.image.element(p.statuses, status)}
		if out.State == "" || out.ID == 0 {
			return nil, fmt.Errorf("%w: goroutine %d has the status %d", symbols.ErrLayout, out.ID, status)
		}
		if status == statusWaiting {
			out.State = cmp.Or(p.image.element(p.reasons, m.uint(g+p.reason, 1)), out.State)
		}
		var frames []symbols.Frame
		frames, out.Incomplete = p.walk(proc, g, maxFrames)
		if start, _ := p.table.Declaration(symbols.PC(m.word(g + p.startedAt)).Function()); out.ID != 1 && isInternal(start) && !slices.ContainsFunc(frames, isShown) {
			continue
		}
		out.Stack = p.stack(frames)
		if creator := p.table.Frames(symbols.PC(m.word(g + p.createdAt)).Call()); out.ID != 1 && len(creator) > 0 && !isInternal(creator[0]) {
			out.CreatedBy, out.Parent = p.frame(creator[0]), m.word(g+p.parent)
		}
		all = append(all, out)
	}
	slices.SortFunc(all, func(a, b stacks.Goroutine) int { return cmp.Compare(a.ID, b.ID) })
	return all, nil
}

// starting reports whether the runtime has yet to create the main goroutine.
func (p *Program) starting(proc Process) bool {
	frames, _ := p.walk(proc, proc.G, maxFrames)
	return len(frames) > 0 && frames[len(frames)-1].Function == "runtime.rt0_go"
}

// Running returns the stack of the goroutine that made the host call, or nil if it cannot be read completely.
func (p *Program) Running(proc Process) stacks.Stack {
	frames, incomplete := p.walk(proc, proc.G, maxFrames)
	if incomplete != "" {
		return nil
	}
	return p.stack(frames)
}

// CalledBy reports whether a function is among the innermost frames of the host call. It uses no [Locator].
func (p *Program) CalledBy(proc Process, function string, depth int) bool {
	return slices.ContainsFunc(p.Innermost(proc, depth), func(f symbols.Frame) bool { return f.Function == function })
}

// Innermost returns about depth frames of the host call. It uses no [Locator].
func (p *Program) Innermost(proc Process, depth int) []symbols.Frame {
	frames, _ := p.walk(proc, proc.G, depth)
	return frames
}

// maxFrames bounds the frames of one goroutine, which endless recursion could make millions.
const maxFrames = 1000

// walk returns the frames of the goroutine whose runtime.g is at an address. Unless they end in an
// outermost function, incomplete says why.
func (p *Program) walk(proc Process, g uint64, limit int) (frames []symbols.Frame, incomplete string) {
	m := memory(proc.Memory)
	sp, pc := m.word(g+p.sp), symbols.PC(m.word(g+p.pc))
	if g == proc.G { // The function that calls the host has no frame.
		sp, pc = proc.SP+8, symbols.PC(m.word(proc.SP))
	}
	for {
		at := p.table.Frames(pc.Call())
		if at == nil {
			return frames, fmt.Sprintf("unknown return address %#x", uint64(pc))
		}
		if frames = append(frames, at...); p.table.Outermost(pc) {
			return frames, ""
		}
		size, ok := p.table.FrameSize(pc)
		switch next := sp + uint64(size) + 8; {
		case !ok || sp < m.word(g+p.low) || next > m.word(g+p.high):
			return frames, "a frame is outside of the stack"
		case len(frames) >= limit:
			return frames, fmt.Sprintf("the stack has more than %d frames", limit)
		default:
			sp, pc = next, symbols.PC(m.word(next-8))
		}
	}
}

// isInternal reports whether a frame is in an unexported function of the runtime.
func isInternal(f symbols.Frame) bool {
	name, inRuntime := strings.CutPrefix(f.Function, "runtime.")
	return inRuntime && strings.IndexFunc(name, unicode.IsUpper) != 0 && name != "gopanic"
}

func isShown(f symbols.Frame) bool { return !f.Wrapper && !isInternal(f) }

// stack returns the frames that a traceback shows, or all of them if it would show none.
func (p *Program) stack(frames []symbols.Frame) (s stacks.Stack) {
	all := !slices.ContainsFunc(frames, isShown)
	for _, f := range frames {
		if all || isShown(f) {
			s = append(s, p.frame(f))
		}
	}
	return s
}

func (p *Program) frame(f symbols.Frame) stacks.Frame {
	if f.Function == "runtime.gopanic" {
		f.Function = "panic"
	}
	path, origin := p.locate(f.File)
	return stacks.Frame{Function: f.Function, File: path, Line: f.Line, Origin: origin}
}
