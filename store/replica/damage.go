package replica

import (
	"errors"
	"time"
)

// ErrCorrupt is wrapped by the error of [Storage.Get] if the stored bytes differ from those that were written. The
// record is lost, and the replica fetches it from its peers. After any other error, the replica only refuses the
// request.
var ErrCorrupt = errors.New("stored bytes are damaged")

// ErrGap is wrapped by the error of [Storage.Scan] if it visited all readable records, but skipped a range in which
// even the keys are unreadable. Anti-entropy continues: the peers list the missing keys, and reading one reveals the
// damage. Tasks that need every record fail.
var ErrGap = errors.New("a range of records cannot be read")

// This file repairs records that this replica has lost. Until a repair is complete, the replica refuses all requests
// for the key. It even refuses newer records, because it does not know what it has acknowledged.
//
//	damaged record found
//	   │ void      "count nothing that I acknowledged for this key"
//	   ├──────────▶ every other node, until all have confirmed
//	   │ query     the newest record of N-W+1 other replicas
//	   ├──────────▶ every other replica, until enough have answered
//	   ▼
//	write it, and serve the key again once it is durable
//
// Correctness: consider a completed write, which W replicas have acknowledged, possibly including this one.
//
//  1. When the second round begins, no coordinator counts an old
//     acknowledgement of this replica any more. So a write that did count one
//     was complete before, and the other W-1 held it by then.
//  2. Hence at most N-W replicas lack the write, and any N-W+1 answers include it. Replicas that
//     have lost their copies refuse, so several can be repaired at once.
//
// One round is not enough. An acknowledgement from before the loss may still be in flight, and complete a write
// together with a replica that answered the query before it received that write. A write that needs two copies would
// then have one. The coordinator may have crashed since, so its own copy proves nothing.
//
// Nothing else ends the refusal. The record in a MsgStore, whether from a request, read repair or anti-entropy, comes
// from one node and is not the newest of N-W+1. Anti-entropy omits the key from its lists, and its stores count towards
// no quorum.
//
// With a sloppy quorum any node may be among the W, so all M nodes are queried and M-W+1 must answer. A fallback that
// has handed off its record does not break the argument: it removed the record only after every replica had it, and the
// first round also voids hand-off acknowledgements of the lost copy.
//
// With Causal stamps the same argument applies: "the newest record" is the merge of all answers, and a replica "has the
// write" if its context includes the dot. This replica may also have created the dot of a write that has not reached
// its peers yet. The repaired record lacks that dot, but later dots start a new [Range], so they do not cover it, and
// the other replicas can still complete the write.
//
// W is the configured value. A write that requested a smaller W has fewer copies, and may be lost.
//
// If repair is impossible, the replica keeps refusing instead of silently losing an acknowledged write. That happens
// with W = 1, because the lost copy may have been the only one; while another node is down and cannot confirm the void;
// and when too many replicas have lost the same record.
//
// With CASPaxos the lost record held a promise too. Its second round is a ballot,
// see relearn.go.

// The rounds of a repair. Their numbers differ from those of requests, so answers can be dispatched by round.
const (
	roundVoid  uint8 = 3
	roundFetch uint8 = 4
)

// maxMends bounds the concurrent repairs, and thus their memory and messages. Further damaged keys are refused, and the
// repair of each begins with its first access after a slot is free.
const maxMends = 64

// mend is the repair of one lost record.
type mend struct {
	message  Message       // of the round
	answered nodeSet       // in this round
	best     Record        // the newest that was fetched
	retryAt  time.Duration // 0 if no retry is scheduled
}

// Damage reports a lost record to the driver, for its log and its counters.
type Damage struct {
	Key      string
	Repaired bool  // false: found damaged just now
	Stamp    Stamp // of the repaired record; zero if no peer had one
	// Hopeless means that the peers cannot restore the record, because W is 1, or N is 1 or 2 with CASPaxos. The
	// replica refuses the key permanently.
	Hopeless bool
}

// lost reports a corrupt record and starts its repair. It may be called repeatedly for the same key.
func (r *Replica) lost(key string) {
	if !r.mendable(key) {
		if _, known := r.hopelessKeys[key]; !known && len(r.hopelessKeys) < maxMends {
			r.hopelessKeys[key] = struct{}{}
			r.out.Damage = append(r.out.Damage, Damage{Key: key, Hopeless: true})
		}
		return
	}
	if len(r.mends) == maxMends || r.mending(key) {
		return
	}
	r.out.Damage = append(r.out.Damage, Damage{Key: key})
	r.lastID++
	p := &mend{message: Message{Type: MsgVoid, ID: r.lastID, Boot: r.boot, Round: roundVoid, Key: key}}
	r.mends = append(r.mends, p)
	r.sendMend(p)
	r.void(r.cfg.ID, key)
}

// mending reports whether a key is being repaired.
func (r *Replica) mending(key string) bool {
	for _, p := range r.mends {
		if p.message.Key == key {
			return true
		}
	}
	return false
}

// sendMend sends the round's message to the other nodes that have not
// answered, and sets the time to do it again.
func (r *Replica) sendMend(p *mend) {
	for left := r.mendPeers(p) &^ p.answered; left != 0; {
		r.send(left.pop(), &p.message)
	}
	p.retryAt = r.now.Mono + r.cfg.Retry
}

// mendPeers returns the recipients of the current round. A void goes to all other nodes, because any may coordinate a
// write. A fetch goes to the key's other replicas, or with Sloppy to all other nodes.
func (r *Replica) mendPeers(p *mend) nodeSet {
	peers := r.placement.voters(p.message.Key).all()
	if p.message.Round == roundVoid || r.cfg.rules(p.message.Key).Sloppy {
		peers = r.placement.nodes()
	}
	peers.remove(r.cfg.ID)
	return peers
}

// onMendAnswer handles an answer to a message of a repair.
func (r *Replica) onMendAnswer(from NodeID, m *Message) {
	if m.Boot != r.boot {
		return
	}
	for i, p := range r.mends {
		if p.message.ID != m.ID || p.message.Round != m.Round || p.message.Key != m.Key ||
			p.answered.has(from) || !r.mendPeers(p).has(from) {
			continue
		}
		switch {
		case m.Type == MsgVoided && m.Round == roundVoid:
			p.answered.add(from)
			if p.answered == r.mendPeers(p) {
				p.answered = 0
				p.message.Type, p.message.Round = MsgQuery, roundFetch
				r.goOnMending(p)
			}
		case m.Type == MsgRecord && m.Round == roundFetch:
			p.answered.add(from)
			r.see(m.Record.Stamp)
			p.best.join(&m.Record)
			if r.fetched(p) {
				r.mends = append(r.mends[:i], r.mends[i+1:]...)
				r.mended(p)
			}
		}
		// A replica that refuses is asked again: its disk may recover.
		return
	}
}

// goOnMending sends the messages of the repair's current round.
func (r *Replica) goOnMending(p *mend) {
	if p.message.Round == roundFetch && r.cfg.rules(p.message.Key).Protocol == CASPaxos {
		r.relearn(p)
		return
	}
	r.sendMend(p)
}

// mendable reports whether the peers can restore a lost record of the key.
func (r *Replica) mendable(key string) bool {
	if u := r.cfg.rules(key); u.Protocol != CASPaxos {
		return u.W > 1
	}
	v := r.placement.voters(key)
	return v.majority(v.all() &^ (1 << r.cfg.ID))
}

// fetched reports whether enough nodes have answered for the newest answer to cover every acknowledged write.
func (r *Replica) fetched(p *mend) bool {
	u := r.cfg.rules(p.message.Key)
	if u.Sloppy {
		return (r.placement.nodes() &^ p.answered).len() < u.W // this node counts as not having answered
	}
	return r.placement.voters(p.message.Key).enough(p.answered, u.N-u.W+1)
}

// mended replaces the damaged record with the fetched one. If no peer had a record, no write ever completed, and the
// key is removed.
func (r *Replica) mended(p *mend) {
	r.mark(markRecordMended)
	r.write(p.message.Key, Record{}, p.best)
	r.recountLeaf(p.message.Key) // the lost record's contribution to the tree is unknown
	r.out.Damage = append(r.out.Damage, Damage{Key: p.message.Key, Repaired: true, Stamp: p.best.Stamp})
}

// mendDeadline returns when a message of a repair is due again; 0 means never.
func (r *Replica) mendDeadline() time.Duration {
	var first time.Duration
	for _, p := range r.mends {
		if p.retryAt != 0 && (first == 0 || p.retryAt < first) {
			first = p.retryAt
		}
	}
	return first
}

// resendMends retransmits the repair messages that have been unanswered for Retry.
func (r *Replica) resendMends() {
	for _, p := range r.mends {
		if p.retryAt != 0 && p.retryAt <= r.now.Mono {
			r.goOnMending(p)
		}
	}
}

// onVoid discards a replica's acknowledgements for a key, and confirms that.
func (r *Replica) onVoid(from NodeID, m *Message) {
	r.void(from, m.Key)
	r.send(from, &Message{Type: MsgVoided, ID: m.ID, Boot: m.Boot, Round: m.Round, Key: m.Key})
}

// void marks a replica as having refused all requests in progress for a key, so that its late acknowledgements are
// ignored. Its answers to queries were correct when given and still count, but it is no longer a holder of the record.
func (r *Replica) void(replica NodeID, key string) {
	r.voidHandoff(replica, key)
	r.voidProposals(replica, key)
	var touched []uint64 // IDs, because advancing a request may recycle it
	for x := r.byDeadline.head; x != nil; x = x.link[linkDeadline].next {
		if x.message.Key == key && x.voters.all().has(replica) {
			touched = append(touched, x.message.ID)
		}
	}
	for _, id := range touched {
		x := r.requests[id]
		if x == nil {
			continue
		}
		x.holders.remove(replica)
		if x.round == roundQuery && x.answered.has(replica) {
			continue
		}
		x.answered.remove(replica)
		x.refused.add(replica)
		r.advance(x)
	}
}
