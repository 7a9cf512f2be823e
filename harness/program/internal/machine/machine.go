package machine

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/netip"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk"
	"github.com/assay-chaos/assay/harness/internal/disk/journal"
	"github.com/assay-chaos/assay/harness/internal/disk/ledger"
	"github.com/assay-chaos/assay/harness/internal/linuxsig"
	"github.com/assay-chaos/assay/harness/internal/nodelog"
	"github.com/assay-chaos/assay/harness/internal/simevent"
	"github.com/assay-chaos/assay/harness/internal/skew"
	"github.com/assay-chaos/assay/internal/domain/stacks"
)

// Machine has an address, a clock, a disk, and one process at most. Its methods are
// called from events of the [Clock], or while no event is handled.
type Machine struct {
	c     *Cluster
	index int
	addr  netip.Addr
	hosts []byte // /etc/hosts

	off     bool // without power, until the next Start
	boots   int  // how often it lost its power
	process *process
	starts  int
	paused  bool
	limit   *limit // nil: there is none
	work    uint64
	log     nodelog.Log
	logged  int // the length of the log when the latest process was started
	ops     ops
	felt    harness.Felt

	peakMemory int64 // in bytes, of the processes that have ended

	exitStack stacks.Stack // of the latest process, for Config.Files

	clocks skew.Clocks

	disk      *storage
	disks     int
	probeRand rand.PCG

	listeners bound[socket]
	datagrams bound[datagramSocket]
	port      uint16 // the latest that was given to somebody who wanted any

	unsupported []string // see Refused
}

func newMachine(c *Cluster, index int) *Machine {
	return &Machine{
		c: c, index: index, addr: Address(index),
		listeners: bound[socket]{}, datagrams: bound[datagramSocket]{},
	}
}

// Name is the machine's host name.
func (m *Machine) Name() string { return m.c.cfg.Names[m.index] }

// Addr is the machine's address in the network.
func (m *Machine) Addr() netip.Addr { return m.addr }

// Program is what a machine runs.
type Program struct {
	Args []string // the first is its name
	Env  []string // as name=value
	// Descriptors, if positive, is how many descriptors it may have open.
	Descriptors int64
	// Preempt deschedules its goroutines at seeded points.
	Preempt bool
	// Meter, if not nil, receives the counts of a program from [LoadCounted].
	Meter *Meter
	// Stepped, if not nil, is called after each write, truncation, change of names and sync. If it
	// returns a function, the process stops there, and the function is called in an event to end it.
	Stepped func(action, path string) (end func())
	// Sites, if not nil, is notified of the sites that the process passes.
	Sites Sites
	// Assertions, if not nil, receives what the process writes to [AssertionsPath].
	Assertions func(now int64, output []byte)
	// Exited, when not nil, is told of a program that has ended by itself, and not by
	// Kill, LosePower or Wipe.
	Exited func(Exit)
}

// Exit is how a program has ended by itself.
type Exit struct {
	// Status is the one that it gave; 128 and the number of the signal if a signal
	// has ended it; -1 if the WebAssembly code has failed.
	Status int
	Signal int    // 0 if no signal ended it
	How    string // such as "exited with status 2"
	Log    []byte // the end of it
	// Fatal, DiskError, Damaged and OutOf are as those of [harness.Crash].
	Fatal     string
	DiskError string
	Damaged   bool
	OutOf     harness.Resource
}

// Start runs a program, on a machine that is switched on if it is off.
func (m *Machine) Start(x *Executable, p Program) error {
	if m.process != nil {
		return fmt.Errorf("%s is already running a program", m.Name())
	}
	if p.Assertions != nil {
		if err := m.provideAssertions(p.Assertions); err != nil {
			return err
		}
	}
	m.off, m.paused, m.limit = false, false, nil
	m.starts++
	m.logged = m.log.Len()
	m.disk.noteStart(m.c.clock.Now())
	m.fault(simevent.Boot, "")
	m.process = newProcess(m, x, p)
	return nil
}

// fault tells the observer what happens to the machine.
func (m *Machine) fault(kind simevent.Kind, note string) {
	m.c.cfg.Observer.Fault(m.index, kind, note)
	m.logFault(kind, note)
}

// vacate says that there is no process any more.
func (m *Machine) vacate() {
	m.process, m.paused, m.disk.hung = nil, false, nil
	m.ops.abandon(m.c)
}

// Kill ends the process as SIGKILL does. The kernel lives on: it closes the
// connections, and what was written to files stays.
func (m *Machine) Kill() {
	p, now := m.process, m.c.clock.Now()
	if p == nil {
		return
	}
	m.fault(simevent.Crash, "")
	m.disk.lose(now, &m.felt, func() {
		p.end()
		p.release(now)
	})
}

// LosePower ends the process and switches the machine off. What was not synced may be
// gone, and other machines hear nothing any more.
func (m *Machine) LosePower() { m.PowerOff(harness.LoseAny) }

// PowerOff is LosePower with a choice of what is gone.
func (m *Machine) PowerOff(loss harness.PowerLoss) {
	p := m.process
	m.off = true
	m.boots++
	clear(m.listeners)
	clear(m.datagrams)
	m.fault(simevent.Power, "")
	if p != nil {
		p.end()
		p.abandon()
	}
	m.logLosses(func() { m.disk.crash(m.c.clock.Now(), loss, &m.felt) })
}

// Syncing reports whether the disk is making something durable.
func (m *Machine) Syncing() bool { return m.disk.lastSync > m.c.clock.Now() }

// Wipe is LosePower, and the machine gets an empty disk.
func (m *Machine) Wipe() {
	m.LosePower()
	m.format()
	m.fault(simevent.Wipe, "")
}

// Pause stops the process from running, without its noticing, as SIGSTOP does.
func (m *Machine) Pause() {
	if m.process != nil && !m.paused {
		m.paused = true
		m.fault(simevent.Pause, "")
	}
}

// Resume lets it run on.
func (m *Machine) Resume() {
	if m.paused {
		m.paused = false
		m.fault(simevent.Resume, "")
		m.process.wake()
	}
}

// Signal sends the process a signal. Unless it is SIGKILL, it waits while the process is paused.
func (m *Machine) Signal(s linuxsig.Signal) error {
	if m.process == nil {
		return ErrDown
	}
	m.process.receive(signal{number: s, external: true})
	return nil
}

// SetClock changes a clock, as [harness.World] describes it.
func (m *Machine) SetClock(c harness.Clock) {
	now := m.c.clock.Now()
	if p := m.process; p != nil && m.clocks.Retimes(c) {
		now = max(now, p.now) // it is a little ahead, and what it has read there must stand
		p.notify()            // poll has to work out anew how long it waits
	}
	m.clocks.Set(now, c)
	m.fault(simevent.Clock, c.String())
}

// ClockOffset is how far the wall clock is from the true time.
func (m *Machine) ClockOffset() time.Duration { return m.clocks.WallOffset(m.c.clock.Now()) }

// wall is the wall clock, in nanoseconds since 1970.
func (m *Machine) wall(now int64) int64 {
	return m.c.cfg.Epoch.UnixNano() + now + int64(m.clocks.WallOffset(now))
}

// Status is the truth about the process. Its work is host calls and the times that it
// was woken.
func (m *Machine) Status() harness.Status {
	return harness.Status{Up: m.process != nil, Paused: m.paused, Incarnation: uint64(m.starts), Work: m.work}
}

// Felt tells what the programs met of their machine.
func (m *Machine) Felt() harness.Felt { return m.felt }

// Log is what the programs wrote to standard output and standard error: the end of it,
// with the time of each line.
func (m *Machine) Log() []byte { return m.log.Bytes() }

// ProcessLog is the part of Log that the latest process wrote. It is valid until the machine runs again.
func (m *Machine) ProcessLog() []byte { return m.log.Since(m.logged) }

// FollowLog writes the log to w: what it has now, and then all that is added.
func (m *Machine) FollowLog(w io.Writer) { m.log.Follow(w) }

// WatchLog passes all further output of the machine's processes to a function, which may be nil.
func (m *Machine) WatchLog(watch func(now int64, output []byte)) { m.log.Watch = watch }

// Memory is how many bytes the process has.
func (m *Machine) Memory() int {
	if m.process == nil || m.process.memory == nil {
		return 0
	}
	return int(m.process.memory.Size()) - m.process.meter.areaSize
}

// format gives the machine an empty disk.
func (m *Machine) format() {
	m.disks++
	d := &storage{}
	if old := m.disk; old != nil {
		d.model, d.ledger, d.spared = old.model, old.ledger, old.spared
		d.model.Reset()
	} else {
		d.ledger = new(ledger.Ledger)
		d.model = disk.New[*inode](&m.felt, d.ledger)
	}
	m.disk = d
	m.seedDisk()
	m.furnish()
}

// Reinstall discards all files but those in some directories, of which none contains another. It is
// for a machine without a process.
func (m *Machine) Reinstall(keep ...string) error {
	d := m.disk
	kept, inside := make([]*inode, len(keep)), map[*inode]bool{}
	for i, dir := range keep {
		if found, e := d.root.find(dir, true); e == success && found.file != nil {
			kept[i] = found.file
			found.file.walk(func(f *inode) { inside[f] = true })
		}
	}
	if inside[d.root] {
		return nil
	}
	d.renames.Remove(func(e journal.Entry[rename]) bool {
		return !slices.ContainsFunc(e.Change.before, func(p place) bool { return inside[p.dir] })
	})
	m.furnish()
	for i, dir := range keep {
		if kept[i] == nil {
			continue
		}
		parent, err := d.mkdirs(path.Dir(path.Clean(dir)))
		if err != nil {
			return err
		}
		bind(place{parent, path.Base(path.Clean(dir)), kept[i]})
		kept[i].links-- // its earlier name is gone
	}
	return nil
}

// SyncDisk makes everything that was written durable, immediately.
func (m *Machine) SyncDisk() {
	m.process.collectAll()
	m.disk.root.walk(func(f *inode) { f.synced(f.unsynced.Seq()) })
	m.disk.renames.Clear()
}

// furnish gives the disk a new root directory with the files that every machine has.
func (m *Machine) furnish() {
	d := m.disk
	d.root = d.inode(directory, 0)
	for _, f := range []struct {
		name string
		data []byte
	}{{"/etc/hosts", m.hosts}, {"/etc/hostname", []byte(m.Name() + "\n")}} {
		_ = m.WriteFile(f.name, f.data) // nothing is there that could be in the way
	}
	for _, name := range []string{"/tmp", "/dev"} {
		_, _ = d.mkdirs(name)
	}
	for _, dev := range []struct {
		name string
		file file
	}{{"ops", opsFile{m: m}}, {"null", nothing{}}, {"stdout", console{m: m}}, {"stderr", console{m: m}}, {"random", noise{}}, {"urandom", noise{}}} {
		f := d.inode(characterDevice, 0)
		f.device = dev.file
		bind(place{d.root.entries["dev"], dev.name, f})
	}
}

// mkdirs makes a directory and those that it is in. All are durable.
func (d *storage) mkdirs(name string) (*inode, error) {
	dir := d.root
	for part := range strings.SplitSeq(strings.Trim(path.Clean("/"+name), "/"), "/") {
		if part == "" {
			break
		}
		next := dir.entries[part]
		if next == nil {
			next = d.inode(directory, 0)
			bind(place{dir, part, next})
		}
		if next.kind != directory {
			return nil, fmt.Errorf("%s: %w", name, eNOTDIR)
		}
		dir = next
	}
	return dir, nil
}

// MkdirAll makes a directory, and those that it is in. They are durable.
func (m *Machine) MkdirAll(name string) error {
	_, err := m.disk.mkdirs(name)
	return err
}

// WriteFile puts a file on the disk, and makes the directories that it is in. All is
// durable.
func (m *Machine) WriteFile(name string, data []byte) error {
	dir, err := m.disk.mkdirs(path.Dir(name))
	if err != nil {
		return err
	}
	f := m.disk.inode(regularFile, m.wall(m.c.clock.Now()))
	f.given = true
	f.writeAt(data, 0)
	bind(place{dir, path.Base(name), f})
	return nil
}

// ReadFile returns what is in a file.
func (m *Machine) ReadFile(name string) ([]byte, error) {
	p, e := m.disk.root.find(name, true)
	switch {
	case e != success:
		return nil, fmt.Errorf("%s: %w", name, e)
	case p.file == nil:
		return nil, fmt.Errorf("%s: %w", name, eNOENT)
	case p.file.kind != regularFile:
		return nil, errors.New(name + " is not a regular file")
	}
	b := make([]byte, p.file.size)
	p.file.readAt(b, 0)
	return b, nil
}
