package life

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/filelog"
	"github.com/assay-chaos/assay/results/rundir"
)

type event = filelog.Event

// node has the events of one node up to the violation, on the history's clock, and those chosen as steps.
type node struct {
	*Case
	id     int
	origin int64
	events []*event
	steps  map[int]*rundir.LifeStep // by event
}

// first returns the first event in a range of indices that matches, or -1.
func (n *node) first(from, to int, match func(*event) bool) int {
	for i := max(0, from); i < to; i++ {
		if match(n.events[i]) {
			return i
		}
	}
	return -1
}

// last is like first for the last event.
func (n *node) last(from, to int, match func(*event) bool) int {
	for i := to - 1; i >= max(0, from); i-- {
		if match(n.events[i]) {
			return i
		}
	}
	return -1
}

func is(kinds ...filelog.Kind) func(*event) bool {
	return func(e *event) bool { return slices.Contains(kinds, e.Kind) }
}

// on matches the events of some kinds that concern the file of an event.
func on(file *event, kinds ...filelog.Kind) func(*event) bool {
	return func(e *event) bool { return slices.Contains(kinds, e.Kind) && sameFile(e, file) }
}

// sameFile also holds for a file that has replaced the other under its name.
func sameFile(a, b *event) bool {
	return a.File != 0 && a.File == b.File || a.Path != "" && a.Path == b.Path
}

func overlaps(e *event, offset, length int64) bool {
	return e.Offset < offset+length && offset < e.Offset+e.Length
}

var (
	starts = is(filelog.Start)
	stops  = is(filelog.Kill, filelog.PowerOff, filelog.Exit)
)

func damages(e *event) bool {
	return e.Failed || is(filelog.Lose, filelog.Undo, filelog.Corrupt, filelog.Wipe)(e)
}

// end returns the index that follows the last event of the process that made or began with an event.
func (n *node) end(i int) int {
	if stop := n.first(i, len(n.events), stops); stop >= 0 {
		return stop + 1
	}
	return len(n.events)
}

// neverReady reports whether the node failed to become ready after some restart.
func (n *node) neverReady() bool {
	return slices.ContainsFunc(n.run.Account.Rejoins, func(j harness.Rejoin) bool {
		return j.Node == n.id && j.To == history.Never
	})
}

// fault names the fault behind an event: the latest on the node that had begun and has such effects.
func (n *node) fault(e *event) string {
	fits := func(f *history.Fault) bool {
		return slices.ContainsFunc(n.run.Account.Planned, func(p harness.PlannedFault) bool {
			power := e.Kind == filelog.Lose || e.Kind == filelog.Undo
			return p.ID != nil && *p.ID == f.ID && (power && p.Lost != nil || !power && p.Hits != nil)
		})
	}
	var all []*history.Fault
	for i := range n.run.History.Faults {
		if f := &n.run.History.Faults[i]; slices.Contains(f.Nodes, n.id) && f.Start <= max(0, e.At) {
			all = append(all, f)
		}
	}
	if all == nil {
		return "a fault"
	}
	f := slices.MaxFunc(all, func(a, b *history.Fault) int {
		return cmp.Or(compareBool(a.End >= e.At, b.End >= e.At), compareBool(fits(a), fits(b)), cmp.Compare(a.Start, b.Start))
	})
	return fmt.Sprintf("%s #%d", f.Kind, f.ID)
}

// pick makes an event a step. For the index -1 it returns a step that is not shown.
func (n *node) pick(i int) *rundir.LifeStep {
	if i < 0 {
		return new(rundir.LifeStep)
	}
	if s := n.steps[i]; s != nil {
		return s
	}
	e := n.events[i]
	s := &rundir.LifeStep{At: time.Duration(e.At), Kind: e.Kind, Path: e.Path, From: e.From, Offset: e.Offset,
		Length: e.Length, Size: e.Size, Undone: e.Undone, Failed: e.Failed, Ignored: e.Ignored, Detail: e.Detail,
		Stack: slices.Clone(e.Stack)}
	if damages(e) || e.Ignored {
		s.Fault = n.fault(e)
	}
	if e.Kind == filelog.Write {
		s.Hole = max(0, e.Offset-e.Size)
	}
	if e.Ended != 0 {
		s.Ended = new(time.Duration(e.Ended - n.origin))
	}
	if e.Kind == filelog.Rename {
		w := n.last(0, i, func(w *event) bool { return w.Kind == filelog.Write && w.File == e.File })
		s.Unsynced = w >= 0 && !n.syncedBy(w, e.At)
	}
	n.steps[i] = s
	return s
}

// syncOf returns the first sync of a write's file by the same process, or -1.
func (n *node) syncOf(write int) int {
	file := n.events[write].File
	return n.first(write, n.end(write), func(e *event) bool { return e.Kind == filelog.Sync && e.File == file })
}

// syncedBy reports whether a successful sync had covered a write by the given time.
func (n *node) syncedBy(write int, at int64) bool {
	i := n.syncOf(write)
	return i >= 0 && !n.events[i].Failed && n.events[i].Ended != 0 && n.events[i].Ended-n.origin <= at
}

// pickChange picks a write or a change of names, and the sync that follows it.
func (n *node) pickChange(i int) *rundir.LifeStep {
	switch {
	case i < 0:
	case is(filelog.Write, filelog.Truncate)(n.events[i]):
		n.pick(n.syncOf(i))
	default:
		dir := path.Dir(n.events[i].Path)
		n.pick(n.first(i, n.end(i), func(e *event) bool { return e.Kind == filelog.Sync && e.Path == dir }))
	}
	return n.pick(i)
}

// life returns the steps so far.
func (n *node) life(fate rundir.Fate, file string) *rundir.Life {
	l := &rundir.Life{Node: n.id, Fate: fate, Path: file}
	for _, i := range slices.Sorted(maps.Keys(n.steps)) {
		s := n.steps[i]
		if last := len(l.Steps) - 1; last >= 0 { // a process runs slightly ahead of the world's clock
			s.At = max(s.At, l.Steps[last].At)
		}
		l.Steps = append(l.Steps, *s)
		if s.Fault != "" {
			l.Faults = xslices.AppendNew(l.Faults, s.Fault)
		}
	}
	return l
}

// pickRecovery picks a restart, the end of the previous process, and what the new one does with the file of an
// event. It prefers reads of the event's offset, and reports whether there is one.
func (n *node) pickRecovery(start int, file *event) (read bool) {
	n.pick(n.last(0, start, stops))
	n.pick(start)
	end, reads := n.end(start), on(file, filelog.Read)
	covers := func(e *event) bool { return reads(e) && overlaps(e, file.Offset, 1) }
	i := n.first(start, end, covers)
	if read = i >= 0; !read {
		// Reads that follow the first write are no part of the recovery.
		written := cmp.Or(n.first(start, end, on(file, filelog.Write))+1, end)
		if i = n.last(start, written, reads); i < 0 {
			i = n.first(start, end, on(file, filelog.Open, filelog.Miss))
		}
	}
	n.pick(i)
	change := n.first(start, end, on(file, filelog.Truncate, filelog.Remove, filelog.Rename))
	if change >= 0 && n.inRecovery(start, change) {
		n.pick(change)
	}
	if n.events[end-1].Kind == filelog.Exit {
		n.pick(n.last(start, end, reads))
		n.pick(end - 1)
	}
	return read
}
