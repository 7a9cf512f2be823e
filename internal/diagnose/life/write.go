package life

import (
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/filelog"
	"github.com/assay-chaos/assay/results/rundir"
)

// replica is a range of a file that holds the followed data.
type replica struct {
	event       // its File, its latest Path, its Offset and its Length
	written int // the index of the write
	renames []int
	gone    int // the index of the event that destroyed it, or 0
}

// holdsValue reports whether the node wrote the value of an operation after its request.
func (n *node) holdsValue(op *history.Op) bool {
	return slices.ContainsFunc(n.events, func(e *event) bool {
		return e.Kind == filelog.Write && e.At >= op.Call && e.Copies != nil
	})
}

// replicas returns the places to which the node wrote an operation, and what became of each. Unless the value
// is found, they are its writes between the request and the reply.
func (n *node) replicas(op *history.Op, found bool) (all []*replica) {
	var live []*replica
	for i, e := range n.events {
		if e.At < op.Call {
			continue
		}
		for _, r := range live {
			switch {
			case r.destroyedBy(e, found):
				r.gone = i
			case e.File != r.File:
			case e.Kind == filelog.Rename:
				r.Path, r.renames = e.Path, append(r.renames, i)
			case e.Undone == filelog.Rename:
				r.Path = e.From
			}
		}
		live = slices.DeleteFunc(live, func(r *replica) bool { return r.gone > 0 })
		place := event{File: e.File, Path: e.Path, Offset: e.Offset, Length: e.Length}
		switch {
		case e.Kind != filelog.Write:
			continue
		case found && e.Copies != nil:
			place.Offset, place.Length = e.Copies[0].Offset, e.Copies[0].Length
		case found || e.At > op.Return:
			continue
		}
		r := &replica{event: place, written: i}
		all, live = append(all, r), append(live, r)
	}
	return all
}

// destroyedBy reports whether an event makes the data unreadable. An overwrite counts only for a known value.
func (r *replica) destroyedBy(e *event, found bool) bool {
	switch {
	case e.Kind == filelog.Wipe:
		return true
	case e.Kind == filelog.Corrupt:
		return sameFile(e, &r.event) && overlaps(e, r.Offset, r.Length)
	case e.File != r.File:
		return e.Kind == filelog.Rename && e.Path == r.Path
	case e.Kind == filelog.Truncate:
		return e.Offset < r.Offset+r.Length
	case e.Kind == filelog.Lose || e.Kind == filelog.Write && found:
		return overlaps(e, r.Offset, r.Length)
	}
	return e.Kind == filelog.Remove && e.Path == r.Path || e.Undone == filelog.Create
}

// followFailedWrite returns the life of an operation during which a write of the node failed. It returns nil if none
// did, or if the node wrote the value after all.
func (n *node) followFailedWrite(op *history.Op) *rundir.Life {
	failed := n.first(0, len(n.events), func(e *event) bool {
		return e.Kind == filelog.Write && e.Failed && op.Call <= e.At && e.At <= op.Return
	})
	if failed < 0 || n.holdsValue(op) {
		return nil
	}

	n.pick(failed)
	if start := n.first(failed, len(n.events), starts); start >= 0 {
		n.pick(n.last(failed, start, stops))
		n.pick(start)
	}
	return n.acknowledged(n.life(rundir.WriteFailed, n.events[failed].Path), op, nil)
}

// followWrite returns the life of an operation's data on the node. It returns nil if the node did not try to write
// it, or wrote it and did not restart.
func (n *node) followWrite(op *history.Op, found bool) *rundir.Life {
	n.steps = map[int]*rundir.LifeStep{}
	if l := n.followFailedWrite(op); l != nil {
		return l
	}

	all := n.replicas(op, found)
	if len(all) == 0 {
		return nil
	}
	start, survivor := n.decisiveStart(all[0].written, all, found)
	if start < 0 {
		return nil
	}

	rewritten := slices.ContainsFunc(all, func(r *replica) bool { return r.written > start && n.inRecovery(start, r.written) })
	all = slices.DeleteFunc(all, func(r *replica) bool { return r.written > start })
	main, fate := slices.MaxFunc(all, func(a, b *replica) int { return a.gone - b.gone }), rundir.Discarded
	switch {
	case survivor != nil:
		main, fate = survivor, rundir.Survived
	case main.gone == 0: // the disk contradicts the events, so they would mislead
		return nil
	case damages(n.events[main.gone]):
		fate = rundir.Destroyed
	default:
		if restart := n.last(main.written, main.gone, starts); restart >= 0 && n.inRecovery(restart, main.gone) {
			start, fate = restart, rundir.DiscardedByRecovery
		}
	}
	if !found && fate == rundir.Survived { // any of the writes may have been essential
		if i := slices.IndexFunc(all, func(r *replica) bool { return r.gone > 0 && damages(n.events[r.gone]) }); i >= 0 {
			main, fate = all[i], rundir.Destroyed
		}
	}
	hasOtherCopy := rewritten || slices.ContainsFunc(all, func(r *replica) bool { return r.gone == 0 || r.gone > n.end(start) })
	if fate == rundir.Survived && !hasOtherCopy && main.gone > start && main.gone < n.end(start) && n.inRecovery(start, main.gone) {
		fate = rundir.DiscardedByRecovery
	}
	if fate == rundir.Survived && rewritten { // Recovery has kept it, so the files explain nothing.
		return nil
	}
	onDisk := fate == rundir.Survived || fate == rundir.DiscardedByRecovery
	n.pickReplica(main, fate != rundir.Survived, found)
	if !onDisk { // the copy that it was made from
		if i := slices.IndexFunc(all, func(r *replica) bool { return r.gone > main.written }); i >= 0 && found {
			n.pickReplica(all[i], true, found)
		}
	}
	if fate != rundir.Destroyed || n.events[main.gone].Kind != filelog.Lose {
		n.pickDamages(&main.event, start)
	}
	read := n.pickRecovery(start, &main.event)
	n.pick(start).Value = found && onDisk
	if onDisk && n.torn(main.written, start) {
		fate = rundir.Torn
	}
	if fate == rundir.Survived && !read {
		fate = rundir.SurvivedUnread
		if culprit := n.culprit(start, n.end(start)); culprit >= 0 && culprit < start { // it may have hidden the file
			n.pickDamages(n.events[culprit], start)
			n.pickRecovery(start, n.events[culprit])
		}
	}
	return n.acknowledged(n.life(fate, main.Path), op, all)
}

// decisiveStart returns the first start after an event at which the disk lacks the data. If there is none, it
// returns the last start and a replica that was there, preferably in a damaged file.
func (n *node) decisiveStart(from int, all []*replica, found bool) (start int, survivor *replica) {
	start = -1
	for i := n.first(from, len(n.events), starts); i >= 0; i = n.first(i+1, len(n.events), starts) {
		start, survivor = i, nil
		for _, r := range all {
			onDisk := func(c filelog.Copy) bool { return c.Offset == r.Offset && (c.File == r.File || c.Path == r.Path) }
			there := r.gone == 0 || r.gone > i
			if found {
				there = slices.ContainsFunc(n.events[i].Copies, onDisk)
			}
			if there && r.written < i && (survivor == nil || !n.damaged(survivor, i)) {
				survivor = r
			}
		}
		if survivor == nil {
			break
		}
	}
	return start, survivor
}

func (n *node) damaged(r *replica, before int) bool {
	return n.last(0, before, func(e *event) bool { return damages(e) && sameFile(e, &r.event) }) >= 0
}

// torn reports whether a fault took a part of a write before an event.
func (n *node) torn(write, before int) bool {
	w := n.events[write]
	return n.first(write, before, func(e *event) bool {
		return on(w, filelog.Lose, filelog.Corrupt)(e) && overlaps(e, w.Offset, w.Length)
	}) >= 0
}

// inRecovery reports whether an event precedes the readiness of the process that began with another.
func (n *node) inRecovery(start, i int) bool {
	for _, j := range n.run.Account.Rejoins {
		if j.Node == n.id && j.To >= n.events[start].At {
			return n.events[i].At <= j.To
		}
	}
	return false
}

// pickReplica picks the write of a replica and its latest renames, each with its sync, and optionally its end.
func (n *node) pickReplica(r *replica, toEnd, found bool) {
	s := n.pickChange(r.written)
	if s.Value = found; found {
		s.Offset = r.Offset
	}
	for _, i := range r.renames[max(0, len(r.renames)-2):] {
		n.pickChange(i)
	}
	if !toEnd || r.gone == 0 {
		return
	}
	n.pick(r.gone).Value = found && n.events[r.gone].Kind != filelog.Write // it would claim to write the value
	if e := n.events[r.gone]; e.Undone == filelog.Create {
		n.pick(n.last(0, r.gone, on(e, filelog.Create)))
	}
}

// acknowledged adds the reply to the steps of a life.
func (n *node) acknowledged(l *rundir.Life, op *history.Op, all []*replica) *rundir.Life {
	synced := slices.ContainsFunc(all, func(r *replica) bool { return n.syncedBy(r.written, op.Return) })
	ack := rundir.LifeStep{At: time.Duration(op.Return), Kind: filelog.Acknowledge, Unsynced: !synced}
	i := slices.IndexFunc(l.Steps, func(s rundir.LifeStep) bool { return s.At > ack.At })
	if i < 0 {
		i = len(l.Steps)
	}
	l.Steps = slices.Insert(l.Steps, i, ack)
	return l
}
