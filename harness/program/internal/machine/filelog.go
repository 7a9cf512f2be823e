package machine

import (
	"path"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/simevent"
	"github.com/assay-chaos/assay/internal/domain/filelog"
	"github.com/assay-chaos/assay/internal/domain/stacks"
)

// This file fills Config.Files. Its functions only read the machine.

// logsFiles reports whether the machine's file operations are recorded.
func (m *Machine) logsFiles() bool {
	return m.c.cfg.Files != nil && m.index < len(m.c.cfg.Files.Nodes)
}

// logEvent records an event about a file, which may be nil.
func (m *Machine) logEvent(f *inode, e filelog.Event) *filelog.Event {
	if !m.logsFiles() {
		return nil
	}
	logged := e // so that e does not escape when nothing is recorded
	if f != nil {
		logged.File = f.number
		if logged.Path == "" {
			logged.Path = f.Path()
		}
	}
	m.c.cfg.Files.Add(m.index, &logged)
	return &logged
}

// logCall records the current host call with its stack. It returns nil if it is not recorded.
func (p *process) logCall(f *inode, e filelog.Event) *filelog.Event {
	if !p.m.logsFiles() || f != nil && f.given {
		return nil
	}
	e.At, e.Stack = p.now, p.m.Stack()
	return p.m.logEvent(f, e)
}

// logWrite records a write that is about to store b. If it has failed, b is the part that fits.
func (p *process) logWrite(f *inode, b []byte, off int64, failed bool) {
	if p.m.logsFiles() && (failed || len(b) > 0) {
		p.m.logStore(p.now, f, b, off, failed, p.m.Stack())
	}
}

// logStore is logWrite for any origin of the data, such as mapped memory.
func (m *Machine) logStore(at int64, f *inode, b []byte, off int64, failed bool, stack stacks.Stack) {
	if m.logsFiles() {
		m.logEvent(f, filelog.Event{At: at, Kind: filelog.Write, Offset: off, Length: int64(len(b)), Size: f.size,
			Failed: failed, Stack: stack, Copies: m.c.cfg.Files.Search(f.number, f.Path(), off, b)})
	}
}

// logMapping records a new view as a read of all that it shows.
func (p *process) logMapping(v view) {
	f := v.file.inode
	p.logCall(f, filelog.Event{Kind: filelog.Read, Offset: v.off, Length: max(0, min(v.end(), f.size)-v.off)})
}

// logSync records the start of a sync. It returns done, extended to record the end.
func (p *process) logSync(f *inode, failed, ignored bool, done func()) func() {
	e := p.logCall(f, filelog.Event{Kind: filelog.Sync, Failed: failed, Ignored: ignored})
	if e == nil {
		return done
	}
	m, boots := p.m, p.m.boots
	return func() {
		if done(); m.boots == boots {
			e.Ended = m.c.clock.Now()
		}
	}
}

// logChange records a change of names that is about to be made.
func (p *process) logChange(file *inode, places []place) {
	if p.m.logsFiles() {
		p.logCall(file, newRename(file, places).event())
	}
}

// event describes a change of names.
func (r rename) event() filelog.Event {
	paths := r.Paths()
	switch {
	case len(paths) > 1:
		return filelog.Event{Kind: filelog.Rename, From: paths[0], Path: paths[1]}
	case r.before[0].file == r.file:
		return filelog.Event{Kind: filelog.Remove, Path: paths[0]}
	}
	return filelog.Event{Kind: filelog.Create, Path: paths[0]}
}

// logMiss records that a path leads to nothing.
func (p *process) logMiss(at place) {
	if p.m.logsFiles() {
		p.logCall(nil, filelog.Event{Kind: filelog.Miss, Path: path.Join(at.dir.Path(), at.name)})
	}
}

// logExit remembers the stack on which the process ends itself.
func (p *process) logExit() {
	if !p.m.logsFiles() {
		return
	}
	p.m.exitStack = p.m.Stack()
	all, _ := p.m.Goroutines() // without them, the exit has no call site
	for _, g := range all {    // the runtime leaves the stack of a panic before it exits
		if i := slices.IndexFunc(g.Stack, func(f stacks.Frame) bool { return f.Function == "panic" }); i >= 0 {
			p.m.exitStack = g.Stack[i:]
		}
	}
}

// logFault records what happens to the machine as a whole.
func (m *Machine) logFault(kind simevent.Kind, note string) {
	if !m.logsFiles() {
		return
	}
	e := filelog.Event{At: m.c.clock.Now()}
	switch {
	case kind == simevent.Boot:
		e.Kind, e.Copies, m.exitStack = filelog.Start, m.searchDisk(), nil
	case kind == simevent.Power:
		e.Kind = filelog.PowerOff
	case kind == simevent.Wipe:
		e.Kind = filelog.Wipe
	case kind == simevent.Crash && note == "":
		e.Kind = filelog.Kill
	case kind == simevent.Crash:
		e.Kind, e.Detail, e.Stack = filelog.Exit, note, m.exitStack
	default:
		return
	}
	m.logEvent(nil, e)
}

// searchDisk returns the copies in all files that programs have written.
func (m *Machine) searchDisk() (copies []filelog.Copy) {
	log := m.c.cfg.Files
	if log.Find == nil {
		return nil
	}
	const overlap = 1 << 10 // for a copy that spans two blocks
	b := make([]byte, blockSize+overlap)
	m.disk.root.walk(func(f *inode) {
		for i, block := range f.blocks {
			if off := int64(i) * blockSize; len(block) > 0 && !f.given {
				copies = append(copies, log.Search(f.number, f.Path(), off, b[:f.readAt(b, off)])...)
			}
		}
	})
	return copies
}

// logLosses calls crash, which cuts the power, and records what that takes.
func (m *Machine) logLosses(crash func()) {
	if !m.logsFiles() {
		crash()
		return
	}
	d, now := m.disk, m.c.clock.Now()
	var writes []remnant
	var files []*inode
	before := map[*inode]filelog.Event{}
	d.root.walk(func(f *inode) {
		writes = append(writes, f.remnants(now)...) // the crash ages the files in the same way
		files, before[f] = append(files, f), filelog.Event{Path: f.Path(), Size: f.size}
	})
	d.undone = func(r rename) {
		e := r.event()
		e.At, e.Kind, e.Undone = now, filelog.Undo, e.Kind
		m.logEvent(r.file, e)
	}
	crash()
	d.undone = nil
	for _, w := range writes {
		if from, to := w.missing(); from < to {
			m.logEvent(w.file, filelog.Event{At: now, Kind: filelog.Lose, Path: before[w.file].Path,
				Offset: w.off + from, Length: to - from})
		}
	}
	for _, f := range files {
		if was := before[f]; f.size > was.Size {
			m.logEvent(f, filelog.Event{At: now, Kind: filelog.Undo, Undone: filelog.Truncate, Path: was.Path, Offset: was.Size})
		}
	}
}

// missing returns the bounds of the bytes of a write that its file no longer has.
func (w remnant) missing() (from, to int64) {
	b := make([]byte, len(w.data))
	n := int64(w.file.readAt(b, w.off))
	for from < n && b[from] == w.data[from] {
		from++
	}
	for to = int64(len(b)); to > from && to <= n && b[to-1] == w.data[to-1]; {
		to--
	}
	return from, to
}

// logDamage records the corruption of a range of a file, which may be nil.
func (m *Machine) logDamage(f *inode, hit harness.DiskHit) {
	m.logEvent(f, filelog.Event{At: m.c.clock.Now(), Kind: filelog.Corrupt, Path: hit.File,
		Offset: hit.Offset, Length: hit.Bytes, Detail: string(hit.Effect)})
}
