package replica

import (
	"slices"
	"time"
)

// This file collects tombstones. A tombstone is needed while an older record of its key can still appear: from a
// replica that missed the delete, from a stray, or from a message in flight. Removing it too early resurrects the
// deleted value. Stores commonly wait for a grace period, which is ten days in Cassandra. Here no step depends on a
// clock; each ends when its condition is confirmed.
//
//	bury    store the tombstone at every replica of the key, not just at W
//	fence   agree on a view with the same members, and the next epoch
//	rest    every node: the requests that began before are over, no strays
//	fence
//	rest
//	fence
//	rest
//	forget  the replicas remove exactly this tombstone
//
// After the burial no replica holds an older record. One can remain in requests in progress, their messages, strays,
// and hand-off messages. Each of these can produce the next, so the steps eliminate them in that order. A fence
// increments the epoch, which invalidates all messages in flight (see membership.go).
//
//	first fence, rest    requests that began before it are over at every node
//	second fence         and none of their messages is left to make a stray:
//	rest                 every node has had no stray since
//	third fence          and no message is left that has handed one off;
//	rest                 all are in this epoch, so that they hear what follows
//
// A request that begins after the burial finds no older record at a replica. It may find one in a stray, but read
// repair with that record has no effect. Only a write-back could create a new stray from it, so keys with both Sloppy
// and WriteBack keep their tombstones.
//
// With Causal stamps, a put that begins after the burial carries the record of the replica that created its dot. That
// node is never a fallback (mint.go), so the record includes the tombstone, and supersedes any older stray at a
// fallback that receives it.
//
// Stamps must stay ordered too: a later write must exceed the delete, although it may no longer find the tombstone.
// View.Floor is at least the counter of every tombstone being collected, and new logical stamps exceed it. Dots need no
// floor, because no tombstone includes a future dot. Removing a tombstone ends the lifetime of the record, so the
// replica's next dot starts a new range.
//
// A replica that misses MsgForget keeps the tombstone, and anti-entropy spreads it again. That is safe, and a later
// round collects it. Collection needs every member, so tombstones are kept while one is down. A membership change
// aborts the round.
//
// CASPaxos tombstones are never collected, because their records hold the acceptors' promises.

// The bounds of a round.
const (
	collectFlight = 32      // tombstones being buried at a time
	collectTries  = 3       // burial attempts per tombstone and round
	collectPage   = 256     // keys scanned or removed per input
	collectBatch  = 1 << 12 // tombstones in a round
	collectFences = 3       // epochs from the burial to the end
	maxTombs      = 1 << 16 // known at a time; a scan finds the others later
)

// A collectStep is the phase of a round.
type collectStep uint8

const (
	collectIdle collectStep = iota
	collectBury
	collectFence
	collectRest
	collectForget
)

// collector is the state of the collection at this node.
type collector struct {
	at   time.Duration // when collectTick has something to do
	step collectStep

	// Keys whose hash is below next have been scanned. whole is set when the scan is complete.
	next  uint64
	whole bool
	// missed: a tombstone came when maxTombs were known, so another scan is
	// needed.
	missed bool
	tombs  []string // keys that may hold a tombstone, in the order in which they came
	// known maps each key in tombs to the time at which its tombstone was noticed.
	known map[string]time.Duration

	batch   []buried // the tombstones of this round
	open    []int    // indexes in batch that await burial; flights has those in progress
	flights []int
	todo    int    // forget: the next index in batch
	mark    uint64 // fence: the epoch to be left behind; rest: the one that was entered
	fences  int    // fences passed in this round
	floor   int64  // no less than the stamps in batch
	bumping bool   // this node has proposed an epoch

	rounds, forgotten uint64
}

// buried is a tombstone of a round.
type buried struct {
	key   string
	stamp Stamp
	tries int
	done  bool
}

// CollectStats is the progress of tombstone collection at this node.
type CollectStats struct {
	Known     int    // tombstones that are to be collected here; there may be more while Scanning
	Scanning  bool   // not all keys have been looked at yet
	Active    bool   // a round is under way
	Rounds    uint64 // rounds completed since the start
	Collected uint64 // tombstones that this replica has removed since the start
}

// CollectStats returns the state of the collection; all zero without it.
func (r *Replica) CollectStats() CollectStats {
	p := r.collect
	if p == nil {
		return CollectStats{}
	}
	return CollectStats{
		Known:     len(p.tombs) + len(p.batch),
		Scanning:  !p.whole || p.missed,
		Active:    p.step != collectIdle,
		Rounds:    p.rounds,
		Collected: p.forgotten,
	}
}

func newCollector(at time.Duration) *collector {
	return &collector{at: at, known: make(map[string]time.Duration)}
}

// collectable reports whether tombstones of keys with such rules are collected.
func (u *Rules) collectable() bool {
	return u.Protocol == Quorum && !(u.Sloppy && u.WriteBack)
}

// collectAgain resets the collection, after a membership change or when the contents of Storage are unknown.
func (r *Replica) collectAgain() {
	if r.collect == nil {
		return
	}
	for x := r.byDeadline.head; x != nil; {
		next := x.link[linkDeadline].next
		if x.job == jobBury { // its result would be attributed to the key's next tombstone
			r.forget(x)
		}
		x = next
	}
	fresh := newCollector(r.now.Mono + r.cfg.Collect)
	fresh.rounds, fresh.forgotten = r.collect.rounds, r.collect.forgotten
	r.collect = fresh
}

// entomb registers a stored or pending tombstone for collection.
func (r *Replica) entomb(key string) {
	p := r.collect
	if p == nil || !r.cfg.rules(key).collectable() {
		return
	}
	if _, ok := p.known[key]; ok {
		return
	}
	if len(p.known) == maxTombs {
		p.missed = true
		return
	}
	p.known[key] = r.now.Mono
	p.tombs = append(p.tombs, key)
}

// collectDeadline returns when collectTick is due; 0 means never.
func (r *Replica) collectDeadline() time.Duration {
	if r.collect == nil {
		return 0
	}
	return max(1, r.collect.at)
}

// collectTick continues the round, or begins one.
func (r *Replica) collectTick() {
	p := r.collect
	if p == nil || !r.membership.member || p.at > r.now.Mono {
		return
	}
	p.at = r.now.Mono + r.cfg.Gossip // the progress of other nodes arrives by gossip
	if p.step == collectIdle {
		r.collectBegin()
	}
	if p.step == collectBury {
		r.collectBury()
	}
	for p.step == collectFence || p.step == collectRest {
		if !r.collectWaited() {
			return
		}
	}
	if p.step == collectForget {
		r.collectForget()
	}
}

// collectBegin looks for tombstones, and begins a round if there are some.
func (r *Replica) collectBegin() {
	p := r.collect
	if p.whole && p.missed && len(p.tombs) < maxTombs/2 {
		p.next, p.whole, p.missed = 0, false, false
	}
	if !p.whole && len(p.tombs) < maxTombs {
		if !r.collectScan() {
			p.at = r.now.Mono + r.cfg.Retry
		} else if !p.whole {
			p.at = r.now.Mono + movePause
		} else {
			p.at = r.now.Mono
		}
		return
	}
	p.at = r.now.Mono + r.cfg.Collect
	if r.membership.view.joint() {
		return
	}
	for s := r.placement.nodes(); s != 0; {
		if !r.alive(s.pop()) {
			return
		}
	}
	r.collectPick()
	if len(p.batch) > 0 {
		p.step, p.at = collectBury, r.now.Mono
	}
}

// collectScan scans the next page of keys for tombstones. It returns false if Storage cannot be read.
func (r *Replica) collectScan() bool {
	p := r.collect
	var keys []string
	next, whole, last := p.next, true, p.next
	err := r.store.Scan(p.next, func(key string, _ Stamp, _ error) bool {
		h := KeyHash(key)
		if len(keys) >= collectPage && h != last {
			next, whole = h, false
			return false
		}
		last = h
		keys = append(keys, key)
		return true
	})
	if err != nil {
		return false
	}
	for _, key := range keys {
		if r.cfg.rules(key).collectable() {
			if rec, _, err := r.current(key); err == nil && rec.Deleted {
				r.entomb(key)
			}
		}
	}
	p.next, p.whole = next, whole
	return true
}

// collectPick chooses the tombstones of a round. Every key has one collector
// among its replicas; the others leave it to that one at first.
func (r *Replica) collectPick() {
	p := r.collect
	kept := p.tombs[:0]
	for _, key := range p.tombs {
		rec, seq, err := r.current(key)
		switch {
		case err == nil && !rec.Deleted, !r.placement.Holds(r.cfg.ID, key):
			delete(p.known, key) // overwritten, or a stray that hand-off will deliver
		case err != nil, seq != 0, len(p.batch) == collectBatch,
			r.now.Mono-p.known[key] < r.collectPatience() && r.collectorOf(key) != r.cfg.ID:
			kept = append(kept, key)
		default:
			delete(p.known, key)
			p.open = append(p.open, len(p.batch))
			p.batch = append(p.batch, buried{key: key, stamp: rec.Stamp})
		}
	}
	clear(p.tombs[len(kept):])
	p.tombs = kept
}

// collectPatience returns how long other replicas leave a tombstone to its collector, which may lack it. That is about
// two rounds, given that a rest lasts as long as the longest request.
func (r *Replica) collectPatience() time.Duration { return 2 * (r.cfg.Collect + 4*r.cfg.Timeout) }

// collectorOf returns the replica that is responsible for a key's tombstone.
func (r *Replica) collectorOf(key string) NodeID {
	homes := r.placement.voters(key).now
	for n := KeyHash(key) % uint64(homes.len()); n > 0; n-- {
		homes.pop()
	}
	return homes.pop()
}

// collectBury stores the tombstones of the round at all their replicas.
func (r *Replica) collectBury() {
	p := r.collect
	for len(p.open) > 0 && len(p.flights) < collectFlight {
		i := p.open[0]
		p.open = p.open[1:]
		r.bury(i)
	}
	if len(p.flights) > 0 {
		return
	}
	kept := p.batch[:0]
	for _, t := range p.batch {
		if t.done {
			p.floor = max(p.floor, t.stamp.Counter)
			kept = append(kept, t)
		} else {
			r.entomb(t.key)
		}
	}
	p.batch = kept
	if len(p.batch) == 0 {
		r.collectEnd()
		return
	}
	p.step, p.mark, p.fences, p.todo = collectFence, r.epoch(), 0, 0
}

// bury stores a tombstone of the batch at all replicas of its key.
func (r *Replica) bury(i int) {
	t := &r.collect.batch[i]
	rec, seq, err := r.current(t.key)
	if err != nil || seq != 0 || rec.Stamp != t.stamp {
		return
	}
	r.mark(markTombstoneBuried)
	t.tries++
	r.collect.flights = append(r.collect.flights, i)
	x := r.admit(&Request{Op: Delete, Key: t.key}, r.cfg.rules(t.key))
	x.job, x.best, x.w = jobBury, rec, x.voters.now.len()
	r.startStore(x, rec, 0)
}

// wasBuried records the result of a burial, and schedules a retry if attempts remain.
func (r *Replica) wasBuried(key string, done bool) {
	p := r.collect
	if p == nil || p.step != collectBury {
		return
	}
	n := slices.IndexFunc(p.flights, func(i int) bool { return p.batch[i].key == key })
	if n < 0 {
		return
	}
	i := p.flights[n]
	p.flights = slices.Delete(p.flights, n, n+1)
	t := &p.batch[i]
	if t.done = done; !done && t.tries < collectTries {
		p.open = append(p.open, i)
	}
	p.at = min(p.at, r.now.Mono)
}

// collectWaited advances past the current fence or rest if it is complete, and reports whether it was.
func (r *Replica) collectWaited() bool {
	p, v := r.collect, &r.membership.view
	if p.step == collectRest {
		for s := r.placement.nodes(); s != 0; {
			if r.row(s.pop()).Rested < p.mark {
				return false
			}
		}
		if p.fences == collectFences {
			p.step = collectForget
			return true
		}
		// All rows that this node has seen were sent in this epoch or before.
		p.step, p.mark = collectFence, v.Epoch
	}
	if v.Epoch == p.mark || v.Floor < p.floor {
		if !p.bumping && r.membership.next == nil {
			p.bumping = true
			next := v.bumped(p.floor)
			r.proposeView(Request{}, &next, jobBump)
		}
		return false
	}
	p.step, p.mark = collectRest, v.Epoch
	p.fences++
	return true
}

// collectForget sends MsgForget for the next page of the round's tombstones.
func (r *Replica) collectForget() {
	p := r.collect
	for n := 0; p.todo < len(p.batch); n++ {
		if n == collectPage {
			p.at = r.now.Mono + movePause
			return
		}
		t := p.batch[p.todo]
		p.todo++
		m := Message{Type: MsgForget, Boot: r.boot, Key: t.key, Record: Record{Stamp: t.stamp}}
		for homes := r.placement.voters(t.key).now; homes != 0; {
			r.send(homes.pop(), &m)
		}
		if rec, _, err := r.current(t.key); err != nil || rec.Deleted {
			r.entomb(t.key)
		}
	}
	r.collectEnd()
}

func (r *Replica) collectEnd() {
	p := r.collect
	p.rounds++
	p.step, p.batch, p.open, p.floor = collectIdle, nil, nil, 0
	p.at = r.now.Mono + r.cfg.Collect
}

// onForget removes a tombstone that is no longer needed.
func (r *Replica) onForget(m *Message) {
	rec, seq, err := r.current(m.Key)
	if err != nil || seq != 0 || r.inDoubt(m.Key) || !rec.Deleted || rec.Stamp != m.Record.Stamp || !r.cfg.rules(m.Key).collectable() {
		return
	}
	r.mark(markTombstoneCollected)
	r.write(m.Key, rec, Record{})
	if p := r.collect; p != nil {
		p.forgotten++
		if _, ok := p.known[m.Key]; ok {
			p.known[m.Key] = r.now.Mono // in case the tombstone reappears
		}
	}
}

// rested reports whether all local requests from earlier epochs have ended, and this node holds no strays.
func (r *Replica) rested() bool {
	oldest := r.byDeadline.head
	return (oldest == nil || oldest.message.ID > r.membership.entered) && r.HandoffStats().Clean
}
