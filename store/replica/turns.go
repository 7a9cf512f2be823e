package replica

import (
	"container/list"
	"slices"
	"time"
)

// This file makes CASPaxos proposers take turns. An acceptor that has promised a ballot postpones higher prepares until
// the accept of that ballot arrives, and then promises the lowest of them. A new ballot exceeds all that its node has
// seen, so ballots act as the tickets of Lamport's bakery algorithm: proposers are served in order, one round each.
//
// Safety does not depend on turns, because a postponed prepare is indistinguishable from a delayed one. They cannot
// deadlock: a ballot waits only for lower ones, and a rejected proposer ends its turns with its next prepare. A turn
// also expires, in case its proposer has failed.

// takesTurns reports whether a CASPaxos key uses turns, batches and a lineage per node. The view register does not: it
// is seldom contended, and its messages and records are part of the seeded histories of every setting.
func takesTurns(key string) bool { return key != registerKey }

// turnRetries is the longest duration of a turn, in units of Config.Retry. It allows for one retransmission.
const turnRetries = 2

// A turn is the time between an acceptor's promise and the accept that uses it.
type turn struct {
	key     string
	holder  NodeID
	until   time.Duration
	waiting []postponed // by ascending ballot; at most one per node
	place   *list.Element
}

// postponed is a prepare that waits for its turn.
type postponed struct {
	from    NodeID
	message Message
}

func (p postponed) ballot() Stamp { return p.message.Record.ballots().Promise }

// turns holds the current turns of an acceptor. The zero value is empty.
type turns struct {
	byKey    map[string]*turn
	byExpiry list.List // of *turn
}

// begin starts a turn on a key that has none.
func (ts *turns) begin(t *turn) {
	if ts.byKey == nil {
		ts.byKey = make(map[string]*turn)
	}
	ts.byKey[t.key] = t
	t.place = ts.byExpiry.PushBack(t)
}

// end removes the turn of a key, if any, and returns the prepares that waited for it.
func (ts *turns) end(key string) []postponed {
	t := ts.byKey[key]
	if t == nil {
		return nil
	}
	delete(ts.byKey, key)
	ts.byExpiry.Remove(t.place)
	return t.waiting
}

// oldest returns the turn that expires first, or nil.
func (ts *turns) oldest() *turn {
	if e := ts.byExpiry.Front(); e != nil {
		return e.Value.(*turn)
	}
	return nil
}

// deadline returns when the next turn expires; 0 means never.
func (ts *turns) deadline() time.Duration {
	if t := ts.oldest(); t != nil {
		return t.until
	}
	return 0
}

// highest returns the ballot that a proposer must exceed to join the end of a key's queue.
func (ts *turns) highest(key string, promised Stamp) Stamp {
	if t := ts.byKey[key]; t != nil && len(t.waiting) > 0 {
		return t.waiting[len(t.waiting)-1].ballot()
	}
	return promised
}

// postpone queues a prepare. Of two from one node, it keeps the higher ballot.
func (t *turn) postpone(p postponed) {
	if i := slices.IndexFunc(t.waiting, func(w postponed) bool { return w.from == p.from }); i >= 0 {
		if p.ballot().Less(t.waiting[i].ballot()) {
			return
		}
		t.waiting = slices.Delete(t.waiting, i, i+1)
	}
	i := 0
	for i < len(t.waiting) && t.waiting[i].ballot().Less(p.ballot()) {
		i++
	}
	t.waiting = slices.Insert(t.waiting, i, p)
}

// takeTurn reports whether a prepare above the promised ballot may be promised now. Otherwise it queues the prepare.
func (r *Replica) takeTurn(from NodeID, m *Message) bool {
	if !takesTurns(m.Key) {
		return true
	}
	t := r.turns.byKey[m.Key]
	if t == nil {
		r.turns.begin(&turn{key: m.Key, holder: from, until: r.now.Mono + turnRetries*r.cfg.Retry})
		return true
	}
	t.postpone(postponed{from, *m})
	if from == t.holder { // it has abandoned the promised ballot
		r.endTurn(m.Key)
	}
	return false
}

// endTurn handles the postponed prepares of a key again. The lowest valid one begins the next turn.
func (r *Replica) endTurn(key string) {
	waiting := r.turns.end(key)
	for i := range waiting {
		r.onPrepare(waiting[i].from, &waiting[i].message)
	}
}

// expireTurns ends the turns whose accept has not arrived in time.
func (r *Replica) expireTurns() {
	for t := r.turns.oldest(); t != nil && t.until <= r.now.Mono; t = r.turns.oldest() {
		r.endTurn(t.key)
	}
}
