package replica

import (
	"slices"
	"time"
)

// This file moves records during a membership change. Every node of the old view ensures that each of its records is
// durable at a quorum of the key's new replicas. Writes in the joint view already are, because they need such a quorum.
//
// The node scans its storage one page at a time. The scan sees every write of the old view, even one that is not
// acknowledged yet, because Storage reflects a write immediately. Later writes belong to the joint view.
//
//	quorums     store its record, until W of the new replicas have it or a newer one
//	CASPaxos    read the key through both majorities, which ends with an agreed
//	            value at both
//
// Neither creates a version. The node announces completion by gossip; reconfigure.go explains why that is sufficient.

const (
	moveFlight = 32  // keys at a time
	movePage   = 256 // keys looked at for one input
	movePause  = 2 * time.Millisecond
)

// A job is the purpose of an internal request, which has no client.
type job uint8

const (
	noJob job = iota
	jobMove
	jobSettle
	jobBury
	jobBump
	jobRelearn
	jobRead // reads the view register
)

// mover is this node's progress in moving its records.
type mover struct {
	active   bool
	from     uint64 // hash up to which all keys are in todo, or done
	scanned  bool
	todo     []string
	flying   int
	unsynced []unsyncedRecord // they count as flying
	at       time.Duration
	settling bool // this node is proposing the view that ends the change
}

// unsyncedRecord is a record that is moved when the write with the ticket is durable.
type unsyncedRecord struct {
	Write
	ticket uint64
}

// takeUnsynced removes and returns the records with tickets up to done.
func (p *mover) takeUnsynced(done uint64) (taken []unsyncedRecord) {
	p.unsynced = slices.DeleteFunc(p.unsynced, func(u unsyncedRecord) bool {
		if u.ticket <= done {
			taken = append(taken, u)
		}
		return u.ticket <= done
	})
	return taken
}

// movePersisted moves the records that have become durable.
func (r *Replica) movePersisted() {
	for _, u := range r.membership.move.takeUnsynced(r.gate.done) {
		r.moveRecord(u.Key, u.Record)
	}
}

// moveFailed schedules another attempt for the records whose writes have failed.
func (r *Replica) moveFailed() {
	p := &r.membership.move
	for _, u := range p.takeUnsynced(r.gate.done) {
		p.flying--
		p.todo, p.at = append(p.todo, u.Key), r.now.Mono+r.cfg.Retry
	}
}

// beginMove resets the move for a new view.
func (r *Replica) beginMove() {
	p := &r.membership
	p.move = mover{}
	p.move.active = p.member && p.view.joint() && find(p.view.Before, r.cfg.ID) != nil
	p.move.at = r.now.Mono
}

// moveDeadline returns when moveTick is due; 0 means never.
func (r *Replica) moveDeadline() time.Duration {
	p := &r.membership.move
	if !p.active || p.flying >= moveFlight {
		return 0
	}
	if len(p.todo) == 0 && p.scanned && p.flying > 0 {
		return 0
	}
	return max(1, p.at)
}

// moveTick starts moving the next keys, and records when all have moved.
func (r *Replica) moveTick() {
	p := &r.membership.move
	if d := r.moveDeadline(); d == 0 || d > r.now.Mono {
		return
	}
	p.at = r.now.Mono + movePause
	if len(p.todo) == 0 && !p.scanned {
		r.movePage()
	}
	var later []string
	for len(p.todo) > 0 && p.flying < moveFlight {
		key := p.todo[0]
		p.todo = p.todo[1:]
		if !r.moveKey(key) {
			later = append(later, key)
		}
	}
	if len(later) > 0 {
		p.todo, p.at = append(p.todo, later...), r.now.Mono+r.cfg.Retry
	}
	if p.scanned && len(p.todo) == 0 && p.flying == 0 {
		p.active = false
		r.row(r.cfg.ID).Moved = r.epoch()
		r.membership.gossip.at = r.now.Mono
	}
}

// movePage looks for more keys to be moved.
func (r *Replica) movePage() {
	p := &r.membership.move
	keys, last := 0, p.from
	p.scanned = true // unless there is more
	err := r.store.Scan(p.from, func(key string, _ Stamp, _ error) bool {
		h := KeyHash(key)
		if keys >= movePage && h != last {
			p.from, p.scanned = h, false
			return false
		}
		keys++
		last = h
		if r.hasToMove(key) {
			p.todo = append(p.todo, key)
		}
		return true
	})
	if err != nil { // restart the scan later
		p.from, p.scanned, p.todo = 0, false, p.todo[:0]
		p.at = r.now.Mono + r.cfg.Retry
	}
}

// hasToMove reports whether this node's record of a key may be missing at its new
// replicas. With a sloppy quorum any record may, whoever holds it: the others
// that have acknowledged it may be fallbacks, and among those that leave.
func (r *Replica) hasToMove(key string) bool {
	u, v := r.cfg.rules(key), r.placement.voters(key)
	if u == &ownRules {
		return false
	}
	return u.Sloppy || v.before != v.now && v.before.has(r.cfg.ID)
}

// moveKey begins to move the record of a key. It returns false if the record cannot be read now.
func (r *Replica) moveKey(key string) bool {
	rec, seq, err := r.current(key)
	if err != nil {
		_, given := r.hopelessKeys[key] // an unrepairable record cannot be moved
		return given
	}
	if rec.IsZero() {
		return true
	}
	r.mark(markRecordMoved)
	p := &r.membership.move
	p.flying++
	// A dot must be durable before it leaves the node that made it. If the node lost it, the range of
	// its next dot would delete the value from the other replicas.
	if rec.Siblings != nil && r.inDoubt(key) {
		seq = r.write(key, rec, rec)
	}
	if rec.Siblings != nil && seq != 0 {
		p.unsynced = append(p.unsynced, unsyncedRecord{Write{Key: key, Record: rec}, seq})
	} else {
		r.moveRecord(key, rec)
	}
	return true
}

// moveRecord starts the job that brings a record to the new replicas of its key.
func (r *Replica) moveRecord(key string, rec Record) {
	q := Request{Op: Get, Key: key}
	u := r.cfg.rules(key)
	if u.Protocol == CASPaxos {
		r.propose(&q, jobMove)
		return
	}
	x := r.admit(&q, u)
	x.job = jobMove
	x.voters.before = x.voters.now
	x.r = x.w
	x.best = rec
	x.message.Type, x.message.TagOnly = MsgQuery, true
	r.startRound(x, roundQuery)
}

// worked handles the result of an internal request.
func (r *Replica) worked(j job, key string, done bool) {
	p := &r.membership.move
	switch j {
	case jobSettle:
		p.settling = r.membership.next != nil // without a pending view, trySettle must retry
		return
	case jobRead:
		r.membership.reading = false
		return
	case jobBump:
		if r.collect != nil {
			r.collect.bumping = false
		}
		return
	case jobBury:
		r.wasBuried(key, done)
		return
	}
	if !p.active {
		return
	}
	p.flying--
	if !done {
		// The next attempt waits for movePause, because a broken disk can fail it immediately.
		p.todo = append(p.todo, key)
		return
	}
	p.at = min(p.at, r.now.Mono)
}
