package replica

import (
	"errors"
	"maps"
	"slices"
	"time"
)

// This file implements the hand-off of strays. A stray is a record at a node that is not a replica of its key. Sloppy
// quorums and membership changes leave strays. Dynamo calls them hinted replicas; here no hint is stored, because the
// placement determines where a record belongs.
//
//	stray at this node
//	   │ store    to every replica of the key, until all of them
//	   ├────────▶ hold it or a newer record, durably
//	   ▼
//	remove it, if it is still the record that was handed off
//
// A stray is removed only when all replicas have it, so a hand-off never leaves fewer copies than were acknowledged.
// Crashes are safe, because a stray that reappears is handed off again. Tombstones are treated like other records.
//
// A scan finds the strays at start-up and whenever the contents of Storage are unknown; after that, each write
// registers its own. They are sent in passes, one per handoffEvery. An unresponsive replica is skipped for the rest of
// a pass, and the strays that it lacks wait for the next one.

// roundHandoff marks the messages of a hand-off.
const roundHandoff uint8 = 6

// The bounds of a hand-off.
const (
	handoffFlight  = 8       // strays under way at a time
	handoffTries   = 3       // transmissions per stray and pass
	handoffRetries = 10      // pause between passes, in Config.Retry
	maxStrays      = 1 << 14 // known at a time; a scan finds the others later
)

// handoff is the state of the hand-off.
type handoff struct {
	// Keys whose hash is below next have been scanned. whole is set when the scan is complete.
	next  uint64
	whole bool
	// missed: a stray came when maxStrays were known, so another scan is needed.
	missed bool

	known       map[string]struct{} // the keys in todo, later and flights
	todo, later []stray             // of this pass, and of the next one
	flights     []delivery
	unreached   nodeSet       // did not answer in this pass
	wake        time.Duration // when handoffTick has something to do; 0: never

	taken     uint64 // ticket of the latest removal of a stray
	handedOff uint64
}

// stray is a record that does not belong here.
type stray struct {
	key   string
	stamp Stamp   // the version that held refers to
	held  nodeSet // the replicas that have it or a newer one, durably
}

// delivery is a stray being sent to its replicas.
type delivery struct {
	stray
	message Message
	waiting nodeSet // the replicas that have not answered
	tries   int
	retryAt time.Duration
}

// HandoffStats is the progress of this node's hand-off.
type HandoffStats struct {
	// Clean means that this node holds no stray, and that none would reappear after a crash.
	Clean     bool
	Strays    int    // known to be waiting; there may be more while Clean is false
	HandedOff uint64 // since the start
}

// HandoffStats returns the state of the hand-off. A node that cannot have strays
// is clean.
func (r *Replica) HandoffStats() HandoffStats {
	h := r.handoff
	if h == nil {
		return HandoffStats{Clean: true}
	}
	return HandoffStats{
		Clean:     h.whole && !h.missed && len(h.known) == 0 && h.taken <= r.gate.done,
		Strays:    len(h.known),
		HandedOff: h.handedOff,
	}
}

func newHandoff() *handoff {
	return &handoff{known: make(map[string]struct{}), wake: 1}
}

// handoffAll restarts the scan for strays, because the contents of Storage or the placement may have changed.
func (r *Replica) handoffAll() {
	if r.handoff != nil {
		fresh := newHandoff()
		fresh.taken, fresh.handedOff = r.handoff.taken, r.handoff.handedOff
		r.handoff = fresh
	}
}

// isStray reports whether a record of the key has to be handed off if it is here.
// CASPaxos never leaves one: there only the replicas are asked, and a store
// would overwrite what they have promised.
func (r *Replica) isStray(key string) bool {
	return r.cfg.rules(key).Protocol != CASPaxos && !r.placement.Holds(r.cfg.ID, key)
}

// strayed registers a written record if it is a stray. It waits for the next pass, because its replicas were just
// unreachable.
func (r *Replica) strayed(key string) {
	h := r.handoff
	if h == nil || !r.isStray(key) {
		return
	}
	if !h.add(key) {
		h.missed = true
		return
	}
	if h.wake == 0 {
		h.wake = r.now.Mono + r.handoffEvery()
	}
}

// add queues a stray for the next pass. It returns false if maxStrays are already known.
func (h *handoff) add(key string) bool {
	if _, ok := h.known[key]; ok {
		return true
	}
	if len(h.known) == maxStrays {
		return false
	}
	h.known[key] = struct{}{}
	h.later = append(h.later, stray{key: key})
	return true
}

// handoffEvery returns the time from one pass to the next.
func (r *Replica) handoffEvery() time.Duration { return handoffRetries * r.cfg.Retry }

// handoffDeadline returns when handoffTick is due; 0 means never.
func (r *Replica) handoffDeadline() time.Duration {
	if r.handoff == nil || !r.membership.member {
		return 0
	}
	return r.handoff.wake
}

// handoffTick continues the scan, retransmits, or begins a pass, whichever is due.
func (r *Replica) handoffTick() {
	h := r.handoff
	if d := r.handoffDeadline(); d == 0 || d > r.now.Mono {
		return
	}
	if len(h.flights) == 0 && len(h.todo) == 0 {
		if r.scanStrays() {
			h.wake = r.now.Mono + countPause
			return
		}
		h.todo, h.later = h.later, h.todo[:0]
		h.unreached = 0
	}
	r.handoffResend()
	r.handoffOn()
}

// scanStrays scans the next batch of keys for strays. It reports whether the scan should continue before any is sent.
func (r *Replica) scanStrays() (more bool) {
	h := r.handoff
	if len(h.known) == maxStrays && (!h.whole || h.missed) {
		// None of the known strays could be handed off. Continue the scan after them; a later scan finds them again.
		clear(h.known)
		clear(h.later)
		h.later, h.missed = h.later[:0], true
	}
	if h.whole && h.missed {
		h.next, h.whole, h.missed = 0, false, false
	}
	if h.whole {
		return false
	}
	if h.next == 0 { // Storage may not show a stray whose removal has failed
		for _, key := range slices.Sorted(maps.Keys(r.doubtful)) {
			if r.isStray(key) && !h.add(key) {
				h.missed = true
			}
		}
	}
	keys, from, last := 0, h.next, h.next
	h.whole = true // unless there is more
	err := r.store.Scan(h.next, func(key string, _ Stamp, _ error) bool {
		// A damaged record can be a stray too. It is repaired before it is sent.
		hash := KeyHash(key)
		keys++
		if keys > countKeys && hash != last || r.isStray(key) && !h.add(key) {
			h.next, h.whole = hash, false
			return false
		}
		last = hash
		return true
	})
	if err != nil {
		h.next, h.whole = from, false // the next pass tries again
		return false
	}
	return !h.whole && len(h.known) < maxStrays
}

// handoffOn starts deliveries up to handoffFlight, and schedules the next wake-up.
func (r *Replica) handoffOn() {
	h := r.handoff
	for len(h.flights) < handoffFlight && len(h.todo) > 0 {
		s := h.todo[0]
		h.todo[0] = stray{}
		h.todo = h.todo[1:]
		r.handoffKey(s)
	}
	switch {
	case len(h.flights) > 0:
		h.wake = h.flights[0].retryAt
		for i := range h.flights {
			h.wake = min(h.wake, h.flights[i].retryAt)
		}
	case len(h.later) > 0 || !h.whole || h.missed:
		h.wake = r.now.Mono + r.handoffEvery()
	default:
		h.wake = 0
	}
}

// handoffKey sends a stray to those of its replicas that may lack it.
func (r *Replica) handoffKey(s stray) {
	h := r.handoff
	homes := r.placement.voters(s.key).all()
	if homes.has(r.cfg.ID) {
		delete(h.known, s.key) // it belongs here now
		return
	}
	if homes&^(s.held|h.unreached) == 0 && s.held != homes {
		h.later = append(h.later, s)
		return
	}
	rec, seq, err := r.current(s.key)
	switch {
	case errors.Is(err, ErrCorrupt) && !r.mendable(s.key):
		delete(h.known, s.key) // it is lost, and has been reported
		return
	case err == nil && rec.IsZero():
		if r.inDoubt(s.key) { // the removal failed, and the next start may undo it
			h.taken = r.write(s.key, rec, rec)
		}
		delete(h.known, s.key)
		return
	case err == nil && r.inDoubt(s.key):
		r.write(s.key, rec, rec)
		h.later = append(h.later, s)
		return
	case err != nil || seq != 0: // not readable yet, or not durable
		h.later = append(h.later, s)
		return
	}
	if s.stamp != rec.Stamp {
		s.stamp, s.held = rec.Stamp, 0
	}
	r.lastID++
	d := delivery{
		stray:   s,
		message: Message{Type: MsgStore, ID: r.lastID, Boot: r.boot, Round: roundHandoff, Key: s.key, Record: rec},
		waiting: homes &^ (s.held | h.unreached),
	}
	if d.waiting == 0 {
		r.endDelivery(d)
		return
	}
	r.sendDelivery(&d)
	h.flights = append(h.flights, d)
}

// sendDelivery sends a stray to the replicas that have not answered.
func (r *Replica) sendDelivery(d *delivery) {
	for left := d.waiting; left != 0; {
		r.send(left.pop(), &d.message)
	}
	d.tries++
	d.retryAt = r.now.Mono + r.cfg.Retry
}

// handoffResend retransmits unanswered deliveries. After handoffTries, it skips the silent replicas for this pass.
func (r *Replica) handoffResend() {
	h := r.handoff
	waiting := h.flights[:0]
	for i := range h.flights {
		d := h.flights[i]
		switch {
		case d.retryAt > r.now.Mono:
		case d.tries < handoffTries:
			r.sendDelivery(&d)
		default:
			h.unreached |= d.waiting
			r.endDelivery(d)
			continue
		}
		waiting = append(waiting, d)
	}
	clear(h.flights[len(waiting):])
	h.flights = waiting
}

// onHandoffAnswer handles a replica's answer. Late and repeated ones, and those to
// an earlier incarnation, change nothing.
func (r *Replica) onHandoffAnswer(from NodeID, m *Message) {
	h := r.handoff
	if h == nil || m.Boot != r.boot {
		return
	}
	for i := range h.flights {
		d := &h.flights[i]
		if d.message.ID != m.ID || !d.waiting.has(from) {
			continue
		}
		switch m.Type {
		case MsgStored:
			r.mark(markHintReplayed)
			d.held.add(from)
		case MsgRefuse: // it is asked again in the next pass
		default:
			return
		}
		d.waiting.remove(from)
		r.landed(i)
		return
	}
}

// landed ends delivery i and continues the pass, if the delivery awaits no more answers.
func (r *Replica) landed(i int) {
	h := r.handoff
	d := h.flights[i]
	if d.waiting != 0 {
		return
	}
	last := len(h.flights) - 1
	h.flights[i], h.flights[last] = h.flights[last], delivery{}
	h.flights = h.flights[:last]
	r.endDelivery(d)
	r.handoffOn()
}

// endDelivery removes the stray if all its replicas have it, and keeps it for the next pass if not.
func (r *Replica) endDelivery(d delivery) {
	h := r.handoff
	if d.held == r.placement.voters(d.key).all() {
		rec, seq, err := r.current(d.key)
		if err == nil && seq == 0 && rec.Stamp == d.stamp {
			h.taken = r.write(d.key, rec, Record{})
			h.handedOff++
			delete(h.known, d.key)
			return
		}
	}
	h.later = append(h.later, d.stray)
}

// voidHandoff discards a replica's acknowledgements for a key whose record it has lost; see damage.go. The replica
// counts as having refused, so its late answers are ignored.
func (r *Replica) voidHandoff(replica NodeID, key string) {
	h := r.handoff
	if h == nil {
		return
	}
	if _, ok := h.known[key]; !ok {
		return
	}
	for _, list := range [][]stray{h.todo, h.later} {
		for i := range list {
			if list[i].key == key {
				list[i].held.remove(replica)
			}
		}
	}
	for i := range h.flights {
		if d := &h.flights[i]; d.key == key {
			d.held.remove(replica)
			if d.waiting.has(replica) {
				d.waiting.remove(replica)
				r.landed(i)
			}
			return
		}
	}
}
