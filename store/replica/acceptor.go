package replica

// This file implements the CASPaxos acceptor. A key's promise and accepted value form one record, so one write makes
// both durable, and neither is sent before then. A promise rewrites the whole record, including the value.

// onProposal handles a MsgPrepare or MsgAccept.
func (r *Replica) onProposal(from NodeID, m *Message) {
	if m.Type == MsgPrepare {
		r.onPrepare(from, m)
		return
	}
	r.onAccept(from, m)
}

// onPrepare promises to accept nothing below a ballot, and answers with the last accepted record. It is idempotent.
func (r *Replica) onPrepare(from NodeID, m *Message) {
	ballot := m.Record.ballots().Promise
	if m.Key == "" || ballot == (Stamp{}) {
		return
	}
	answer := Message{Type: MsgPromise, ID: m.ID, Boot: m.Boot, Round: m.Round, Key: m.Key}
	rec, seq, err := r.current(m.Key)
	if err != nil {
		r.refuse(from, &answer)
		return
	}
	r.see(ballot)
	held := rec.ballots()
	switch {
	case ballot.Less(held.Promise):
		r.mark(markPrepareRejected)
		r.conflict(from, &answer, held.Promise)
		return
	case ballot != held.Promise:
		if !r.takeTurn(from, m) {
			return
		}
		held.Promise = ballot
		old := rec
		rec.Ballots = &held
		seq = r.write(m.Key, old, rec)
	case r.inDoubt(m.Key):
		seq = r.write(m.Key, rec, rec)
	}
	answer.Record = rec
	r.sendDurable(seq, from, &answer)
}

// onAccept accepts a record under a ballot, unless a higher ballot was promised. It also promises the proposer's next
// ballot, which the record carries, so that the proposer can skip its next prepare. It is idempotent.
func (r *Replica) onAccept(from NodeID, m *Message) {
	asked := m.Record.ballots()
	if m.Key == "" || asked.Accepted == (Stamp{}) || asked.Promise.Less(asked.Accepted) {
		return
	}
	answer := Message{Type: MsgAccepted, ID: m.ID, Boot: m.Boot, Round: m.Round, Key: m.Key}
	rec, seq, err := r.current(m.Key)
	if err != nil {
		r.refuse(from, &answer)
		return
	}
	r.see(asked.Promise)
	held := rec.ballots()
	switch {
	case asked.Accepted == held.Accepted:
		r.mark(markAcceptRepeated)
		// The message is a duplicate. Its first copy raised the promise above the ballot, so this case must precede the
		// comparison with the promise.
		if r.inDoubt(m.Key) {
			seq = r.write(m.Key, rec, rec)
		}
	case asked.Accepted.Less(held.Promise):
		r.mark(markAcceptRejected)
		r.conflict(from, &answer, held.Promise)
		return
	default:
		seq = r.write(m.Key, rec, m.Record)
		r.endTurn(m.Key)
	}
	r.sendDurable(seq, from, &answer)
}

// conflict turns answer into a MsgConflict with the ballot to exceed, and sends it. The message is only a hint
// for the proposer, so it need not wait for durability.
func (r *Replica) conflict(to NodeID, answer *Message, promise Stamp) {
	answer.Type = MsgConflict
	answer.Record = Record{Ballots: &Ballots{Promise: r.turns.highest(answer.Key, promise)}}
	r.send(to, answer)
}

// ballots returns the acceptor's state. It is zero if nothing was promised; an existing record was then written by the
// quorum protocol, before the cluster switched to CASPaxos.
func (r Record) ballots() Ballots {
	if r.Ballots == nil {
		return Ballots{}
	}
	return *r.Ballots
}

// supersedes reports whether r was accepted later than another record of its key.
// Records of the quorum protocol come before all ballots, in their own order.
func (r Record) supersedes(other Record) bool {
	a, b := r.ballots().Accepted, other.ballots().Accepted
	if a != b {
		return b.Less(a)
	}
	return other.Stamp.older(r.Stamp)
}

// agrees reports whether two records hold the same version under the same accepted ballot.
func (r Record) agrees(other Record) bool {
	return r.ballots().Accepted == other.ballots().Accepted && r.Stamp == other.Stamp
}
