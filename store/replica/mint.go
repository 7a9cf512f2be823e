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
// The coordinator asks one replica: itself if possible, or else one that it does not suspect. Without an answer within
// Retry it also asks the next, and uses the first answer. It waits half of Timeout for itself, because only its disk
// can be slow. Both replicas may create a dot, which leaves two siblings with the same value; a client that has seen
// only one replaces only that one. Retransmitted or duplicated messages create no second dot, because a replica
// remembers the requests of its latest dots.
//
// A delete creates no dot. Its tombstone is the client's context without a value, which removes exactly the values that
// the client has seen.

// roundMint marks the messages that ask for a dot.
const roundMint uint8 = 7

// maxMinted is the number of recent dots whose requests a replica remembers.
const maxMinted = 1 << 10

// minting is what a coordinator knows of a request with Causal stamps that
// changes the key.
type minting struct {
	seen    Context // by the client
	stamp   Stamp   // of the dot, once it is made
	asked   nodeSet // in this epoch
	crowded nodeSet // the asked replicas that have too many siblings
	open    bool    // a replica was asked in an earlier epoch, and may have created a dot
}

// origin identifies a coordinator's request.
type origin struct {
	node     NodeID
	boot, id uint64
}

// minter maps recent requests to their dots, to recognize duplicates.
type minter struct {
	dots  map[origin]mintedDot
	order []origin // a ring buffer whose oldest entry is at next
	next  int
}

type mintedDot struct {
	dot    Dot
	failed bool // its write may have been lost
}

// find returns the dot of an earlier attempt at a request, if that put is part of the given record.
// After a failed write only the value proves that: the range of a later dot also covers a lost one.
func (p *minter) find(o origin, held *Siblings) (Dot, bool) {
	m, made := p.dots[o]
	if m.failed {
		return m.dot, slices.ContainsFunc(held.Values, func(v Sibling) bool { return v.Dot == m.dot })
	}
	return m.dot, made && held.Context.includes(m.dot)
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
		delete(p.dots, p.order[p.next])
		p.order[p.next] = o
		p.next = (p.next + 1) % maxMinted
	}
	p.dots[o] = mintedDot{dot: d}
}

// beginCausal starts a put or delete with Causal stamps.
func (r *Replica) beginCausal(x *request, seen Context) {
	x.mint = &minting{seen: seen}
	if x.op == Put {
		x.message.Type = MsgMint
		x.message.Record = Record{Value: x.value, Siblings: &Siblings{Context: seen}}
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

// askMinter asks one more replica for a dot, or all of them again. It ends the
// request when all refuse. The request may be forgotten when it returns.
func (r *Replica) askMinter(x *request) {
	p := x.mint
	homes := r.placement.voters(x.message.Key).all() &^ x.refused
	left := homes &^ p.asked
	switch {
	case homes == 0:
		r.fail(x, x.refused.len(), "refused")
		return
	case (p.asked &^ x.refused).has(r.cfg.ID) && r.now.Mono < x.deadline-r.cfg.Timeout/2:
		return // keep waiting for the local disk
	case left == 0:
		for left = homes; left != 0; {
			if to := left.pop(); to != r.cfg.ID { // the local answer is waiting for the disk
				r.send(to, &x.message)
			}
		}
		return
	}
	to := r.pickMinter(x.message.Key, left)
	p.asked.add(to)
	m := x.message // x may be forgotten meanwhile
	r.send(to, &m)
}

// pickMinter chooses one of the replicas that were not asked yet. Which it is
// depends on the key, so that they share the work.
func (r *Replica) pickMinter(key string, left nodeSet) NodeID {
	if left.has(r.cfg.ID) {
		return r.cfg.ID
	}
	var live nodeSet
	for s := left; s != 0; {
		if n := s.pop(); !r.suspected(n) {
			live.add(n)
		}
	}
	if live != 0 {
		left = live
	}
	for n := KeyHash(key) % uint64(left.len()); n > 0; n-- {
		left.pop()
	}
	return left.pop()
}

// minterRefused asks another replica once all asked replicas have refused. If one had too many siblings the put fails
// instead, because a dot from another replica would add to them.
func (r *Replica) minterRefused(x *request) {
	p := x.mint
	switch {
	case p.asked&^x.refused != 0:
	case p.crowded != 0:
		// Another replica may accept a copy of the request, before a restart or after this refusal.
		onlySelf := p.asked == nodeSet(1)<<r.cfg.ID
		r.replyError(x, &Error{Code: CodeSiblings, Definite: onlySelf && !p.open,
			Text: fmt.Sprintf("the key has too many siblings for another one: up to %d, with %d bytes together; "+
				"read it, and put one value with the context of that read", MaxSiblings, MaxSiblingBytes)})
	default:
		r.askMinter(x)
	}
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

// forwardLateDot sends the record of a replica whose dot arrived after another replica's, or after the
// request had ended, to the other replicas. Without anti-entropy, nothing else would deliver that sibling.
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
	d, made := r.minted.find(who, held)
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
