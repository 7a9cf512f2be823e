package machine

import (
	"io"
	"iter"
	"os"
	"runtime"
	"sync"

	"github.com/tetratelabs/wazero/experimental"

	"github.com/assay-chaos/assay/harness/program/internal/unwind"
	"github.com/assay-chaos/assay/internal/domain/stacks"
)

// unwinder opens the symbols of an [Executable] when a stack is first read.
type unwinder struct {
	once sync.Once
	open func() (*unwind.Program, error)
	// withoutSources is always set. It does not locate source files, which would run the go command.
	withoutSources func() (*unwind.Program, error)
}

// lazySymbols returns a function that reads a program's symbols once. It opens the file immediately,
// because an earlier release may evict it from the cache while the program is in use.
func lazySymbols(name string) func() (*unwind.Program, error) {
	open := sync.OnceValues(func() (*os.File, error) { return os.Open(name) })
	if runtime.GOOS != "windows" { // there, an open file would make other builds fail
		_, _ = open() // the result is used below
	}
	return sync.OnceValues(func() (*unwind.Program, error) {
		file, err := open()
		if err != nil {
			return nil, err
		}
		defer file.Close()
		module, err := io.ReadAll(file)
		if err != nil {
			return nil, err
		}
		return unwind.Read(module, func(file string) (string, stacks.Origin) { return file, "" })
	})
}

// SetSymbols enables reading the program's stacks. Only the first call has an effect.
func (x *Executable) SetSymbols(open func() (*unwind.Program, error)) {
	x.unwinder.once.Do(func() { x.unwinder.open = sync.OnceValues(open) })
}

// suspended returns the machine's process and its symbols. Both are zero if no code has run. A process
// only ever waits in a host call.
func (m *Machine) suspended() (*unwind.Program, unwind.Process, error) {
	p := m.process
	if p == nil || p.instance == nil || p.x.unwinder.open == nil {
		return nil, unwind.Process{}, nil
	}
	program, err := p.x.unwinder.open()
	return program, p.state(), err
}

// state returns what is needed to read the stacks of a process that is in a host call.
func (p *process) state() unwind.Process {
	globals := p.instance.(experimental.InternalModule)
	all, _ := p.memory.Read(0, p.memory.Size())
	sp, g := globals.Global(unwind.GlobalSP).Get(), globals.Global(unwind.GlobalG).Get()
	return unwind.Process{Memory: all, SP: uint64(uint32(sp)), G: g}
}

// Goroutines returns the goroutines of the process, if there is one.
func (m *Machine) Goroutines() ([]stacks.Goroutine, error) {
	program, process, err := m.suspended()
	if program == nil {
		return nil, err
	}
	return program.Goroutines(process)
}

// Stack returns the stack of the host call that is being reported to an [Observer], or nil if it cannot be read.
func (m *Machine) Stack() stacks.Stack {
	program, process, _ := m.suspended()
	if program == nil {
		return nil
	}
	return program.Running(process)
}

// Callers yields the function and line of the innermost frames of the host call that is being reported to
// [Sites]. Unlike Stack, it needs no sources. It yields nothing if the program's symbols cannot be read.
func (m *Machine) Callers() iter.Seq2[string, int] {
	const depth = 24
	return func(yield func(string, int) bool) {
		program, err := m.process.x.unwinder.withoutSources()
		if err != nil {
			return
		}
		for _, f := range program.Innermost(m.process.state(), depth) {
			if !yield(f.Function, f.Line) {
				return
			}
		}
	}
}
