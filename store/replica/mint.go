package replica

import (
	"errors"
	"fmt"
	"slices"
)

// This file assigns dots to puts with Causal stamps.
//
//	            mint                       store
//	put     ── made by one replica ──▶ ── durable at W ──▶ reply
//	delete                             ── durable at W ──▶ reply
//
// Only a replica of the key creates a dot. It adds the value to its own record, makes that durable, and answers with
// the whole record. The coordinator then sends the record to the other replicas, which merge it. Fallbacks create no
// dots, so a key's context does not grow with each fallback.
//
// A put gets at most one dot. A second dot would be a second sibling with the same value, which could first appear
// after a client had deleted the other. The coordinator therefore sends the value to only one replica, and the put
// fails if that replica does. To find one that works, it first asks for offers: itself if it is a replica with a
// working disk, and otherwise all replicas. It accepts the first offer.
//
// Retransmitted or duplicated messages create no second dot, because a replica remembers the requests of its latest
// dots. A request echoes the offer, which shows whether the replica may have forgotten that request since.
//
// A delete creates no dot. Its tombstone is the client's context without a value, which removes exactly the values that
// the client has seen.

// roundMint marks the messages that ask for a dot.
const roundMint uint8 = 7

// maxMinted is the number of recent dots whose requests a replica remembers.
const maxMinted = 1 << 14

// minting is what a coordinator knows of a request with Causal stamps that
// changes the key.
type minting struct {
	seen  Context // by the client
	stamp Stamp   // of the dot, once it is made
	asked nodeSet // for an offer, or the one replica whose offer was accepted
}

// origin identifies a coordinator's request.
type origin struct {
	node     NodeID
	boot, id uint64
}

// minter maps recent requests to their dots, to recognize duplicates.
type minter struct {
	dots  map[origin]mintedDot
	order []origin // a ring buffer
	count uint64   // of the dots since the node started
}

type mintedDot struct {
	dot    Dot
	failed bool // its write may have been lost
}

// partOf reports whether the dot's put is part of a record.
// After a failed write only the value proves that: the range of a later dot also covers a lost one.
func (m mintedDot) partOf(held *Siblings) bool {
	if m.failed {
		return slices.ContainsFunc(held.Values, func(v Sibling) bool { return v.Dot == m.dot })
	}
	return held.Context.includes(m.dot)
}

// writeFailed records that the dot of a request could not be made durable.
func (p *minter) writeFailed(o origin) {
	if m, made := p.dots[o]; made {
		p.dots[o] = mintedDot{dot: m.dot, failed: true}
	}
}

func (p *minter) remember(o origin, d Dot) {
	if p.dots == nil {
		p.dots = make(map[origin]mintedDot)
	}
	if len(p.order) < maxMinted {
		p.order = append(p.order, o)
	} else {
		oldest := p.count % maxMinted
		delete(p.dots, p.order[oldest])
		p.order[oldest] = o
	}
	p.count++
	p.dots[o] = mintedDot{dot: d}
}

// beginCausal starts a put or delete with Causal stamps.
func (r *Replica) beginCausal(x *request, seen Context) {
	x.mint = &minting{seen: seen}
	if x.op == Put {
		x.message.Type = MsgQuery
		x.message.TagOnly = true
		r.startRound(x, roundMint)
		return
	}
	x.best = (&Siblings{Context: seen}).Record()
	if x.best.IsZero() { // the client has seen no value, so there is nothing to delete
		r.reply(x)
		r.forget(x)
		return
	}
	r.startStore(x, x.best, 0)
}

// askMinter asks for offers, or for the dot once an offer was accepted. It ends the request if all of those replicas
// have refused. The request may be forgotten when it returns.
func (r *Replica) askMinter(x *request) {
	ask := r.placement.voters(x.message.Key).all() &^ x.refused
	if x.message.Type == MsgMint {
		ask &= x.mint.asked
	} else if ask.has(r.cfg.ID) && !r.diskFailed {
		ask = nodeSet(1) << r.cfg.ID
	}
	if ask == 0 {
		r.fail(x, x.refused.len(), "refused")
		return
	}

	x.mint.asked = ask
	m := x.message // x may be forgotten meanwhile
	for ask != 0 {
		r.send(ask.pop(), &m)
	}
}

// offerDot answers a coordinator that is looking for a replica to create a dot.
func (r *Replica) offerDot(to NodeID, answer *Message, rec Record) {
	if r.diskFailed {
		r.write(answer.Key, rec, rec) // tests whether the disk works again
	}

	// The offer waits for pending writes, so that a replica with a slow or failed disk is not chosen.
	var pending uint64
	if to != r.cfg.ID || r.diskFailed {
		pending = r.gate.last()
	}
	answer.Record.Stamp = Stamp{Boot: r.boot, Seq: r.minted.count}
	r.sendDurable(pending, to, answer)
}

// acceptOffer sends the value of a put to the only replica that may create its dot.
func (r *Replica) acceptOffer(x *request, from NodeID, offer Stamp) {
	x.mint.asked = nodeSet(1) << from
	x.message.Type = MsgMint
	x.message.TagOnly = false
	x.message.Record = Record{Stamp: offer, Value: x.value, Siblings: &Siblings{Context: x.mint.seen}}
	r.startRound(x, roundMint)
}

// remembersSince reports whether the replica knows all requests for which it has created dots since an offer.
// Coordinators of earlier releases ask for no offer.
func (r *Replica) remembersSince(offer Stamp) bool {
	return offer == Stamp{} || (offer.Boot == r.boot && r.minted.count-offer.Seq <= maxMinted)
}

// failCrowded ends a put whose replica has too many siblings. A remote replica may still accept a copy of the request.
func (r *Replica) failCrowded(x *request, from NodeID) {
	r.replyError(x, &Error{Code: CodeSiblings, Definite: from == r.cfg.ID,
		Text: fmt.Sprintf("the key has too many siblings for another one: up to %d, with %d bytes together; "+
			"read it, and put one value with the context of that read", MaxSiblings, MaxSiblingBytes)})
}

// wasMinted continues a put that has its dot, by storing the resulting record at W replicas.
func (r *Replica) wasMinted(x *request, from NodeID, m *Message) {
	x.mint.stamp = m.Record.Stamp
	rec := m.Record.siblings().Record()
	holders := nodeSet(1) << from
	x.best = rec
	x.message.Record = Record{}
	if x.voters.enough(holders, x.w) {
		r.reply(x)
		if holders == x.voters.all() {
			r.forget(x)
			return
		}
	}
	r.startStore(x, rec, holders)
}

// forwardLateDot sends the record of a replica whose dot arrived after the request had ended to the other
// replicas. Without anti-entropy, nothing else would deliver that sibling.
func (r *Replica) forwardLateDot(from NodeID, m *Message) {
	if r.cfg.AntiEntropy > 0 || m.Record.Siblings == nil || !r.placement.Holds(from, m.Key) {
		return
	}
	store := Message{Type: MsgStore, Boot: r.boot, Round: roundRepair, Key: m.Key, Record: m.Record.Siblings.Record()}
	for others := r.placement.voters(m.Key).all(); others != 0; {
		if to := others.pop(); to != from {
			r.send(to, &store)
		}
	}
}

// replyCausal sets the fields of a reply that are specific to Causal stamps.
func (x *request) replyCausal(p *Reply) {
	switch {
	case x.mint == nil:
		p.Siblings = x.best.siblings()
		if len(p.Siblings.Values) == 1 {
			p.Value = p.Siblings.Values[0].Value
		}
	case x.op == Put:
		p.Stamp = x.mint.stamp
		p.Siblings = &Siblings{Context: x.mint.seen.union(just(p.Stamp.dot()))}
	default:
		p.Siblings = &Siblings{Context: x.mint.seen}
	}
}

// errCrowded means that a put would make too many siblings.
var errCrowded = errors.New("too many siblings")

// onMint makes a dot for a put, and answers with the record when that is durable.
// The answer's stamp is that of the dot.
func (r *Replica) onMint(from NodeID, m *Message) {
	answer := Message{Type: MsgMinted, ID: m.ID, Boot: m.Boot, Round: m.Round, Key: m.Key}
	if m.Key == "" || m.Record.Siblings == nil || !r.placement.Holds(r.cfg.ID, m.Key) {
		return
	}
	rec, seq, err := r.current(m.Key)
	if err != nil {
		r.refuse(from, &answer)
		return
	}
	who := origin{node: from, boot: m.Boot, id: m.ID}
	held := rec.siblings()
	earlier, made := r.minted.dots[who]
	if !r.remembersSince(m.Record.Stamp) || (made && !earlier.partOf(held)) {
		r.refuse(from, &answer)
		return
	}

	d := earlier.dot
	if made {
		if r.inDoubt(m.Key) {
			seq = r.write(m.Key, rec, rec)
		}
	} else {
		after, next, err := r.mint(held, &m.Record)
		if err != nil {
			answer.Type = MsgCrowded
			r.send(from, &answer)
			return
		}
		d = next
		r.minted.remember(who, d)
		old := rec
		rec = after.Record()
		seq = r.write(m.Key, old, rec)
	}
	answer.Record = Record{Stamp: d.stamp(), Siblings: rec.siblings()}
	r.sendDurable(seq, from, &answer)
}

// mint makes a dot and returns the siblings with it, unless they would be too many.
func (r *Replica) mint(held *Siblings, asked *Record) (*Siblings, Dot, error) {
	r.lastSeq++
	d := Dot{Node: r.cfg.ID, Boot: r.boot, Seq: r.lastSeq}
	after := held.put(d, asked.Value, asked.Siblings.Context)
	if len(after.Values) > MaxSiblings || after.Size() > MaxSiblingBytes {
		return nil, Dot{}, errCrowded
	}
	return after, d, nil
}
