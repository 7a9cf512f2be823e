package replica

import "errors"

// This file implements the replica role, which serves the local copy of a key to coordinators, including this node. It
// reveals only durable state.

// onQuery answers with the record of a key.
func (r *Replica) onQuery(from NodeID, m *Message) {
	answer := Message{Type: MsgRecord, ID: m.ID, Boot: m.Boot, Round: m.Round, Key: m.Key, TagOnly: m.TagOnly}
	rec, seq, err := r.current(m.Key)
	if err != nil {
		r.refuse(from, &answer)
		return
	}
	if m.Round == roundMint {
		r.offerDot(from, &answer, rec)
		return
	}
	if !rec.IsZero() {
		if r.inDoubt(m.Key) {
			seq = r.write(m.Key, rec, rec)
		}
		answer.Found = true
		answer.Record = rec
		if m.TagOnly {
			answer.Record = Record{Stamp: rec.Stamp}
		}
	}
	// Answer with the current record. Including a newer one that arrives during the wait would prolong the wait.
	r.sendDurable(seq, from, &answer)
}

// onStore joins a record with the local one, and answers when the result is durable. It is idempotent.
func (r *Replica) onStore(from NodeID, m *Message) {
	if m.Key == "" || m.Record.IsZero() {
		return
	}
	answer := Message{Type: MsgStored, ID: m.ID, Boot: m.Boot, Round: m.Round, Key: m.Key}
	rec, seq, err := r.current(m.Key)
	if err != nil {
		r.refuse(from, &answer)
		return
	}
	r.markIf(rec.Siblings == nil && m.Record.Stamp.older(rec.Stamp), markStoreOutdated)
	if old := rec; rec.join(&m.Record) {
		r.see(m.Record.Stamp)
		seq = r.write(m.Key, old, rec)
	} else if r.inDoubt(m.Key) {
		seq = r.write(m.Key, rec, rec)
	}
	r.sendDurable(seq, from, &answer)
}

// refuse sends a MsgRefuse in place of answer. It reveals nothing about the record, so it need not wait for durability.
func (r *Replica) refuse(to NodeID, answer *Message) {
	r.send(to, &Message{Type: MsgRefuse, ID: answer.ID, Boot: answer.Boot, Round: answer.Round, Key: answer.Key})
}

// current returns the newest record of a key, and the ticket of its write, or 0 if no write is pending.
func (r *Replica) current(key string) (rec Record, seq uint64, err error) {
	if rec, seq, ok := r.gate.find(key); ok {
		r.mark(markNotDurableYet)
		return rec, seq, nil
	}
	if len(r.mends) > 0 && r.mending(key) {
		// A repair must finish once it has begun, even if Storage can read the record again.
		return Record{}, 0, ErrCorrupt
	}
	rec, found, err := r.store.Get(key)
	if errors.Is(err, ErrCorrupt) {
		r.mark(markRecordDamaged)
		r.lost(key)
	}
	if err != nil || !found {
		return Record{}, 0, err
	}
	return rec, 0, nil
}

// write outputs a write that replaces old with rec, and returns its ticket.
func (r *Replica) write(key string, old, rec Record) uint64 {
	if r.repair != nil && old.Stamp != rec.Stamp {
		r.count(key, old.Stamp, rec.Stamp)
	}
	if len(r.doubtful) > 0 {
		delete(r.doubtful, key)
	}
	if !rec.IsZero() {
		r.strayed(key)
	}
	if rec.Deleted {
		r.entomb(key)
	}
	w := extend(&r.out.Writes)
	w.Key = key
	w.Record = rec
	return r.gate.push(w)
}

// inDoubt reports whether the record of a key may be lost at the next start.
func (r *Replica) inDoubt(key string) bool {
	if len(r.doubtful) == 0 {
		return false
	}
	_, ok := r.doubtful[key]
	return ok
}

// sendDurable sends a message when the write of the given ticket is durable,
// at once for ticket 0.
func (r *Replica) sendDurable(seq uint64, to NodeID, m *Message) {
	if seq == 0 {
		r.send(to, m)
		return
	}
	m.Epoch = r.epoch()
	r.gate.wait(seq, to, m)
}
