package machine

import (
	"context"
	"fmt"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/sys"

	"github.com/assay-chaos/assay/harness/internal/linuxsig"
)

// This file does the part of Linux and of the Go runtime in delivering a signal, so it also works for
// a program that does not import os/signal.

// signal is a signal on its way to a process.
type signal struct {
	number   linuxsig.Signal
	external bool // the process has not sent it itself
}

// signals is the state of a process's signals, and the file that is readable while some are pending.
type signals struct {
	device
	actions map[linuxsig.Signal]action // nil until the program sets one
	opened  bool
	pending []signal
	fatal   signal // ends the process when it next runs
}

func (s *signals) ready(bool) bool { return len(s.pending) > 0 }

// action is what a signal does. A program can choose the first three.
type action uint32

const (
	actDefault action = iota
	actIgnore
	actHandle
	actDiscard // the runtime catches the signal, and does nothing
	actEnd
	actDump // the runtime prints the goroutines, and exits with status 2
	actStop
)

// dumping has the signals whose default action is actDump, with the descriptions in the runtime's sigtable.
var dumping = map[string]string{
	"QUIT": "quit", "ILL": "illegal instruction", "TRAP": "trace trap", "ABRT": "abort", "BUS": "bus error",
	"FPE": "floating-point exception", "SEGV": "segmentation violation", "STKFLT": "stack fault", "SYS": "bad system call",
}

// actionFor returns what a signal would do to a Go program on Linux.
func (s *signals) actionFor(number linuxsig.Signal) action {
	// Linux or the runtime reserves these, whatever the program asks for.
	name := number.Name()
	switch name {
	case "KILL", "RTMIN":
		return actEnd
	case "STOP":
		return actStop
	case "PROF":
		return actDiscard
	}

	// A program that an earlier release has built sets no actions, and decides about each signal itself.
	if s.opened && s.actions == nil {
		return actHandle
	}
	chosen, changed := s.actions[number]
	if chosen != actDefault {
		return chosen
	}

	switch name {
	case "HUP", "INT", "TERM":
		return actEnd
	case "TSTP", "TTIN", "TTOU":
		if !changed { // once the runtime has installed its handler, it never removes it
			return actStop
		}
	}
	if dumping[name] != "" {
		return actDump
	}
	return actDiscard
}

// receive applies the action of a signal.
func (p *process) receive(s signal) {
	switch p.signals.actionFor(s.number) {
	case actHandle:
		p.signals.pending = append(p.signals.pending, s)
		p.notify()
	case actIgnore, actDiscard:
		p.count(s)
	case actStop:
		p.count(s)
		p.m.Pause()
	case actEnd, actDump:
		p.signals.fatal = s
		p.polling = false
		p.until = p.now
		if s.number == linuxsig.Kill {
			p.m.Resume()
		}
		p.wake()
	}
}

// count records the evidence that a signal from outside has reached the process.
func (p *process) count(s signal) {
	if s.external {
		p.m.felt.Signals++
	}
}

// dieOfSignal ends the running process if it has received a fatal signal.
func (p *process) dieOfSignal() {
	s := p.signals.fatal
	if s.number == 0 {
		return
	}
	p.count(s)

	description := dumping[s.number.Name()]
	if description == "" {
		panic(sys.NewExitError(128 + uint32(s.number)))
	}
	p.m.log.Write(p.now, fmt.Appendf(nil, "SIG%s: %s\n", s.number.Name(), description))
	p.logGoroutines()
	panic(sys.NewExitError(2))
}

// logGoroutines writes the stacks of all goroutines to the log, or why they cannot be read.
func (p *process) logGoroutines() {
	program, err := p.x.unwinder.withoutSources()
	if err != nil {
		p.m.log.Line(p.now, err.Error())
		return
	}

	all, err := program.Goroutines(p.state())
	if err != nil {
		p.m.log.Line(p.now, err.Error())
	}
	for _, g := range all {
		p.m.log.Write(p.now, []byte("\n"+g.String()))
	}
}

// raise is sim.raise(number uint32), with which a process sends a signal to itself.
func raise(p *process, _ memory, a []uint64) errno {
	s := signal{number: linuxsig.Signal(a[0])}
	switch p.signals.actionFor(s.number) {
	case actEnd, actDump:
		p.signals.fatal = s
		p.logExit()
		p.dieOfSignal()
	case actStop:
		p.m.Pause()
		p.wait(p.now, false)
	default:
		p.receive(s)
	}
	return success
}

// exportSigaction adds sim.sigaction(number, action uint32) (pending uint32). Unlike the [hostCalls], it takes no
// time and leaves no trail, so that a handler changes nothing in a run without signals.
func exportSigaction(b wazero.HostModuleBuilder) {
	sigaction := api.GoModuleFunc(func(ctx context.Context, _ api.Module, stack []uint64) {
		s := &ctx.Value(processKey{}).(*process).signals
		number := linuxsig.Signal(uint32(stack[0]))
		chosen := action(stack[1])
		if s.actions == nil {
			s.actions = map[linuxsig.Signal]action{}
		}

		// Resetting a signal that the program never asked for must not look like a change.
		if s.actions[number] != chosen {
			s.actions[number] = chosen
		}
		stack[0] = uint64(len(s.pending))
	})

	i32 := api.ValueTypeI32
	b.NewFunctionBuilder().WithGoModuleFunction(sigaction, []api.ValueType{i32, i32}, []api.ValueType{i32}).Export("sigaction")
}

// openSignals is sim.signals(fd *int32): it opens a descriptor that is readable while
// there are signals.
func openSignals(p *process, m memory, a []uint64) errno {
	p.signals.opened = true
	m.putUint32(a[0], p.open(&p.signals))
	return success
}

// nextSignal is sim.signal(fd int32, number *uint32). It ignores fd, because a signal can be pending
// before the program has opened a descriptor.
func nextSignal(p *process, m memory, a []uint64) errno {
	s := &p.signals
	if len(s.pending) == 0 {
		return eAGAIN
	}

	next := s.pending[0]
	s.pending = s.pending[1:]
	p.count(next)
	m.putUint32(a[1], uint32(next.number))
	return success
}
