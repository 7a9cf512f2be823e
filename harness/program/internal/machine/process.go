package machine

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental"
	"github.com/tetratelabs/wazero/sys"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/simevent"
	"github.com/assay-chaos/assay/harness/internal/skew"
	"github.com/assay-chaos/assay/harness/program/internal/wasm"
)

// process is a running program: a coroutine that runs from one wait to the next.
type process struct {
	m      *Machine
	c      *Cluster
	args   []string
	env    []string
	rand   *rand.ChaCha8
	files  []file // by descriptor
	nofile int64  // see Program.Descriptors
	locks  []recordLock
	mappings
	memory api.Memory        // nil until it runs
	linear *recycled         // what backs memory
	fuel   api.MutableGlobal // see [wasm.Fuel]
	meter  metering

	x        *Executable
	instance api.Module // nil until it runs

	resume func() (struct{}, bool)
	stop   func()
	yield  func(struct{}) bool
	ended  bool

	now    int64 // its time: ahead of the clock's by what its host calls took
	behind int64 // when it has to let the others catch up

	calls, countedFrom int64 // its host calls since a time; see checkBusy

	// What it waits for, while it does.
	until   int64 // the time
	polling bool  // or anything that happens to its files
	alarm   int64 // the earliest event that will look after it; never: none

	outside func() // is told in its place, where it only stands for the caller: see [Conn]

	signals signals

	ownPanic *ownPanic // nil unless the code that assay has added is ending the process

	stepped func(action, path string) func() // see Program.Stepped
	sites   Sites                            // nil: nobody counts them
	sentTo  *Machine                         // the latest peer that it has sent to since all its goroutines waited

	preempter *preempter // nil unless Program.Preempt

	refused refusal // the latest
	short   shortage
}

const never = skew.Never

// fullTank is how many passes of loops a program may make without a call of the host: some
// ten seconds of computing.
const fullTank = 1 << 33

// newProcess makes a process, which begins to run at once: in the next event.
func newProcess(m *Machine, x *Executable, program Program) *process {
	p := &process{
		m: m, c: m.c, args: program.Args, env: program.Env, nofile: program.Descriptors, rand: rand.NewChaCha8(m.processSeed()), alarm: never,
		files: []file{nothing{}, console{m: m}, console{m: m}, &openFile{inode: m.disk.root}},
	}
	m.unsupported = nil
	p.countedFrom = m.c.clock.Now()
	p.stepped, p.sites = program.Stepped, program.Sites
	if program.Preempt {
		p.env = append(slices.Clip(p.env), preemptVariable)
		p.preempter = &preempter{sites: map[uint16]site{}}
	}
	p.meter = metering{Meter: program.Meter, areaSize: x.table.AreaSize()}
	p.resume, p.stop = iter.Pull(func(yield func(struct{}) bool) {
		p.yield = yield
		p.run(x, program.Exited)
	})
	p.lookAt(m.c.clock.Now())
	return p
}

type processKey struct{}

// killed unwinds the stack of a process that is ended from outside.
var killed = sys.NewExitError(137)

// run runs the program to its end.
func (p *process) run(x *Executable, exited func(Exit)) {
	logged := p.m.log.Len()
	err := x.run(context.WithValue(context.Background(), processKey{}, p), p)
	if p.ended {
		return
	}
	p.ended = true
	p.release(p.now)
	p.m.vacate()
	exit, bug := p.describe(err)
	if p.ownPanic != nil {
		bug = p.ownPanic.err(ending(&p.m.log, logged))
	}
	if bug != nil {
		p.c.fail(p.m, bug)
		return
	}
	p.blameLimit(&exit)
	p.m.fault(simevent.Crash, exit.How)
	if exit.Status < 0 {
		p.m.log.Line(p.now, err.Error()) // with the functions that it was in
	} else {
		exit.DiskError = p.diskError()
		exit.Damaged = exit.DiskError == "" && p.m.felt.Betrayed() && !harness.Unintended(p.m.log.Since(logged))
	}
	exit.Log = ending(&p.m.log, logged)
	exit.Fatal = fatalMessage(&p.m.log, logged)
	p.m.log.Line(p.now, exit.How)
	if exited != nil {
		p.c.at(p.now, func() { exited(exit) })
	}
}

// describe tells how a program has ended, or what is wrong with this package.
func (p *process) describe(err error) (_ Exit, bug error) {
	var exit *sys.ExitError
	switch {
	case err == nil:
		return Exit{How: "exited with status 0"}, nil
	case errors.As(err, &exit):
		status := int(exit.ExitCode() & 0xff)
		if signal := status - 128; signal > 0 && (signal < 32 || signal == int(p.signals.fatal.number)) {
			return Exit{Status: status, Signal: signal, How: fmt.Sprintf("ended by signal %d", signal)}, nil
		}
		return Exit{Status: status, How: fmt.Sprintf("exited with status %d", status)}, nil
	case !isTrap(err):
		return Exit{}, OwnFailure("the simulated host", err)
	}
	how, _, _ := strings.Cut(err.Error(), "\n")
	return Exit{Status: -1, How: how}, nil
}

// noPreemption is told of a program that is out of fuel, since it may be right on Linux.
const noPreemption = "the simulator does not preempt goroutines by time: a loop that waits for a different goroutine must call runtime.Gosched"

// run makes an instance and calls its main function.
func (x *Executable) run(ctx context.Context, p *process) error {
	allocate := experimental.MemoryAllocatorFunc(func(capacity, limit uint64) experimental.LinearMemory {
		p.linear = x.memory.Allocate(capacity, limit).(*recycled)
		return p.linear
	})
	instance, err := x.runtime.InstantiateModule(experimental.WithMemoryAllocator(ctx, allocate), x.code, wazero.NewModuleConfig().WithName("").WithStartFunctions())
	if err != nil {
		return err
	}
	defer instance.Close(ctx)
	p.x, p.instance, p.memory = x, instance, instance.Memory()
	p.fuel = instance.ExportedGlobal(wasm.Fuel).(api.MutableGlobal)
	p.fuel.Set(p.c.fuel)
	defer p.unmapAll()
	defer p.notePeakMemory()
	if p.meter.Meter != nil {
		p.startMeter()
		defer p.stopMeter()
	}
	_, err = instance.ExportedFunction("_start").Call(ctx)
	if err != nil && p.fuel.Get() == 0 {
		return fmt.Errorf("computes forever: no host call during %d passes of loops\n%w\n%s", p.c.fuel, err, noPreemption)
	}
	return err
}

// tick passes the time that a host call takes. A process that is far ahead lets the
// others catch up.
func (p *process) tick() {
	if p.aliased {
		p.collectAll()
	}
	p.now += int64(p.c.cfg.CallCost)
	p.calls++
	if p.calls >= busyCalls {
		p.checkBusy()
	}
	if p.now >= p.behind {
		p.wait(p.now, false)
	}
}

// wait lets the others run until it is time, and with polling set only until something
// has happened to the files of the process.
func (p *process) wait(until int64, polling bool) {
	p.until, p.polling = until, polling
	p.lookAt(until)
	p.collectLater()
	if !p.yield(struct{}{}) {
		panic(killed)
	}
	p.dieOfSignal()
	p.checkMemory()
	if polling {
		p.sentTo = nil
		p.c.cfg.Observer.Woken(p.m.index)
	}
}

// step reports a completed action on a file to [Program].Sites and Stepped. It may not return.
func (p *process) step(action string, f *inode) {
	p.passFile(afterSteps[action], f)
	if p.stepped != nil {
		p.stopFor(p.stepped(action, f.Path()))
	}
}

// notify says that something has happened to a file of the process.
func (p *process) notify() {
	switch {
	case p == nil:
	case p.outside != nil:
		p.outside()
	case p.polling:
		p.polling, p.until = false, p.now
		p.wake()
	}
}

// wake looks after a process that waits.
func (p *process) wake() {
	if !p.ended && !p.m.paused && p.until != never {
		p.lookAt(max(p.until, p.c.clock.Now()))
	}
}

// lookAt lets the process run at a time, if it may by then. An event that is due
// earlier does for this one too: it finds that it is too early, and puts itself off.
func (p *process) lookAt(at int64) {
	if at >= p.alarm {
		return
	}
	p.alarm = at
	p.c.at(at, func() {
		if p.alarm != at {
			return
		}
		p.alarm = never
		switch now := p.c.clock.Now(); {
		case p.ended || p.m.paused:
		case p.until > now:
			p.wake()
		default:
			p.turn(now)
		}
	})
}

// turn runs the process until it waits again.
func (p *process) turn(now int64) {
	p.until, p.polling = never, false
	p.now, p.behind = now, now+loopback
	p.m.work++
	if p.fuel != nil {
		p.fuel.Set(p.c.fuel)
	}
	p.resume()
}

// end stops the process at once. Its files are left as they are.
func (p *process) end() {
	p.ended = true
	p.stop()
	p.m.vacate()
}

// release does what the kernel does for a process that has ended.
func (p *process) release(at int64) {
	for _, f := range p.files {
		if f != nil {
			f.close(at)
		}
	}
	p.files = nil
}

// abandon is release where the kernel is gone too: those who are connected to the
// process hear nothing, and find out when they ask.
func (p *process) abandon() {
	for _, f := range p.files {
		s, ok := f.(*socket)
		if !ok {
			continue
		}
		if s.peer != nil {
			s.peer.keepalive(1)
		}
		for _, s := range s.backlog {
			s.peer.keepalive(1)
		}
	}
	p.files = nil
}
